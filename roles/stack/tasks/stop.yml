---
# An entry point. Scale, secrets and volumes stay.
- name: Stop | Stop all services
  monsterstack.swarm.stack_state:
    stack: "{{ stack_name }}"
    state: stopped
    timeout: "{{ stack_timeout | int or omit }}"
