---
# For site.yml, without the stack's lock: who finds something to do takes it and looks again.
- name: Resolve the stack configuration
  ansible.builtin.import_role:
    name: monsterstack.swarm.survey
    tasks_from: inputs.yml

- name: Evaluate the stack
  ansible.builtin.include_tasks: judge.yml
  when: __inputs.unknown | length == 0
