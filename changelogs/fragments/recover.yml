---
breaking_changes:
  - Edge - a request that matches no route gets the maintenance page with status 503 instead of 404, so clients and
    search engines try again while the edge starts and during a recovery. Change checks that expect 404.
  - The command ``recover`` rejects ``--snapshot``, ``--from-cluster`` and ``--existing replace`` for stacks that it
    has already released with other data, instead of ignoring them. Use ``monsterstack volume restore``.
minor_changes:
  - The command ``recover`` restores a stack's volumes as a part of its release, with at most three further runs for a
    cluster's owner without ``--stack``. The edge starts first, and production before staging.
  - The command ``recover`` restores the files that tasks wrote outside volumes, as saved copies for ``volume keep``.
bugfixes:
  - The command ``recover`` took a server whose engine was stopped or locked for an empty one, and turned its backups
    off. It now rejects such a server, and a further run turns the timers of an affected one on again.
  - The command ``recover`` called an empty PostgreSQL restored after one restart. A further run now deletes the empty
    cluster that the recovery has created, so a corrected repository needs no reinstallation.
  - The command ``recover`` rolled back a live volume of one stack when it recovered another stack that mounts it.
  - The command ``recover`` ignored ``--snapshot`` after a failed release. It now restores that stack again.
  - A rehearsal no longer takes production's virtual IP.
