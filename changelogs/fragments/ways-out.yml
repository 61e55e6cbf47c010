---
minor_changes:
  - >-
    Backups - ``volume files``, ``volume download`` and ``volume restore-file`` reach the files beside a database's data
    directory, and ``volume load`` copies them to staging. A download with ``--service`` goes into a folder of that name.
bugfixes:
  - >-
    Backups - a dump of PostgreSQL 18 did not restore if its volume still had an older version's folder. A dump now always
    loads into empty folders. Files that are in its way move to ``.replaced.*`` in the volume. Run ``monsterstack apply`` to
    give the nodes this fix. Existing snapshots then restore, and that folder is no longer reported as a running database.
  - >-
    Backups - two runs of ``volume restore-file`` in one folder could give one file the other's content, and two runs of
    ``volume download`` could give half a file. They now take turns. A file that the application writes during the restore
    is kept too.
  - >-
    Backups - a database's WAL or journal is no longer downloaded or restored alone. A DuckDB file is downloaded with its WAL,
    and the restore of a host's encrypted SQLite file sets the present WAL aside.
  - Backups - restores and drills work with restic 0.19.0. If a dump's server does not start, the message begins with the cause.
