---
# Only after convergence: until then the old release may come back and need what it used.
- name: Clean | Jobs of an interrupted release, once they have ended
  monsterstack.swarm.job_absent:
    stack: "{{ stack_name }}"
    service: "{{ item }}"
  loop: "{{ stack_plan.unrecorded_jobs | default([]) }}"

- name: Clean | Services that the stack no longer has
  ansible.builtin.include_tasks: remove_services.yml
  vars:
    __stack_leaving: "{{ stack_plan.plan | dict2items | selectattr('value.action', 'equalto', 'removed') | map(attribute='key') }}"

- name: Clean | Secrets that no service uses
  monsterstack.swarm.stack_secrets:
    stack: "{{ stack_name }}"
    state: pruned
    keep: "{{ __stack_secrets_wanted }}"
  # An interrupted run may have left configs that nobody has written down.
  when: __stack_secrets_old | length > 0 or stack_plan.compose.configs | default({}) | length > 0
    or (stack_record | default({})).removed | default([]) | length > 0
