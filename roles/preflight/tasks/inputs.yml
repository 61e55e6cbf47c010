---
# Called by name, by a run that has taken the stack's lock: what runs may have changed meanwhile.
- name: Resolve the stack configuration
  monsterstack.swarm._controller:
    call: preflight.run_steps
    arguments:
      steps: [inputs]
  register: preflight_inputs
