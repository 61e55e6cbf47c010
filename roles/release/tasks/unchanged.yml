---
# site.yml evaluates the stack without its lock. If a release is needed, it locks the stack and compares again.
- name: Resolve the stack configuration
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: inputs.yml

- name: Evaluate the stack
  ansible.builtin.include_tasks: judge.yml
  when: __inputs.unknown | length == 0
