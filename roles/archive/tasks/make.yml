---
- name: Make | Find the volumes to back up
  monsterstack.swarm._node_archive:
    call: measure
    arguments:
      volumes: "{{ archive_volumes }}"
  register: __archive_looked
  when: archive_cluster.exists

- name: Make | Plan the backup
  monsterstack.swarm._controller:
    call: archive_plan.backup
    arguments:
      looked_variable: __archive_looked
      volumes: "{{ archive_volumes }}"
      stack: "{{ archive_stack }}"
      stacks: "{{ archive_stacks }}"
      state: "{{ archive_state }}"
      keys: "{{ archive_keys }}"
      force: "{{ archive_force }}"
  register: archive_plan
  run_once: true

# The tasks of a stopped engine are replaced.
- name: Make | Protect the data outside volumes
  monsterstack.swarm._controller:
    call: container_data.protect
    arguments:
      nodes: ["{{ archive_plan.copied_from }}"]
  register: __archive_protected
  run_once: true

- name: Make | Save a copy of the data
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ __archive_protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"
  run_once: true

- name: Make | Announce the downtime
  monsterstack.swarm._controller:
    call: downtime.confirm
    arguments:
      interruption: engine
      nodes: "{{ [archive_plan.copied_from] }}"
      alternative: With -e only=volumes nothing stops, and the archive has only the volumes.
  run_once: true
  when: archive_plan.copied_from | length > 0

- name: Make | Copy and encrypt
  ansible.builtin.import_role:
    name: monsterstack.swarm.guard
  vars:
    guard_cluster: true
    guard_through: "{{ archive_plan.through }}"  # its engine goes on, so the lock is renewed meanwhile
    guard_work: {name: monsterstack.swarm.archive, tasks_from: collect.yml}
