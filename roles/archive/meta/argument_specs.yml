---
argument_specs:
  main:
    short_description: Makes and restores encrypted archives of a swarm and its volumes
    description:
      - Registers C(archive_opened), the result of C(archive.open_with_credentials), and C(archive_plan), that of
        C(archive_plan.backup) or C(archive_plan.restore).
    options:
      archive_step:
        type: str
        choices: [make, open, plan, restore]
        default: make
        description: A backup, or one of the three steps of a restore.
      archive_stack:
        type: str
        required: true
        description: Stack that an archive is named after.
      archive_folder:
        type: path
        required: true
        description: Folder on the controller for the archives.
      archive_credentials_dir:
        type: path
        required: true
        description: Folder on the controller with the credentials.
      archive_keys:
        type: dict
        required: true
        description: Whom archives are encrypted to, and what opens them.
        # Ansible masks every value below no_log, and messages must name the files.
        options:
          recipients:
            type: list
            elements: str
            description: The public keys that new archives are encrypted to.
          identity:
            type: str
            no_log: true
            description: The secret key, in place of its file.
          identity_file:
            type: path
            description: The file of the secret key.
          key:
            type: str
            no_log: true
            description: The key of archives in the earlier format, in place of its file.
          key_file:
            type: path
            description: The file of that key.
      archive_cluster:
        type: dict
        default: {}
        description: For a backup, the result of C(cluster_plan.make).
      archive_volumes:
        type: list
        elements: dict
        default: []
        description: Volumes that a backup keeps, as C(_node_archive) takes them.
      archive_stacks:
        type: list
        elements: str
        default: []
        description: For V(make), the stacks in the archive, if there are several.
      archive_state:
        type: bool
        default: true
        description: For V(make), whether the swarm's state is copied too. Without it no engine stops.
      archive_prune_registry:
        type: str
        default: ""
        description: For V(make), the address of the cluster's registry, if it is to be pruned before the copy.
      archive_keep:
        type: int
        default: 7
        description: How many archives of the stack stay; 0 for all.
      archive_force:
        type: bool
        default: false
        description: Whether a backup goes on although tasks or the quorum are gone while one engine stands still.
      archive_files:
        type: str
        default: ""
        description: Files of the archives to restore, separated by commas.
      archive_host_info:
        type: dict
        default: {}
        description: For the plan of a restore, what C(_host_info) said of this host.
      archive_without:
        type: list
        elements: str
        default: []
        description: Stacks of which there is no archive, and that begin empty.
      archive_aside:
        type: bool
        default: false
        description: Whether other data in a volume of the archive are moved to a volume beside it.
