---
- name: Plan the release
  monsterstack.swarm._release_plan:
  register: stack_plan
