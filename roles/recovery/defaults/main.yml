---
# The manager that everybody else joins.
# recovery_manager: m2
# Whether it still has to become a cluster of its own.
recovery_force: false
# Managers that answer and believe in the old quorum: they leave it before they join.
recovery_leave: []

# The inventory's managers and workers; those that are not in the play are left out.
# recovery_managers: [m1, m2, m3]
# recovery_workers: [w1]
# Labels that exactly one node has each, with the nodes to choose from where nobody carries one.
recovery_pins: {}

# Folder on the controller with the key of locked managers.
# recovery_credentials_dir: /path/on/the/controller
# Seconds to wait for others who work on the cluster.
recovery_lock_wait: 0
# Keep the cluster's lock for the plays that come after.
recovery_keep_lock: false
