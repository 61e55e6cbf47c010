---
- name: Do one step
  ansible.builtin.import_tasks: "{{ archive_step }}.yml"
