---
# For all hosts, because the others' state changes when a quorum returns.
- name: Extend the expired certificates
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: extend.yml
  vars:
    swarm_managers: "{{ __managers }}"
    swarm_credentials_dir: "{{ __run.folders.stored_credentials }}"

- name: Find the managers that are locked now
  ansible.builtin.import_tasks: look.yml

- name: Unlock the restarted managers
  ansible.builtin.include_tasks:
    file: unlock.yml
    apply:
      tags: [always]
  when: preflight_host.swarm.state == 'locked' and not ansible_check_mode
  tags: [always]

- name: Wait until the node has connected
  monsterstack.swarm._node_certificate:
    call: wait
  when: preflight_host.engine.running

- name: Gather the facts of the connected nodes
  ansible.builtin.import_tasks: look.yml
