---
- name: Run the requested step
  ansible.builtin.import_tasks: "{{ archive_step }}.yml"
