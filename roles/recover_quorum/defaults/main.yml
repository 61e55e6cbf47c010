---
# The manager that everybody else joins.
# recover_quorum_manager: m2
# Whether it still has to become a cluster of its own.
recover_quorum_force: false
# Managers that answer and believe in the old quorum: they leave it before they join.
recover_quorum_leave: []

# The inventory's managers and workers; those that are not in the play are left out.
# recover_quorum_managers: [m1, m2, m3]
# recover_quorum_workers: [w1]
# Labels that exactly one node has each, with the nodes to choose from where nobody carries one.
recover_quorum_pins: {}

# Folder on the controller with the key of locked managers.
# recover_quorum_credentials_dir: /path/on/the/controller
# Seconds to wait for others who work on the cluster.
recover_quorum_lock_wait: 0
# Keep the cluster's lock for the plays that come after.
recover_quorum_keep_lock: false
