---
# For a rescue: `__stack_step` has failed with `ansible_failed_result`.
- name: Failed step | Decide the outcome
  monsterstack.swarm._release_finish:
    after: step
    results:
      step: "{{ __stack_step }}"
      failure: "{{ ansible_failed_result }}"
      early: "{{ stack_plan.early | default(ansible_failed_result.early) | default({}) }}"
  register: stack_record

- name: Failed step | Roll back what has changed, and fail the release
  ansible.builtin.include_tasks: failure.yml
