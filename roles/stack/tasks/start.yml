---
# An entry point, for services that stop.yml has stopped.
- name: Start | Restore the services' replicas
  monsterstack.swarm._service_spread:
    call: start
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ stack_services or omit }}"

- name: Start | Wait for the services to converge
  monsterstack.swarm.stack_verdict:
    stack: "{{ stack_name }}"
    services: "{{ stack_services | map('regex_replace', '^' ~ stack_name | regex_escape ~ '_', '') | list or omit }}"
    timeout: "{{ stack_timeout | int or omit }}"
    patience: "{{ stack_patience }}"
  register: __stack_started

- name: Start | Summary
  monsterstack.swarm.say:
    lines: "{{ __stack_started.summary }}"
