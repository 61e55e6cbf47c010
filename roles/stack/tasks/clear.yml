---
- name: Clear | Replace images that were set by hand
  monsterstack.swarm._stack_release:
    stack: "{{ stack_plan.work.stack }}"
    state: labelled
    services: "{{ stack_plan.work.deploy.relabelled }}"
  register: __stack_deployed
  when: stack_plan.work.deploy.relabelled | length > 0

# As late as possible: clients get no response until the new tasks run.
- name: Clear | Remove what Swarm cannot update in place
  monsterstack.swarm._stack_obstacles:
    stack: "{{ stack_plan.work.stack }}"
    obstacles: "{{ stack_plan.work.deploy.obstacles }}"
  register: __stack_deployed
  when: stack_plan.work.deploy.obstacles | length > 0
