---
argument_specs:
  main:
    short_description: One manager becomes the quorum, the others join again
    description:
      - For a swarm of which one manager is left, or was restored. All nodes get the labels that they had.
      - Registers C(recovery_twins), the answer of P(monsterstack.swarm._swarm_twins#module), and C(recovery_plan).
    options:
      recovery_manager:
        type: str
        required: true
        description: Manager that everybody else joins.
      recovery_force:
        type: bool
        default: false
        description: Whether it still has to become a cluster of its own.
      recovery_leave:
        type: list
        elements: str
        default: []
        description: Managers that leave the old quorum before they join.
      recovery_managers:
        type: list
        elements: str
        required: true
        description: The inventory's managers.
      recovery_workers:
        type: list
        elements: str
        required: true
        description: The inventory's workers.
      recovery_pins:
        type: dict
        default: {}
        description: Labels that exactly one node has each, with the nodes to choose from.
      recovery_credentials_dir:
        type: path
        required: true
        description: Folder on the controller with the key of locked managers.
      recovery_lock_wait:
        type: int
        default: 0
        description: Seconds to wait for others who work on the cluster.
      recovery_keep_lock:
        type: bool
        default: false
        description: Whether the cluster's lock is kept for the plays that come after.
