---
argument_specs:
  main:
    short_description: Storage that all nodes share, on NFS or GlusterFS
    description:
      - Mounts NFS or GlusterFS at C(/mnt/shared) of every node, and sets up the servers that are hosts of the inventory.
    options:
      shared_storage_type:
        type: str
        default: ""
        choices: ["", nfs, glusterfs]
        description: What the nodes mount. Without it the role removes its mount again.
      shared_storage_servers:
        type: list
        elements: str
        default: []
        description:
          - Hosts of the inventory that become the servers, one for NFS and three for GlusterFS.
          - Or the addresses of servers that exist already.
      shared_storage_path:
        type: str
        default: /srv/shared
        description: The export of NFS, or the folder for the brick of GlusterFS.
      shared_storage_volume:
        type: str
        default: shared
        description: The name of the GlusterFS volume.
      shared_storage_options:
        type: str
        default: ""
        description: Mount options in place of the usual ones.
      shared_storage_nodes:
        type: dict
        default: {}
        description: The addresses of the swarm's nodes by inventory name.
      shared_storage_host_info:
        type: dict
        default: {}
        description: The result of C(_host_info) for this host; empty for a server that is no node.
      shared_storage_force:
        type: bool
        default: false
        description: Mount another storage although volumes are on the present one.
