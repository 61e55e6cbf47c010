---
# Called by name, on a manager that stays: the nodes that the plan removes leave the swarm, as far as they answer.
- name: Leave | Drain the node
  monsterstack.swarm._node_drain:
    call: drain_node
    arguments:
      node: "{{ __swarm_leaving[0].id }}"
      demoted: true
      force: "{{ swarm_force }}"
  when: __swarm_leaving | length > 0

- name: Leave | Demote the manager
  monsterstack.swarm._swarm_members:
    call: change
    arguments:
      demote: "{{ swarm_plan.remove | map(attribute='id') }}"

# What it thinks of itself, where it is there to be asked.
- name: Leave | Leave the swarm
  community.docker.docker_swarm:
    state: absent
  delegate_to: "{{ swarm_plan.remove | map(attribute='name') | first | default(inventory_hostname) }}"
  register: __swarm_left
  # A demoted node refuses to leave until its own manager has stopped.
  until: __swarm_left is succeeded
  retries: 5
  delay: 3
  when: __swarm_leaving | length > 0
