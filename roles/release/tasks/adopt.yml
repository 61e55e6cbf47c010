---
- name: Adopt the running stack
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: adopt.yml
  vars:
    stack_built: "{{ __inputs.build | list }}"

# The stack file is rendered from the new record, as the next site.yml will render it.
- name: Read what is recorded now
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: running.yml

- name: Save the stack file on the manager
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: compose_file.yml
  when: stack_adopted is changed and not ansible_check_mode
