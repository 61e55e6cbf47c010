---
# What `cluster_plan.make` decided; the playbook asks it once for all hosts.
# swarm_plan: {}

# Every node of the cluster: {hostname or id, labels, availability, pins}; the playbook makes the list
# from the inventory (zone, node_labels, node_availability).
# swarm_nodes: []

# Address that the other nodes reach this one by. Explicit, because a host with several interfaces
# would otherwise be refused or, worse, advertise the wrong one.
swarm_advertise_address: "{{ swarm_node_addresses[inventory_hostname] | default(ansible_host | default(inventory_hostname)) }}"
# The literal address by which each node is known to the others, by inventory name; the playbook
# finds them out. Swarm takes no DNS names.
swarm_node_addresses: {}

# The three below can be set when the cluster is made and never again.
# UDP port of the overlay networks (another one where VMware uses 4789), and the address ranges
# they are cut from: must not overlap with any route of the hosts.
swarm_data_path_port: 4789
swarm_address_pool: [10.201.0.0/16]
swarm_subnet_size: 24

# Seconds between two heartbeats of a node. After three periods without one, Swarm marks the node as
# down and replaces its tasks. Raise it if busy nodes are marked as down; failover then takes longer.
# 0 keeps the cluster's value, which is 5 in a new one.
swarm_heartbeat_period: 0

# true: the managers replace tasks that Swarm's network has lost. The playbooks install the timer for that.
swarm_repair_endpoints: true

# MTU of the links between the nodes, for all overlay networks. 0: a new cluster gets the smallest of the nodes'
# interfaces, and a running one keeps its own. Another value restarts the engines, one drained node at a time.
swarm_mtu: 0

# false: no overlay network is encrypted, for a private network that you trust and that drops ESP.
swarm_encryption: true

# For the check of the paths after a join; the playbook passes them in: the host's result of
# `monsterstack.swarm._host_info` (without it nothing is checked), the managers' names, and whether a stack encrypts.
swarm_host_info: {}
swarm_managers: []
swarm_needs_esp: false

# A joining node refuses all other addresses on the ports 80 and 443, until `tasks_from: admit.yml` has run. Empty: none is refused.
swarm_edge_only_from: []

# Encrypt the managers' keys at rest. A rebooted manager then waits for the unlock key: `site.yml`
# gives it. The key is kept on the controller, in this file; it stays there when locking is
# switched off, because backups made before need it.
swarm_autolock: false
# swarm_credentials_dir: /path/on/the/controller
swarm_unlock_key_file: "{{ swarm_credentials_dir | default('') }}/swarm_unlock_key"
# The key itself, from a vault, say: then the file is written only if the cluster's key is another one.
swarm_unlock_key: ""

# Remove labels from the nodes that the inventory does not name. Pins of any stack stay: data lie there.
swarm_purge_labels: false

# The nodes as host_info listed them on a manager: where all is right there, nobody is asked again.
swarm_listed: []

# Change a node's role although its tasks find no room elsewhere, and go on although a path between nodes is closed.
swarm_force: false

# Seconds in which a node that has joined must be listed as ready.
swarm_join_timeout: 120
