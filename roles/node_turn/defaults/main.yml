---
# What is done on the node while it has no work: reboot, restart (the engine), upgrade (its packages),
# engine (its settings), patch (the host's other packages), nothing, or the whole path of a file of tasks.
node_turn_do: nothing

# The node's ID in the swarm.
# node_turn_id: 8tsr4ucjzmpqo0fxkxhcf3s9j
# A manager that moves the work and keeps the cluster's lock; another node, except where there is only one manager.
# node_turn_through: m1
# Move the work off although it does not fit elsewhere.
node_turn_force: false

# The probe that asks for the page through the others, as availability_probe takes it; empty: none.
node_turn_probe: {}
# The host that stands for it: any that stays on.
node_turn_probe_through: "{{ node_turn_through | default('') }}"
# Fail when requests were lost.
node_turn_fail_on_loss: false
# What a visitor must get through this node before the next one has its turn: options of http_smoke; empty: nothing.
node_turn_smoke: {}

# Folder on the controller with the key of locked managers.
# node_turn_credentials_dir: /path/on/the/controller
