---
# An entry point, without the lock: evaluates what runs. It ends without a verdict if a release is needed.
# The role ends where it would skip the rest: a no-op run skips no task.
- name: Evaluate | Compare the stack file with what runs
  monsterstack.swarm._release_plan:
    step: evaluate
  register: stack_plan

- name: Evaluate | Leave changes to a run with the lock
  ansible.builtin.meta: end_role
  when: not stack_plan.work.settled

- name: Evaluate | Take the verdict from the comparison
  monsterstack.swarm.stack_verdict:
    stack: "{{ stack_plan.work.stack }}"
    settled: "{{ stack_plan.settled }}"
  register: stack_result

- name: Evaluate | Decide the outcome
  monsterstack.swarm._release_finish:
    results:
      convergence: "{{ stack_result }}"
  register: stack_record

- name: Evaluate | End here without a smoke test
  ansible.builtin.meta: end_role
  when: stack_plan.work.verify.smoke | length == 0

- name: Evaluate | Check the responses
  ansible.builtin.import_tasks: smoke.yml

- name: Evaluate | Add the smoke test to the outcome
  monsterstack.swarm._release_finish:
    results:
      convergence: "{{ stack_result }}"
      smoke: "{{ __stack_smoked }}"
  register: stack_record

- name: Evaluate | End here if the stack is healthy
  ansible.builtin.meta: end_role
  when: stack_record.next | length == 0

- name: Evaluate | Fail the run
  ansible.builtin.include_tasks: failure.yml
