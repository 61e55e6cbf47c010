---
minor_changes:
  - >-
    Backups - ``volume backup list`` shows the release that ran at each backup, and ``volume restore`` says if
    a snapshot is older than a release's jobs.
  - >-
    Backups - ``volume files``, ``volume download`` and ``volume restore-file`` reach the files beside a
    database's data directory, and ``volume load`` copies them to staging. A download with ``--service`` goes
    into a folder of that name.
  - >-
    Backups - a long backup, drill or restore prints its volume, step and size. ``journalctl -t swarm-backup``
    has them too.
  - >-
    Backups - the doctor lists saved copies with their size. Of the copies that have only temporary databases,
    each replica keeps the newest two.
  - >-
    Backups - the doctor warns of a repository on a further disk of the same server.
bugfixes:
  - >-
    Backups - ``volume download`` and ``volume restore-file`` gave a SQLite database without the commits in
    its WAL, and without rolling back its journal. The snapshots are complete, so get such a download again.
  - >-
    Backups - a database's WAL or journal is no longer downloaded or restored alone. ``volume restore-file``
    sets those of a deleted SQLite database aside, and a DuckDB file is downloaded with its WAL.
  - >-
    Backups - a dump of PostgreSQL 18 did not restore if its volume still had an older version's folder.
    Existing snapshots now restore. Files in the dump's way move to ``.replaced.*`` in the volume.
  - >-
    Backups - a migration during a dump of PostgreSQL froze all queries of its table. A dump that blocks a
    session for 2 s now starts again. After three tries it runs to its end, and the doctor warns. The stack
    ``postgres`` needs a new tag for this.
  - >-
    Backups - a release's job and a dump of MySQL or MariaDB wait for each other.
  - >-
    Backups - a stopped or killed backup left its dump running, with its locks in the database.
  - >-
    Backups - two simultaneous runs of ``volume restore-file`` could give one file the other's content, and
    two of ``volume download`` could give half a file. A file that the application writes during the restore
    is now kept too.
  - >-
    Backups - files in PostgreSQL's data directory were left out if their names were like ``backup_1.sql`` or
    ``pg_dumps``.
  - >-
    Backups - restores and drills work with restic 0.19.0. With restic 0.17 or newer, ``add-backups`` no
    longer waits a minute after a wrong login or for a missing bucket.
  - >-
    Backups - cluster archives keep the extended attributes and POSIX ACLs of the files in volumes. Earlier
    archives lack them.
  - >-
    Backups - a dry run of ``backup.yml`` reported no change.
  - >-
    Data outside volumes - a release deleted databases and uploads below ``node_modules``, ``.next`` or a
    cache without a finding, and no backup had them. The same held for uploads whose names looked like logs or
    caches.
  - >-
    Data outside volumes - a rejection proposes a pattern of the files that it found, and never ``/`` or the
    code's folder.
  - >-
    Data outside volumes - what a console or a package manager leaves in a task gets a saved copy, and rejects
    no release, unless it is an open database. Neither does a file that another task has with equal content.
  - >-
    Volumes - ``volume keep`` no longer copies files to a node after it has found too little space there.
  - >-
    Volumes - ``volume import`` did not print its plan, which names the node, the stopped services and the
    volume that keeps the replaced data.
  - >-
    Archives - ``backup`` and ``restore`` printed ``$REDACTED$`` in place of the path of the key that opens an
    archive. ``apply`` likewise hid the addresses of other registries.
  - >-
    Archives - ``restore`` on a controller without credentials failed with "has .gitignore already". Existing
    archives are complete, and now open.
  - >-
    Volumes - ``data-abandoned`` rejected a new service because another one, which stays, got a different
    volume in the same release.
