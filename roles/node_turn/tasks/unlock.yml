---
- name: Unlock the manager
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: unlock.yml
  vars:
    swarm_credentials_dir: "{{ node_turn_credentials_dir }}"

- name: Gather facts again
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: look.yml
