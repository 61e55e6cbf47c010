---
- name: Clear | Replace images that were set by hand
  monsterstack.swarm._stack_release:
    call: relabel
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      services: "{{ stack_plan.work.deploy.relabelled }}"
  register: __stack_deployed
  when: stack_plan.work.deploy.relabelled | length > 0

# As late as possible: clients get no response until the new tasks run.
- name: Clear | Remove what Swarm cannot update in place
  monsterstack.swarm._stack_obstacles:
    call: clear
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      obstacles: "{{ stack_plan.work.deploy.obstacles }}"
  register: __stack_deployed
  when: stack_plan.work.deploy.obstacles | length > 0
