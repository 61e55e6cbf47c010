---
# A run may make several releases.
- name: Prepare | Forget the release before
  ansible.builtin.set_fact:
    __stack_begun: false
    stack_record: {}

- name: Prepare | Inspect the nodes
  ansible.builtin.include_tasks: inspect.yml
  when: stack_plan.work.inspects

- name: Prepare | Run the hook before the release
  ansible.builtin.include_tasks: hook.yml
  vars:
    __stack_hook: before
  when: stack_plan.work.hooks.before is defined

- name: Prepare | From here on the hook after the release runs
  ansible.builtin.set_fact:
    __stack_begun: true

- name: Prepare | Create networks, secrets and configs
  monsterstack.swarm._release_plan:
    step: objects
  when: "'objects' in stack_plan.work.postponed"

- name: Prepare | Log in for the deprecated stack_login
  ansible.builtin.include_tasks: login.yml
  when: stack_plan.work.logs_in

- name: Prepare | Pin volumes to their nodes, and create shared folders
  monsterstack.swarm._stack_data:
    labels: "{{ stack_plan.work.data.labels | default({}) }}"
    folders: "{{ stack_plan.work.data.folders | default([]) }}"
  when: stack_plan.work.data | length > 0

- name: Prepare | Remove what a failed release left in the way
  monsterstack.swarm._stack_obstacles:
    stack: "{{ stack_plan.work.stack }}"
    obstacles: "{{ stack_plan.work.leftovers }}"
  when: stack_plan.work.leftovers | length > 0

- name: Prepare | Run the jobs
  ansible.builtin.include_tasks: before.yml
  loop: "{{ stack_plan.work.steps }}"
  loop_control:
    loop_var: __stack_step
    label: "{{ __stack_step.services | join(', ') }}"

- name: Prepare | Write the stack file
  monsterstack.swarm._release_plan:
    step: files
  when: "'files' in stack_plan.work.postponed"
