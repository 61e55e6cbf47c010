---
# Called by name, on a manager.
- name: Rotate CA | Replace it, and wait until every node trusts the new one
  monsterstack.swarm.swarm_ca:
