---
# The restic repository, one for each cluster: s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH, or a path that is the
# same storage on every node. Empty: the role removes its timers and files, and leaves the repository alone.
volume_backup_repository: ""
# The repository's password. Keep a copy outside the cluster: no snapshot opens without it.
volume_backup_password: ""
# Environment variables for restic, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
volume_backup_environment: {}
# For S3 with a private CA: its certificate, as PEM.
volume_backup_ca: ""
# For SFTP: a private key without a passphrase, and the server's lines of known_hosts. Empty: root's own.
volume_backup_ssh_key: ""
volume_backup_known_hosts: ""
# The doctor fails for data that has no backup outside its server, unless this is true.
volume_backup_declined: false
# For a rehearsal: the cluster restores from the repository, has no timers, and writes nothing there.
volume_backup_read_only: false

# When to back up, to run a drill, and to apply the retention: systemd calendar events, in the node's time zone.
# Empty: only by hand. With `hourly`, a node whose backups take more than a twentieth of the time skips hours.
volume_backup_schedule: hourly
volume_backup_drill_schedule: "Sun 05:00"
volume_backup_prune_schedule: "12:30"
# How many snapshots of each volume stay: last, hourly, daily, weekly, monthly, yearly.
volume_backup_keep: {last: 3, hourly: 24, daily: 7, weekly: 4, monthly: 6}
# Days after which all snapshots of a deleted volume or a removed node expire. Empty: as far back as
# volume_backup_keep reaches, and at least 30.
volume_backup_keep_removed_days: ""
# What is backed up although no stack writes to it: host paths in full, and volumes of no stack; * matches any text.
volume_backup_include: []
# What is neither backed up nor reported as left out: volumes by their names in Docker, host paths, and anonymous
# volumes as SERVICE:PATH; * matches any text.
volume_backup_exclude: []
# Hours after which status.yml, doctor.yml and the alert report the last good backup as too old. For hourly
# backups, the doctor, the alert and the notifications report the third missed one.
volume_backup_max_age_hours: 26

# Seconds to wait for the repository or for shared storage, for a `before` or `after` command, and for a whole job.
volume_backup_connect_timeout: 60
volume_backup_hook_timeout: 3600
volume_backup_timeout: 72000

# All nodes by their inventory names. The first one applies the retention.
volume_backup_nodes: []
# The entries under `backup` of each stack's definition.yml, by stack.
volume_backup_stacks: {}
# What `monsterstack.swarm._host_info` returned for this host.
# volume_backup_host_info: {}
