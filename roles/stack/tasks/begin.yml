---
# For the role release, in place of decide.yml.
- name: Build the images and plan the release
  monsterstack.swarm._release_begin:
  register: stack_plan
