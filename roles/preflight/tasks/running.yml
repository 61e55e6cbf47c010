---
# Called by name, by whoever only looks: what runs now, and what this run means by the stack beside it.
- name: Read what runs now
  ansible.builtin.import_role:
    name: monsterstack.swarm.guard
    tasks_from: read.yml
  vars:
    guard_stack: "{{ __stack }}"

- name: Resolve the stack configuration
  ansible.builtin.import_tasks: inputs.yml
