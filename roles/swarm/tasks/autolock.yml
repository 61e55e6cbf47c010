---
# A backup sets __swarm_locks, because it could not override swarm_autolock as an extra variable.
- name: Autolock | Turn autolock on or off
  monsterstack.swarm.swarm_settings:
    autolock: "{{ __swarm_locks | default(swarm_autolock) }}"
  when: inventory_hostname == swarm_plan.primary
