---
- name: Reject settings that are incompatible with Swarm or would lose data
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ __docker_engine_plan.refusals }}"
  when: __docker_engine_plan.refusals | length > 0
