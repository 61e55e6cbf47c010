---
- name: Lock the cluster for the next step
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
    wait: "{{ __dead.lock_wait }}"
