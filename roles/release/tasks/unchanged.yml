---
# For site.yml, without the stack's lock: who finds something to do takes it and looks again.
- name: Take together what this run means by the stack, beside what the survey saw
  ansible.builtin.import_role:
    name: monsterstack.swarm.survey
    tasks_from: inputs.yml

- name: Judge it
  ansible.builtin.include_tasks: judge.yml
  when: __inputs.unknown | length == 0
