---
# On a manager. The services stay stopped until their data is back.
- name: Lock the cluster
  ansible.builtin.import_tasks: dead_lock.yml

- name: Choose the nodes for the data
  monsterstack.swarm._replacement_state:
    call: place
  register: __placed

- name: Pin the volumes to their new nodes
  monsterstack.swarm._stack_data:
    call: prepare
    arguments:
      labels: "{{ __placed.homes.pins }}"
  when: __placed.homes.pins | length > 0

- name: Decide which volumes are restored
  monsterstack.swarm._controller:
    call: replacement.plan_restores
    arguments:
      record: "{{ __placed.record }}"
      homes: "{{ __placed.homes }}"
      hosts: "{{ __dead.hosts }}"
  register: __targets

- name: Restore the volumes
  ansible.builtin.include_tasks: dead_fill.yml
  loop: "{{ __targets.restores }}"
  loop_control:
    loop_var: __restore

- name: Start the services
  monsterstack.swarm._replacement_state:
    call: start
    arguments: {homes: "{{ __placed.homes }}"}
