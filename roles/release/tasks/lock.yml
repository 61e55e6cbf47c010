---
# Its result is what the cluster has recorded of the stack. The playbooks read it by the role guard's name for it.
- name: Lock the stack  # noqa: var-naming[no-role-prefix]
  monsterstack.swarm._stack_lock:
    stack: "{{ __stack }}"
    state: taken
    wait: "{{ __lock_wait }}"
  register: guard_running
  tags: [always]
