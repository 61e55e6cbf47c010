---
# An entry point: new tasks of the release that runs.
- name: Restart | Restart one service at a time
  monsterstack.swarm._service_spread:
    call: restart
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ stack_services or omit }}"
      timeout: "{{ stack_timeout | int or omit }}"
      watch: "{{ stack_watch }}"
