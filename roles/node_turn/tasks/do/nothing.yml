---
- name: Leave the node unchanged
  monsterstack.swarm.say:
    lines: "{{ inventory_hostname }} has no work now."
