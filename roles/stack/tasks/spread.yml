---
# An entry point: Swarm moves no task to a node that is new or was away.
- name: Spread | Rebalance one service at a time
  monsterstack.swarm.service_spread:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
