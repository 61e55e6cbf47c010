---
# Called by name, on a manager.
- name: Remove | Remove the stack and its maintenance page
  monsterstack.swarm.stack_absent:
    stack: "{{ stack_name }}"
    alone: "{{ stack_alone }}"
    keep: "{{ stack_keep_volumes }}"
  register: stack_removed
