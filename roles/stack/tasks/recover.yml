---
# In a further run of recover.yml: the stack's data comes back under its lock, before any hook, job or task.
- name: Recover | Pin volumes to their nodes, and create shared folders
  monsterstack.swarm._stack_data:
    call: prepare
    arguments:
      labels: "{{ stack_plan.work.prepare.data.labels | default({}) }}"
      folders: "{{ stack_plan.work.prepare.data.folders | default([]) }}"
  when: stack_plan.work.prepare.data | length > 0

- name: Recover | Restore the volumes of the stack file
  ansible.builtin.include_tasks: fill.yml
  vars:
    stack_fill: "{{ stack_recovery.choice | combine({'stack': stack_plan.work.stack, 'logins': __every_login,
      'hosts': stack_plan.request.config.nodes.values() | list}) }}"

- name: Recover | Record that the data is back
  monsterstack.swarm._recovery_state:
    call: amend
    arguments:
      changes:
        ready: ["{{ stack_plan.work.stack }}"]
        filled: "{{ {stack_plan.work.stack: {'choice': stack_recovery.choice, 'volumes': stack_filled.data | map(attribute='name') | unique | list}} }}"
