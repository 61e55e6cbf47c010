---
# Files from outside volumes come back as saved copies. Only volume_keep.yml may merge them, because it edits the project.
- name: Find each node's volumes
  monsterstack.swarm._volume_restore:
    call: find
  register: __disks

- name: Choose the snapshots of the files outside volumes
  monsterstack.swarm._controller:
    call: recovery.plan_copies
    arguments:
      stacks: "{{ __mounted.with_copies }}"
      listed: "{{ __listed }}"
      disks: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__disks'))) }}"
  register: __copies
  run_once: true

- name: Restore them as saved copies
  monsterstack.swarm._volume_restore:
    call: fill
    arguments:
      volumes: "{{ __copies.hosts[inventory_hostname] }}"
  when: inventory_hostname in __copies.hosts
