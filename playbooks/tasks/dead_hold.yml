---
# On a manager, under the cluster's lock, before dead nodes leave the swarm. __dead is the result of replacement.find_reinstalled or find_dead.
- name: Find what only the dead nodes had
  monsterstack.swarm._replacement_state:
    call: inspect
    arguments:
      nodes: "{{ __dead.nodes }}"
      kept: "{{ __dead.kept }}"
  register: __inspected

- name: List the snapshots
  monsterstack.swarm._volume_backup_info:
    call: read
    arguments:
      volumes: false
      fail: false
  delegate_to: "{{ __dead.lister }}"
  register: __snapshots
  when:
    - __inspected.loss.data | length > 0
    - volume_backup_repository | default('') is truthy or hostvars[__dead.lister].preflight_host.backups | default(none) is truthy

- name: Decide what comes back
  monsterstack.swarm._controller:
    call: replacement.consent
    arguments:
      loss: "{{ __inspected.loss }}"
      listed: "{{ __snapshots }}"
  register: __allowed

- name: Keep the services from starting without their data
  monsterstack.swarm._replacement_state:
    call: hold
    arguments: {loss: "{{ __allowed.loss }}"}
  register: __held
