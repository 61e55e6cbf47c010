---
- name: Run the operation's role
  ansible.builtin.import_role:
    name: "{{ __guard_part.name }}"
    tasks_from: "{{ __guard_part.tasks_from | default('main.yml') }}"
