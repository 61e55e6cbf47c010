---
breaking_changes:
  - >-
    The scheduled backup takes every host folder that a service writes to, and ``volume restore`` brings it back with its
    stack, so a green backup no longer lacks uploads. Add a large folder that you do not need to ``volume_backup_exclude``.
  - >-
    A service with the official ``mongo`` image is dumped, drilled and restored like PostgreSQL and MySQL, because a copy of
    its files may not open. If the backup cannot log in, set ``MONGO_INITDB_ROOT_USERNAME`` and ``MONGO_INITDB_ROOT_PASSWORD``.
  - >-
    ``volume backup`` and its drill cover the stack ``postgres``, and fail if that has no repository, so that a green run
    has all data. Set ``postgres_env.REPOSITORY``.
  - >-
    ``move-database`` is rejected if it would take a database out of the backups. Set ``postgres_env.REPOSITORY`` first.
  - >-
    An archive has a tested dump in place of a running database's files, which may not open, and a consistent copy of each
    SQLite database. Earlier archives still open. Install version 2 on every controller that restores a new one.
minor_changes:
  - A running database that gets no dump is reported as unproven by the backup, the drill, ``volume backup list`` and ``doctor``.
  - A node that lacks a database's image pulls it to load a dump.
bugfixes:
  - A SQLite file that is included or mounted without its folder is backed up with the rows in its WAL.
  - The drill no longer calls the file of a newer SQLite damaged.
  - A backup saves a stack's databases before its files, so that restored rows do not name missing uploads.
  - A backup leaves out a repository inside an included folder, and a restore never overwrites the repository.
