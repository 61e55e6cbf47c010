---
# Called by name, by whoever only looks: what the stack's lock would answer, without the lock.
- name: Read what runs now
  monsterstack.swarm._stack_release:
    stack: "{{ guard_stack }}"
    state: read
  register: guard_running
