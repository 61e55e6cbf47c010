---
# A client that posts only a part of the settings leaves the rest at 0.
- name: Settings | Update the swarm's settings
  monsterstack.swarm._swarm:
    call: update_settings
    arguments:
      repair: true
      heartbeat_period: "{{ swarm_heartbeat_period }}"
  delegate_to: "{{ swarm_plan.primary }}"
  run_once: true
  register: __swarm_repaired

- name: Settings | Print what changed
  monsterstack.swarm.say:
    lines: "{{ __swarm_repaired.lines }}"
  run_once: true
