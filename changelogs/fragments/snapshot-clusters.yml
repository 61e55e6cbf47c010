---
major_changes:
  - >-
    After the next ``apply``, each snapshot names its cluster, and only that cluster writes to its repository. Another
    swarm can restore from it, but its backups fail, and ``apply`` warns. **If your recovery steps use ``apply``, add
    ``--data lost``,** and leave it out of rehearsals. Existing clusters keep their repository and their snapshots.
minor_changes:
  - >-
    ``volume restore`` takes ``--from-cluster``, and ``volume backup list`` shows each snapshot's cluster. If several
    clusters or copies of a volume qualify, the restore lists them and changes nothing.
  - >-
    ``volume_backup_read_only`` lets a cluster restore from a repository without timers or any write to it.
  - >-
    ``--snapshot`` and ``--to-time`` take the same forms of time, including all that the lists print.
bugfixes:
  - >-
    ``volume restore`` could take a rehearsal server's snapshot, skip the last backup of the server that it replaces,
    or restore the empty volume after a second wipe or a replaced node.
  - >-
    The retention could remove the last snapshot of a lost server or node before its data had been restored, and the
    snapshots of another cluster in the same repository.
  - >-
    ``status`` counted another cluster's snapshots as backups.
