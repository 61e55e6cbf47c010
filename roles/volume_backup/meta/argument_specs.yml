---
argument_specs:
  main:
    short_description: Scheduled off-site backups of all stacks' volumes with restic
    description: Installs restic, a program that finds the node's volumes, and systemd timers that run it.
    options:
      volume_backup_repository:
        type: str
        default: ""
        description:
          - The restic repository, on S3, on SFTP, or at a path that is the same storage on every node.
          - If empty, the role removes its timers and files.
      volume_backup_password:
        type: str
        default: ""
        no_log: true
        description: The repository's password. Required with a repository.
      volume_backup_environment:
        type: dict
        default: {}
        no_log: true
        description: Environment variables for restic, such as the login for S3.
      volume_backup_ca:
        type: str
        default: ""
        description: For S3 with a private CA, its certificate as PEM.
      volume_backup_ssh_key:
        type: str
        default: ""
        no_log: true
        description: For SFTP, a private key without a passphrase. If empty, root's own is used.
      volume_backup_known_hosts:
        type: str
        default: ""
        description: For SFTP, the server's lines of known_hosts. If empty, root's own are used.
      volume_backup_read_only:
        type: bool
        default: false
        description: For a rehearsal. The cluster restores from the repository, has no timers, and writes nothing there.
      volume_backup_declined:
        type: bool
        default: false
        description: Whether the doctor accepts data without a backup.
      volume_backup_schedule:
        type: str
        default: hourly
        description: When to back up, as a systemd calendar event. If empty, only by hand.
      volume_backup_drill_schedule:
        type: str
        default: "Sun 05:00"
        description: When to run a restore drill. If empty, only by hand.
      volume_backup_prune_schedule:
        type: str
        default: "12:30"
        description: When to apply the retention. If empty, only by hand.
      volume_backup_keep:
        type: dict
        default: {last: 3, hourly: 24, daily: 7, weekly: 4, monthly: 6}
        description: How many snapshots of each volume stay.
        options:
          last: {type: int, description: The newest snapshots.}
          hourly: {type: int, description: Hours whose last snapshot stays.}
          daily: {type: int, description: Days whose last snapshot stays.}
          weekly: {type: int, description: Weeks whose last snapshot stays.}
          monthly: {type: int, description: Months whose last snapshot stays.}
          yearly: {type: int, description: Years whose last snapshot stays.}
      volume_backup_keep_removed_days:
        type: raw
        default: ""
        description:
          - Days after which all snapshots of a deleted volume or a removed node expire.
          - If empty, as far back as O(volume_backup_keep) reaches, and at least 30.
      volume_backup_include:
        type: list
        elements: str
        default: []
        description: What is backed up although no stack writes to it, as host paths in full and volumes of no stack. V(*) matches any text.
      volume_backup_exclude:
        type: list
        elements: str
        default: []
        description:
          - What is neither backed up nor reported as left out. V(*) matches any text.
          - Volumes by their names in Docker, host paths, and anonymous volumes as C(SERVICE:PATH).
      volume_backup_max_age_hours:
        type: float
        default: 26
        description: Hours after which the last good backup is reported as too old.
      volume_backup_connect_timeout:
        type: int
        default: 60
        description: Seconds to wait for the repository or for shared storage.
      volume_backup_hook_timeout:
        type: int
        default: 3600
        description: Seconds to wait for a C(before) or C(after) command.
      volume_backup_timeout:
        type: int
        default: 72000
        description: Seconds after which systemd stops a job.
      volume_backup_nodes:
        type: list
        elements: str
        default: []
        description: All nodes by their inventory names. The first one applies the retention.
      volume_backup_stacks:
        type: dict
        default: {}
        description: The entries under C(backup) of each stack's definition, by stack.
      volume_backup_host_info:
        type: dict
        required: true
        description: The result of C(_host_info) for this host.
