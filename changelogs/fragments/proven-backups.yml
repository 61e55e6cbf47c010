---
minor_changes:
  - >-
    ``volume_backup_drill_schedule`` is ``Sun 05:00`` by default, and ``site.yml`` says so when it starts that timer. A drill downloads the
    newest snapshots; ``""`` turns it off. It leaves disk space, memory and processors to the applications.
  - >-
    A backup loads a database's dump after each change of its schema or server version, and once after this upgrade. The node needs disk space
    and memory for a second server. If the load fails, the backup fails and saves the database's files too.
  - >-
    SQLite databases in volumes and included host paths are backed up consistently, and the drill checks their integrity. The node needs disk
    space for a copy of each database that has changed.
bugfixes:
  - >-
    PostgreSQL dumps load although an index or a generated column calls a function with unqualified names, or rows no longer pass a ``CHECK``.
    That includes existing snapshots, and ``postgres.yml -e do=load`` once the stack ``postgres`` has a new tag.
  - >-
    A MySQL snapshot that is restored into another version has working accounts. For MySQL 9, accounts with ``mysql_native_password`` get a new
    hash if the service knows their password.
  - If the first dump of a new volume fails, its files are saved. For MySQL without root's password, the error names the remedies.
