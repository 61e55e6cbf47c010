---
# make: a backup. open, plan, restore: the three steps of a restore, in this order.
archive_step: make

# The stack that an archive is named after.
# archive_stack: shop
# Folders on the controller: for the archives, and with the credentials that go into them.
# archive_folder: /path/on/the/controller
# archive_credentials_dir: /path/on/the/controller
# Whom archives are encrypted to, and what opens them: `KeySources` in plugins/plugin_utils/calls/archive.py.
# archive_keys: {}

# For make: the result of `cluster_plan.make`, and the volumes to keep, each {name, service}.
archive_cluster: {}
archive_volumes: []
# For make: the stacks in the archive, if there are several.
archive_stacks: []
# For make: copy the swarm's state too. Without it no engine stops.
archive_state: true
# For make: the address of the cluster's registry, to remove images that no recorded release names before the copy.
archive_prune_registry: ""
# For make: how many archives of the stack stay; 0: all.
archive_keep: 7
# For make: go on although tasks or the quorum are gone while one engine stands still.
archive_force: false

# For open: the archives' files, separated by commas.
archive_files: ""

# For plan: what `monsterstack.swarm._host_info` said of this host.
archive_host_info: {}
# For plan: stacks of which there is no archive, and that begin empty.
archive_without: []
# For plan: move other data in a volume of the archive to a volume beside it.
archive_aside: false
