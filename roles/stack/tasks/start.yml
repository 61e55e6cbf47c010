---
# An entry point, for a stack that stop.yml has stopped.
- name: Start | Restore the services' replicas
  monsterstack.swarm.stack_state:
    stack: "{{ stack_name }}"
    state: started

- name: Start | Wait for the services to converge
  monsterstack.swarm.stack_verdict:
    stack: "{{ stack_name }}"
    timeout: "{{ stack_timeout | int or omit }}"
    patience: "{{ stack_patience }}"
  register: __stack_started

- name: Start | Summary
  monsterstack.swarm.say:
    lines: "{{ __stack_started.summary }}"
