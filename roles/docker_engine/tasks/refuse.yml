---
- name: Refuse settings with which the engine could be in no swarm, or would lose its data
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __docker_engine_plan.refusals }}"
  when: __docker_engine_plan.refusals | length > 0
