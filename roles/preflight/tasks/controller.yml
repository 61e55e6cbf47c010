---
# Called by name, before any host is contacted.
- name: Validate the inventory and the stack
  monsterstack.swarm._controller:
    call: preflight.run_steps
    arguments:
      steps: [values, inputs, inventory]
  register: preflight_inputs
  run_once: true
  delegate_to: localhost  # the connection variables of the node may be what is wrong
