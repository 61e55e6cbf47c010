---
- name: Autolock | Turn autolock on or off
  monsterstack.swarm._swarm_settings:
    autolock: "{{ swarm_autolock }}"
  when: inventory_hostname == swarm_plan.primary
