---
- name: Do what the playbook means
  ansible.builtin.import_tasks: do/{{ release_do }}.yml
