---
# Called by name, by whoever only looks: what the stack's lock would answer, without the lock.
- name: Read what runs now
  monsterstack.swarm._stack_release:
    call: read
    arguments:
      stack: "{{ guard_stack }}"
  register: guard_running
