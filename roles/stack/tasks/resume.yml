---
# A release during an outage has run with fewer replicas. Those that do not fit now wait for the node.
- name: Resume | Restore the replica counts
  monsterstack.swarm._stack:
    call: hold
    arguments:
      stack: "{{ stack_plan.work.stack }}"
  register: __stack_resumed

- name: Resume | Wait for the replicas that fit
  monsterstack.swarm.stack_verdict:
    stack: "{{ stack_plan.work.stack }}"
    services: "{{ stack_plan.work.verify.services }}"
    timeout: "{{ stack_plan.work.verify.timeout }}"
    ill_before: "{{ stack_plan.ill | list }}"
    before: "{{ __stack_resumed.versions }}"
    fail: false
  register: stack_result

- name: Resume | Complete the release
  monsterstack.swarm._release_finish:
    after: resume
    results:
      convergence: "{{ stack_result }}"
  register: stack_record
