---
- name: Adopt the stack under its lock
  ansible.builtin.import_role:
    name: monsterstack.swarm.guard
  vars:
    guard_stack: "{{ __stack }}"
    guard_lock_wait: "{{ __lock_wait }}"
    guard_work: {name: monsterstack.swarm.release, tasks_from: adopt.yml}
