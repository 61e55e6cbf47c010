---
# An entry point: Swarm moves no task to a node that is new or was away.
- name: Spread | Count the tasks that may have data outside their volumes
  monsterstack.swarm._controller:
    call: container_data.count
    arguments:
      stack: "{{ stack_name }}"
  register: __stack_at_risk

- name: Spread | Find the services whose tasks would be replaced
  monsterstack.swarm._service_spread:
    call: rebalance
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ stack_services or omit }}"
  check_mode: true
  changed_when: false
  register: __stack_uneven
  when: __stack_at_risk.tasks > 0

- name: Spread | Protect the data outside volumes
  monsterstack.swarm._controller:
    call: container_data.protect
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ __stack_uneven.spread | default([]) }}"
      mode: "{{ 'save' if stack_saves_data else 'reject' }}"
  register: __stack_protected

- name: Spread | Save a copy of the data
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ __stack_protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"

- name: Spread | Rebalance one service at a time
  monsterstack.swarm._service_spread:
    call: rebalance
    arguments:
      stack: "{{ stack_name }}"
      services: "{{ stack_services or omit }}"
