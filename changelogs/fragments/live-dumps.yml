---
bugfixes:
  - >-
    Backups - a migration during a dump of PostgreSQL froze all queries of its table until the dump ended. A dump that blocks
    a session for 2 s now ends and starts again. After three tries it runs to its end, and the doctor warns. This includes
    archives, and ``volume download`` from the stack ``postgres`` once that has a new image.
  - >-
    Releases - a job waits for a running dump of a MySQL or MariaDB in its stack or on its networks, and the next dump waits
    for the job. Run ``monsterstack apply`` first.
  - Backups - a backup that is stopped or killed ends its dump, which kept its locks in the database.
breaking_changes:
  - >-
    Backups - a repository on a server's own disk or at its own address no longer counts as protection from that server's
    loss. ``add-backups`` and ``status`` say so, and the doctor fails. It warns of a further disk of the same server. Change
    ``volume_backup_repository`` and run ``monsterstack apply``, or set ``volume_backup_declined`` to ``true``.
