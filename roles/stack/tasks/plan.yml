---
# An entry point: the plan and the lint of a release, and nothing after them.
- name: Plan the release
  monsterstack.swarm._release_plan:
    step: lint
  register: stack_plan

- name: Inspect the nodes
  ansible.builtin.include_tasks: inspect.yml
  when: stack_plan.work.inspect.inspects

- name: Reject the plan
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ stack_plan.work.rejections }}"
  when: stack_plan.work.rejections | length > 0
