---
- name: List the snapshots, and the services that mount volumes
  monsterstack.swarm._volume_backup_info:
  register: __listed
  delegate_to: "{{ __manager }}"
  run_once: true

- name: Find the stacks' volumes
  monsterstack.swarm._recovery:
    step: volumes
    results: {stacks: "{{ __inspected_stacks }}", listed: "{{ __listed }}"}
  register: __mounted
  run_once: true

- name: Look for data in the volumes
  monsterstack.swarm._recovery_data:
    state: found
    volumes: "{{ __mounted.volumes }}"
  register: __found
