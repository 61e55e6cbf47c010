---
# An entry point: pins the volumes as a release does, and deploys the services' mounts without any task.
- name: Placeholders | Plan the release
  monsterstack.swarm._release_plan:
  register: stack_plan

- name: Placeholders | Inspect the nodes
  ansible.builtin.include_tasks: inspect.yml
  when: stack_plan.work.inspect.inspects

- name: Placeholders | Pin volumes to their nodes, and create shared folders
  monsterstack.swarm._stack_data:
    labels: "{{ stack_plan.work.prepare.data.labels | default({}) }}"
    folders: "{{ stack_plan.work.prepare.data.folders | default([]) }}"
  when: stack_plan.work.prepare.data | length > 0

- name: Placeholders | Deploy the services without tasks
  ansible.builtin.include_tasks: hand_over.yml
  vars:
    __stack_what: Deploy the placeholders
    __stack_text: "{{ stack_plan.compose | monsterstack.swarm._placeholders(stack_plan.jobs) }}"
  when: __stack_text | length > 0
