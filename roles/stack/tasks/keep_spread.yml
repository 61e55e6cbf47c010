---
# A start-first update has left a service on fewer nodes or zones than before.
- name: Spread | Move tasks to the nodes that lost theirs
  monsterstack.swarm._service_spread:
    call: restore_spread
    arguments:
      stack: "{{ stack_plan.work.stack }}"
      before: "{{ stack_plan.work.finish.spread }}"
  register: __stack_spread

- name: Spread | Complete the release
  monsterstack.swarm._release_finish:
    after: keep_spread
    results:
      spread: "{{ __stack_spread }}"
  register: stack_record
