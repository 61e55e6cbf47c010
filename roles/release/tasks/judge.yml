---
- name: Evaluate the running stack
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: judge.yml
  tags: [stack]

- name: Summary
  ansible.builtin.import_tasks: summary.yml
  when: __release_judged  # else something is to be released, with the lock
