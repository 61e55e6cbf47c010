---
- name: Failure | Check whether a moved database can return
  ansible.builtin.include_tasks: database_failure.yml
  when: stack_record.checks_writes

- name: Failure | Roll back
  ansible.builtin.include_tasks: rollback.yml
  when: stack_record.rolls_back

- name: Failure | Restore the replica counts
  ansible.builtin.include_tasks: resume_failed.yml
  when: stack_plan.work.prepare.holds | length > 0

# Only its node knows what a health check said, or why a pull failed: Swarm reports "No such image" for every cause.
- name: Failure | Read from the nodes why their tasks ended
  monsterstack.swarm._task_cause_info:
    call: read_cause
    arguments:
      container: "{{ item.container | default(omit) }}"
      task: "{{ item.task | default(omit) }}"
  loop: >-
    {{ stack_record.to_explain | default(stack_result.ended | default([]) + stack_result.unpulled | default([]))
       | selectattr('node', 'in', stack_plan.request.config.nodes) }}
  loop_control: {label: "{{ item.service }}"}
  delegate_to: "{{ stack_plan.request.config.nodes[item.node] }}"
  register: __stack_ended

- name: Failure | Complete the outcome
  monsterstack.swarm._release_finish:
    after: rollback
    results:
      causes: "{{ __stack_ended.results | default([]) }}"
      record: "{{ __stack_last | default({}) }}"
      restored: "{{ __stack_restored | default({}) }}"
  register: stack_record

- name: Failure | Fail the release
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ stack_record.outcome.failure }}"
