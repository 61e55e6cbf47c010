---
argument_specs:
  main:
    short_description: One manager becomes the quorum, the others join again
    description:
      - For a swarm of which one manager is left, or was restored. All nodes get the labels that they had.
      - Registers C(recover_quorum_twins), the stale nodes that were removed, and C(recover_quorum_plan).
    options:
      recover_quorum_manager:
        type: str
        required: true
        description: Manager that everybody else joins.
      recover_quorum_force:
        type: bool
        default: false
        description: Whether it still has to become a cluster of its own.
      recover_quorum_leave:
        type: list
        elements: str
        default: []
        description: Managers that leave the old quorum before they join.
      recover_quorum_managers:
        type: list
        elements: str
        required: true
        description: The inventory's managers.
      recover_quorum_workers:
        type: list
        elements: str
        required: true
        description: The inventory's workers.
      recover_quorum_pins:
        type: dict
        default: {}
        description: Labels that exactly one node has each, with the nodes to choose from.
      recover_quorum_credentials_dir:
        type: path
        required: true
        description: Folder on the controller with the key of locked managers.
      recover_quorum_lock_wait:
        type: int
        default: 0
        description: Seconds to wait for others who work on the cluster.
      recover_quorum_keep_lock:
        type: bool
        default: false
        description: Whether the cluster's lock is kept for the plays that come after.
