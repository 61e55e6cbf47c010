---
# Called by name: Swarm moves no task to a node that is new or was away.
- name: Spread | One service after the other
  monsterstack.swarm.service_spread:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
