---
minor_changes:
  - >-
    ``monsterstack rotate password`` gives a stack's own PostgreSQL, MariaDB or MySQL a new password in the vault, in the
    server and in the services. ``deploy --change-password`` does that for a password that you have chosen.
  - A rollback, ``volume restore``, ``node replace`` and ``recover`` keep a database's present password.
  - A release of only values restarts a changed database before its clients.
breaking_changes:
  - >-
    A release that gives a database's variable a password which its server rejects now fails (``database-password``). If a
    job of yours changes that password, delete the job and release with ``--change-password``.
bugfixes:
  - A changed database password no longer gets advice from ``env set`` that locks the application out.
