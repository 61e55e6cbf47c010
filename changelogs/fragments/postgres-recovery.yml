---
minor_changes:
  - "``postgres.yml`` restores into another stack's database (``from_database``), loads a dump from another server (``do=load``),
    and restores the files of all databases to a time (``do=restore_all``). These need a new tag of the stack ``postgres``."
  - "``postgres_env.RESTORE_FROM`` starts a new cluster from a repository that it only reads."
  - PostgreSQL's restores report their progress, and check the free space of all members first.
bugfixes:
  - A replica of PostgreSQL takes the WAL that the primary no longer has from the repository.
  - With one surviving member of PostgreSQL, ``data=lost`` also takes the newer data of the repository.
  - A recovery of PostgreSQL is no longer killed after 30 minutes, and continues after an interruption.
  - A restore of a database follows its own cluster's timeline, even if the repository has a higher one.
  - A rollback of the stack ``postgres`` keeps the current repository and the longer retention.
