---
bugfixes:
  - >-
    Backups - ``volume download`` and ``volume restore-file`` gave a SQLite database without the commits in its WAL, and
    without rolling back its journal. The snapshots are complete. Delete such a download, and get it again.
  - >-
    Backups - ``volume restore-file`` sets the ``-wal``, ``-shm`` and ``-journal`` files of a deleted SQLite database aside,
    and restores none of them beside an existing one.
  - >-
    Output - Ansible no longer prints "errantly sent data directly to stderr" when it reads the registry's certificate.
    The package, ``bin/demo`` and new pipelines hide ansible-core's warning about DSA, so you can unset ``PYTHONWARNINGS``.
