---
breaking_changes:
  - >-
    A plain stack file gets a named volume at each ``VOLUME`` of an image, for a service with one replica, so its
    data survives a new task. The manager pulls the image to read it. A running service gets the volume with its next
    change. If that release is rejected for the task's files, run the ``monsterstack volume keep`` that it prints.
  - >-
    Several replicas that write to a local volume, and services that write to a host folder, are pinned to one node,
    so that none starts with a part of its data. A folder on a network mount is not pinned. To let a service move,
    set ``cache: true`` for the volume or the path under ``volumes`` in definition.yml.
  - >-
    Ignoring ``volume-moves`` or ``bind-moves`` no longer removes pins, which also freed databases. Both rules are
    notices now. Replace the entry in ``lint.ignore`` with ``cache: true`` for each volume that may be left behind.
    The module ``stack_release`` has lost its option ``ignore``; delete it.
  - >-
    ``database-replicas``, ``database-volume``, ``volume-external``, ``volume-unknown`` and ``start-first`` under
    ``volume-writers`` are errors for what a release would newly do, because each loses or splits data. Follow the
    remedy in the message, or name the rule under ``lint.ignore``.
  - >-
    The new rule ``data-abandoned`` rejects a release in which a renamed service or volume would start empty, or
    replicas would leave a part of their data on another node. Add the ``name`` that the message prints, or pass
    ``--skip-checks data-abandoned``.
  - >-
    The new rule ``database-version`` rejects PostgreSQL, MySQL, MariaDB and MongoDB on the data of another major
    version, which they cannot open or convert for good. Keep the old tag, or follow "A database's major upgrade" in
    docs/common-applications.md.
  - >-
    With ``auto_pull: true``, a service with data keeps its image, so that no deploy upgrades a database by accident.
    Run ``monsterstack deploy --pull`` to update it.
minor_changes:
  - A release removes a renamed service before its successor opens the same volume, without ``docker service scale``.
  - The plan names each volume that a release leaves unused.
bugfixes:
  - A Redis whose data a release keeps in a volume no longer gets the notice that it has none.
