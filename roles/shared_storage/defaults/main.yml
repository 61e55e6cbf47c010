---
# nfs or glusterfs: what every node mounts at /mnt/shared. Empty: the role removes its mount again.
shared_storage_type: ""

# Hosts of the inventory that become the servers, one for NFS and three for GlusterFS. Or the addresses of servers
# that exist already.
shared_storage_servers: []

# The folder on the servers: the export of NFS, or the place of GlusterFS's brick.
shared_storage_path: /srv/shared

# The name of the GlusterFS volume.
shared_storage_volume: shared

# Mount options in place of the usual ones.
shared_storage_options: ""

# The addresses of the swarm's nodes by inventory name. Only these may mount the storage.
shared_storage_nodes: {}

# What `monsterstack.swarm._host_info` said of this host; empty for a server that is no node.
shared_storage_host_info: {}

# Mount another storage although volumes are on the present one.
shared_storage_force: false
