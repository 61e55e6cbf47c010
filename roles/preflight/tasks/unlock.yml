---
- name: Unlock the manager
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: unlock.yml
  vars:
    swarm_credentials_dir: "{{ __run.folders.stored_credentials }}"

- name: Gather its facts again
  ansible.builtin.import_tasks: look.yml
