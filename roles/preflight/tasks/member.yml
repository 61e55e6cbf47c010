---
# Called by name, for a node that was worked on. What the swarm lists may be some seconds old: the node itself is asked.
- name: Wait for the engine
  monsterstack.swarm._host_info:
    services: true
    member_within: 180
  register: preflight_host
