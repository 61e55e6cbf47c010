---
- name: Decide
  ansible.builtin.import_tasks: decide.yml

- name: Act, verify and record
  ansible.builtin.import_tasks: rollout.yml
