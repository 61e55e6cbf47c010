---
# Called by name, after leave.yml.
- name: Forget | Remove the node
  monsterstack.swarm._swarm_members:
    call: change
    arguments:
      remove: "{{ swarm_plan.remove | map(attribute='id') }}"

# What only the removed node had goes to another one.
- name: Forget | Update the other nodes' labels
  monsterstack.swarm._swarm:
    call: update_nodes
    arguments:
      nodes: "{{ swarm_nodes }}"
      given_up: "{{ swarm_plan.given_up }}"
