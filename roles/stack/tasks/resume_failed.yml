---
# As resume.yml, after a bad release.
- name: Resume | Restore the replica counts
  monsterstack.swarm._stack:
    call: hold
    arguments:
      stack: "{{ stack_plan.work.stack }}"
  register: __stack_resumed

- name: Resume | Complete the rollback
  when: stack_record.rolls_back and __stack_restored.verdict | default('') == 'converged'
  block:
    - name: Resume | Wait for the replicas that fit
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_plan.work.stack }}"
        services: "{{ __stack_last.services }}"
        timeout: "{{ [stack_plan.request.timeout, __stack_last.seconds_needed] | max }}"
        ill_before: "{{ stack_plan.ill | select('in', __stack_last.services) }}"
        before: "{{ __stack_resumed.versions }}"
        fail: false
      register: __stack_whole

    - name: Resume | Keep the verdict for the outcome
      ansible.builtin.set_fact:
        __stack_restored: "{{ __stack_whole }}"
