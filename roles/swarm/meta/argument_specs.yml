---
argument_specs:
  main:
    short_description: One Swarm from many engines
    description:
      - Creates the swarm, joins managers and workers, and applies labels, availability and autolock.
    options:
      swarm_plan:
        type: dict
        required: true
        description: The result of C(cluster_plan.make).
      swarm_nodes:
        type: list
        elements: dict
        required: true
        description: Every node with its hostname or id, labels, availability and pins.
      swarm_listed:
        type: list
        elements: dict
        default: []
        description:
          - The nodes as C(_host_info) listed them on a manager in this run.
          - Where they show that nothing is to be done, the call that compares them is saved.
      swarm_advertise_address:
        type: str
        description: Address that the other nodes reach this one by. By default that of O(swarm_node_addresses), or C(ansible_host).
      swarm_node_addresses:
        type: dict
        default: {}
        description: The literal address by which each node is known to the others, by inventory name.
      swarm_data_path_port:
        type: int
        default: 4789
        description: UDP port of the overlay networks; only when the cluster is made.
      swarm_address_pool:
        type: list
        elements: str
        default: [10.201.0.0/16]
        description: Ranges that overlay networks are cut from; only when the cluster is made.
      swarm_subnet_size:
        type: int
        default: 24
        description: Prefix length of one overlay network; only when the cluster is made.
      swarm_heartbeat_period:
        type: int
        default: 0
        description: Seconds between two heartbeats of a node, which is down after three missed ones. 0 keeps the cluster's value.
      swarm_repair_endpoints:
        type: bool
        default: true
        description: Whether the managers replace tasks that Swarm's network has lost. The playbooks install the timer for that.
      swarm_mtu:
        type: int
        default: 0
        description: MTU of the links between the nodes. With 0 a new cluster detects it, and a running one keeps its own.
      swarm_encryption:
        type: bool
        default: true
        description: With V(false) no overlay network is encrypted.
      swarm_host_info:
        type: dict
        default: {}
        description: The host's result of C(_host_info). Without it the paths between the nodes are not checked.
      swarm_managers:
        type: list
        elements: str
        default: []
        description: Inventory names of the managers, for the check of the paths.
      swarm_needs_esp:
        type: bool
        default: false
        description: Whether a stack has an encrypted network, so that blocked ESP is an error.
      swarm_edge_only_from:
        type: list
        elements: str
        default: []
        description: The only addresses that reach the ports 80 and 443 of a joining node, until its proxy serves.
      swarm_autolock:
        type: bool
        default: false
        description: Whether the managers' keys are encrypted at rest.
      swarm_credentials_dir:
        type: str
        required: true
        description: Folder on the controller for the cluster's secrets.
      swarm_unlock_key_file:
        type: str
        description: File on the controller that the unlock key is written to and read from. By default C(swarm_unlock_key) in O(swarm_credentials_dir).
      swarm_unlock_key:
        type: str
        default: ""
        description: The unlock key itself, where there is no such file.
      swarm_purge_labels:
        type: bool
        default: false
        description:
          - Whether labels that the inventory does not name are removed.
          - Those of C(swarm_plan.data_labels) stay, since they stand for data on a node's disk.
      swarm_force:
        type: bool
        default: false
        description: Whether a node changes its role although its tasks find no room elsewhere, and whether a closed path is only named.
      swarm_join_timeout:
        type: int
        default: 120
        description: Seconds in which a node that has joined must be listed as ready.
