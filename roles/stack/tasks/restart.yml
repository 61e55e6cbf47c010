---
# Called by name: new tasks of the release that runs.
- name: Restart | One service after the other
  monsterstack.swarm.service_restart:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
    timeout: "{{ stack_timeout | int or omit }}"
