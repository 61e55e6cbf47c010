---
# One node at a time. A node of another role may not keep its tasks (node.role == worker): they are
# moved in good order before Swarm would stop them all at once.
- name: Role | Change the role of the drained node
  block:
    - name: Role | Drain {{ __swarm_host }}
      monsterstack.swarm._node_drain:
        call: drain_node
        arguments:
          node: "{{ swarm_plan.node_ids[__swarm_host] }}"
          demoted: true
          force: "{{ swarm_force }}"
      delegate_to: "{{ swarm_plan.primary }}"

    - name: Role | Promote or demote {{ __swarm_host }}
      monsterstack.swarm._swarm_members:
        call: change
        arguments:
          promote: "{{ [swarm_plan.node_ids[__swarm_host]] | select('in', swarm_plan.promote | map('extract', swarm_plan.node_ids) | list) | list }}"
          demote: "{{ [swarm_plan.node_ids[__swarm_host]] | select('in', swarm_plan.demote | map('extract', swarm_plan.node_ids) | list) | list }}"
          timeout: "{{ swarm_join_timeout }}"
      delegate_to: "{{ swarm_plan.primary }}"
  always:
    - name: Role | Reactivate {{ __swarm_host }}
      monsterstack.swarm._node_drain:
        call: reactivate_node
        arguments:
          node: "{{ swarm_plan.node_ids[__swarm_host] }}"
      delegate_to: "{{ swarm_plan.primary }}"
