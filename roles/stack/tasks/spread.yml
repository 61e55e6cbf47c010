---
# An entry point: Swarm moves no task to a node that is new or was away.
- name: Spread | Find the services whose tasks would be replaced
  monsterstack.swarm.service_spread:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
  check_mode: true
  changed_when: false
  register: __stack_uneven
  when: hostvars.values() | map(attribute='survey_host.container_writes', default=[]) | flatten | length > 0

- name: Spread | Protect the data outside volumes
  monsterstack.swarm._container_data:
    stack: "{{ stack_name }}"
    services: "{{ __stack_uneven.spread | default([]) }}"

- name: Spread | Rebalance one service at a time
  monsterstack.swarm.service_spread:
    stack: "{{ stack_name }}"
    services: "{{ stack_services or omit }}"
