---
argument_specs:
  main:
    short_description: One node without work, while something is done on it
    description:
      - Moves the work off, does it, waits for the engine and gives the work back. For plays with C(serial=1).
      - Has the role C(preflight) register C(preflight_host) again, what the node says afterwards, and sets the fact C(node_turn_cost), one line for people.
    options:
      node_turn_do:
        type: str
        default: nothing
        description: C(reboot), C(patch), C(restart), C(upgrade), C(engine), C(nothing), or the path of a file of tasks.
      node_turn_id:
        type: str
        required: true
        description: ID of the node in the swarm.
      node_turn_through:
        type: str
        required: true
        description: Manager that moves the work and keeps the lock of the cluster.
      node_turn_force:
        type: bool
        default: false
        description: Whether the work is moved off although it does not fit elsewhere.
      node_turn_probe:
        type: dict
        default: {}
        description: The probe that runs meanwhile, as C(_availability_probe) takes it; empty for none.
      node_turn_probe_through:
        type: str
        description: Host that stands for the probe. By default that of O(node_turn_through).
      node_turn_fail_on_loss:
        type: bool
        default: false
        description: Whether lost requests end the run.
      node_turn_smoke:
        type: dict
        default: {}
        description: What a visitor must get through this node, as options of C(_http_smoke); empty for nothing.
      node_turn_credentials_dir:
        type: path
        required: true
        description: Folder on the controller with the unlock key.
