---
# Included, because a skipped task would overwrite what was registered before.
- name: Wait for the lock
  ansible.builtin.import_tasks: lock.yml

- name: Resolve the stack configuration again
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: inputs.yml
