---
breaking_changes:
  - The checks ``older-checkout`` and ``stale-clone`` reject a run if git cannot read the project's repository, and ``older-checkout`` no
    longer takes a weaker value in a shallow clone for a deliberate change. An old checkout can thus no longer shorten the backups' retention.
    Follow git's message, or run ``git fetch --unshallow``.
bugfixes:
  - The doctor's estimate of a node's failure includes the quorum of PostgreSQL's etcd, and no longer advises a second node for a service
    with local data.
  - Status and the doctor count a global service's task that cannot start, list a route whose service has no task, and say when the node of
    a missing PostgreSQL member is down or has left. Status names a full disk.
  - A release no longer waits for an unchanged service whose node dies meanwhile. The run fails, and the release stays.
  - A run works through another manager if the first one's disk is full.
  - The command ``init`` lists the Compose files in ``.dockerignore``, so that their edits need neither a build nor the registry.
  - The command ``env set`` and the rule ``task-rejected`` reject a variable of 128 KiB or more, and ``env`` names a file that is too large.
  - The check ``older-checkout`` follows symbolic links in the inventory, and works in a git hook.
