---
- name: Take it over as it runs
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: adopt.yml

# From here on all is as the next site.yml finds it.
- name: Read what is recorded now
  ansible.builtin.import_role:
    name: monsterstack.swarm.survey
    tasks_from: running.yml

- name: Leave the compose file on the manager
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: compose_file.yml
  when: stack_adopted is changed and not ansible_check_mode
