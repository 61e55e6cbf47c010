---
- name: Autolock | Turn autolock on or off
  monsterstack.swarm._swarm:
    call: update_settings
    arguments:
      autolock: "{{ swarm_autolock }}"
  when: inventory_hostname == swarm_plan.primary
