---
- name: Run the playbook's operation
  ansible.builtin.import_tasks: do/{{ 'changes' if release_judges_first | bool else release_do }}.yml
