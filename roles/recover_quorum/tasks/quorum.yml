---
- name: Quorum | Force a new cluster
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: recover.yml
  vars:
    swarm_node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses([inventory_hostname]) }}"
  when: recover_quorum_force and inventory_hostname == recover_quorum_manager

- name: Quorum | Remove the other managers from the old cluster
  community.docker.docker_swarm:
    state: absent
    force: true
    timeout: 120
  register: __recover_quorum_left
  # The engine gives up after 15 s if tasks are still starting, and its node stops a moment later.
  until: __recover_quorum_left is succeeded
  retries: 3
  delay: 5
  when: inventory_hostname in recover_quorum_leave
  any_errors_fatal: false  # a host that cannot leave is left out, and the others join

# A manager that came back may have made this one a member of the old quorum again, until it left.
- name: Quorum | Check that the survivor is the only manager
  monsterstack.swarm._host_info:
  register: __recover_quorum_seen
  when: recover_quorum_leave | length > 0 and inventory_hostname == recover_quorum_manager

- name: Quorum | Force a new cluster again
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: recover.yml
  vars:
    swarm_node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses([inventory_hostname]) }}"
    __recover_quorum_nodes: "{{ __recover_quorum_seen.swarm.nodes | default([], true) }}"
  when:
    - __recover_quorum_seen is not skipped
    - not [__recover_quorum_seen.swarm.node_id] == __recover_quorum_nodes | selectattr('reachability') | map(attribute='id') | list
      == __recover_quorum_nodes | selectattr('leader') | map(attribute='id') | list
