---
# An entry point. Scale, secrets and volumes stay.
- name: Stop | Stop the services
  monsterstack.swarm._stack_state:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
    state: stopped
    timeout: "{{ stack_timeout | int or omit }}"
