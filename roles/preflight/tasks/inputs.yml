---
# Called by name, by a run that has taken the stack's lock: what runs may have changed meanwhile.
- name: Resolve the stack configuration
  monsterstack.swarm._preflight_steps:
    steps: [inputs]
  register: preflight_inputs
