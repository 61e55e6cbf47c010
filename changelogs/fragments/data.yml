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
  - >-
    Releases - "Import that data?" comes before the build, and "no" starts with an empty volume instead of failing.
    The answer holds until a release succeeds. ``--skip-checks data-not-imported`` no longer repeats the advice.
  - Releases - the progress of a build names the step that still runs, and says "pushing" only during a push.
  - >-
    Command - ``ps`` no longer reports a lost quorum for a manager that is only slow. With ``--json``, ``quorum`` is then ``null``.
