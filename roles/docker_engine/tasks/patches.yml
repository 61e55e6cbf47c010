---
# An entry point for maintenance.yml. The packages are downloaded before the first node is drained.
- name: Patches | Download the package updates
  monsterstack.swarm._patches:
    call: download
    arguments:
      lock_timeout: "{{ docker_engine_lock_timeout }}"
  register: __docker_engine_patches

- name: Patches | Print what is pending
  monsterstack.swarm.say:
    lines: "{{ inventory_hostname }}: {{ __docker_engine_patches.summary }}."

- name: Patches | Group the nodes that need updates or a reboot
  ansible.builtin.group_by:
    key: "{{ docker_engine_changes_group }}"
  changed_when: false
  when: __docker_engine_patches.pending.packages | length > 0 or __docker_engine_patches.pending.reboot | length > 0
