---
# Called by name, before the first change, by a playbook that has no lock yet. A run with nothing to do takes none.
- name: Lock | Lock the cluster if the registry or its login changes
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
    wait: "{{ registry_lock_wait }}"
  register: registry_locked
  when: registry_needs.lock
