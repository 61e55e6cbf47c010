---
- name: Nodes | Set labels and availability
  monsterstack.swarm._swarm:
    call: update_nodes
    arguments:
      nodes: "{{ swarm_nodes }}"
      purge_labels: "{{ swarm_purge_labels }}"
      protected: "{{ __swarm_protected }}"
      timeout: "{{ swarm_join_timeout }}"
  delegate_to: "{{ swarm_plan.primary }}"
  run_once: true
  when:
    - not swarm_nodes | monsterstack.swarm._nodes_as_wanted(swarm_listed, swarm_purge_labels | bool, __swarm_protected)
    # Before there is a cluster, a dry run has no nodes to compare with.
    - swarm_plan.exists or not ansible_check_mode
