---
- name: Autolock | Turn autolock on or off
  monsterstack.swarm.swarm_settings:
    autolock: "{{ swarm_autolock }}"
  when: inventory_hostname == swarm_plan.primary
