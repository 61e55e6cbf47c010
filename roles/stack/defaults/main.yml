---
# Name of the stack.
# stack_name: shop

# Set by this collection's playbooks: the whole configuration, which replaces the inputs of the same names.
stack_resolved_config: {}

# The compose file's template on the controller, or the stack file as data, as
# `monsterstack.swarm._plain_stack` reads it.
stack_template: ""
stack_document: {}

# What the template sees as `settings`, `image` (references with digest) and `release.tag`.
# stack_release_tag: "1.0"
stack_settings: {}
stack_images: {}

# With `tasks_from: adopt.yml`: the services whose images are built. With `stack_lint`: images that may be missing,
# because a release would build them.
stack_built: []

# With `tasks_from: restart.yml`, `stop.yml`, `start.yml` or `spread.yml`: the services that are meant; none: all.
stack_services: []
# With `tasks_from: spread.yml`: save a copy of the data outside volumes, instead of rejecting the work.
stack_saves_data: false

# With `tasks_from: remove.yml`: refuse while the swarm has other stacks, because it is to end too.
stack_alone: false
# With `tasks_from: remove_data.yml`: whether a manager has removed the stack (else it refuses), and whether its volumes stay.
stack_gone: false
stack_keep_volumes: true
# For remove.yml: leave the stack's secrets.
stack_keeps_secrets: false
# For remove.yml: built images that the nodes have, beside those of the records.
stack_built_images: []
# For remove_data.yml: the images to remove from the node.
stack_unused_images: []

# A release may change the password of a running database.
stack_may_change_passwords: false
# Logins for inspecting a database's image: [{address, username, password}].
stack_registry_logins: []

# What the template sees as `cluster`: {workers: whether there are nodes that only work,
# zones: whether the nodes are spread over zones}.
stack_cluster: {workers: true, zones: true}

# Values of the stack's secrets, and the key with which their names are made from their contents.
stack_secrets: {}
# stack_secret_key: a long random string
# Secrets whose values are not known here: the full names that they have in Swarm, by short name.
stack_secrets_kept: {}

# Texts of the stack's configs, by short name. They are named by their contents, as the secrets are.
stack_configs: {}

# The result of `monsterstack.swarm._host_info` for this manager.
# stack_host_info: {}

# What `monsterstack.swarm._stack_release` read before anything changed.
# stack_running: {}

# Folder on the manager for the compose file.
stack_dir: /var/lib/monsterstack-swarm/stacks

# Seconds after which a service that has not converged is called pending; 0: what the plan needs by
# its replicas, pace, health checks and start periods, at least 300.
stack_timeout: 0

# Seconds for which the tasks of a service may end again and again before it is called failed: a
# first release may have to wait for its own database. A route may be unreachable for as long.
stack_patience: 90

# With false, a release or restart ends when the new tasks are healthy, without watching them for failures.
stack_watch: true

# The smoke test that must pass before the release is recorded: {addresses, port, checks}, as
# `monsterstack.swarm._http_smoke` takes them. It runs from the controller, or from this manager with
# {asked_from: host}. `inside` are the addresses by which this manager reaches the nodes, for a
# controller that reaches none of them. With `nodes`, the inventory names of the addresses, a port in mode host is
# checked only where a task runs.
stack_smoke: {}

# Inventory names of the nodes by their host names: the role reads from them why a task ended.
stack_nodes: {}

# Number of a recorded release that is deployed again instead of the template; 0: the template.
stack_recorded: 0

# Services of the compose file that run once per release, to their end, before the others change. They
# are no part of the release: a recorded one, a scaling or a renewed secret does not run them again.
stack_before: []

# `volumes` of the stack's definition.yml: {name in the stack file: {shared, cache}}.
stack_volumes: {}

# With `tasks_from: move.yml`: {volume: its name in the stack file, to: a node's host name or `shared`,
# pins: the labels under `pins`, encryption: whether the copy's network is encrypted}.
stack_move: {}

# Files of tasks that run on the controller: {before: before a release, after: after it, also after a
# bad one}. They see what the release does and became as `hook`.
stack_hooks: {}

# Replica counts set by scale.yml, by service: {replicas, instead_of}. The template has them
# in its settings already; they are recorded, and a recorded release gets them too.
stack_scale: {}

# The value that the variable for the tag has, to be recorded: {value, files}.
stack_tag_from: {}

# Update one task, watch it under the probe for so many seconds, then go on or back:
# {seconds, probe}, the probe as `monsterstack.swarm._availability_probe` wants it and started.
stack_canary: {}

# How many tasks this one rollout updates at once; 0: as many as the compose file says.
stack_serial: 0

# The number of the CI pipeline that releases; 0: none. It is rejected after a release by a higher one.
stack_pipeline: 0

# This run has taken the stack's lock for this release alone: a stopped stack is rejected, and the call that records a
# good release also releases the lock.
stack_locked: false

# Refuse a release that would give a running service another image: for a run that is about something else.
stack_keep_images: false

# Services that may be removed and created again where Swarm cannot update them in place, such as for another mode.
stack_recreate: []

# Deploy although the lint finds errors; they are shown. And lint although nothing changes.
stack_force: false
stack_lint: false
# A file on the controller for what the lint finds, as JSON; empty: none.
stack_lint_report: ""
# Further findings for the lint, from reading the stack's files: [{level, where, problem, remedy, rule}].
stack_lint_remarks: []
# What image_info said of the release's images, so that the lint can compare their platforms with the nodes.
stack_image_info: []

# The lint's settings: `strict` takes warnings for errors, `ignore` names rules that this stack may
# break, each with the reason.
stack_lint_rules: {}

# Set by recover.yml: the stacks whose release `restores` their data first, its `choice` of snapshots, and under
# `returns` the recorded code of each.
stack_recovery: {}
# For fill.yml: the `hosts` that respond, and either a planned `stack`, or under `onto` the host for each mounted volume.
# Optional: `existing`, `snapshot`, `from_cluster`, `logins`, and the time `since` which a restored volume stays.
stack_fill: {}

# The registries whose images need a login, which services get to pull with; `*`: all.
stack_registries: ["*"]

# How many releases are remembered (beyond it the current one and the one that a rollback leads to),
# and who makes this one.
stack_releases_kept: 10
stack_who: "{{ lookup('ansible.builtin.env', 'SUDO_USER') or lookup('ansible.builtin.env', 'USER') or lookup('ansible.builtin.pipe', 'id -un') }}"
