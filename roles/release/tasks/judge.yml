---
- name: Evaluate the running stack
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: judge.yml
  tags: [stack]

- name: Print the summary
  ansible.builtin.import_tasks: summary.yml
  when: __release_settled  # else something is to be released, with the lock
