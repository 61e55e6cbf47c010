---
- name: Install the logins, the program and its timer
  ansible.builtin.include_tasks: install.yml
  when: __scheduled_jobs_is_due
