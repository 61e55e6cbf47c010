---
# An entry point. Scale, secrets and volumes stay.
- name: Stop | Stop the services
  monsterstack.swarm._service_spread:
    call: stop
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ stack_services or omit }}"
      timeout: "{{ stack_timeout | int or omit }}"
