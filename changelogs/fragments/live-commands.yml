---
minor_changes:
  - The command ``monsterstack`` has ``shell``, ``exec``, ``logs -f``, ``run``, ``forward``, ``ps`` and ``top``. They use the
    inventory's SSH settings and install nothing on the nodes.
  - A new project's README offers the command ``monsterstack``, and so does ``init.yml``.
