---
# Called by name, on a manager.
- name: Rotate CA | Replace the CA, and wait until every node trusts it
  monsterstack.swarm._swarm_ca:
    call: rotate
