---
breaking_changes:
  - >-
    Data that a task wrote outside its volumes rejects every command that would replace or remove the task, in every
    project (``container-data``, ``container-database``), and is an error in ``doctor``. Uploads are thus no longer deleted
    with a warning. Run ``monsterstack volume keep``, or name the paths in the label ``monsterstack.swarm.disposable``.
  - >-
    A task that could not be scanned for such data, as on an unreachable node that Swarm still uses, rejects these
    commands too, so that unseen files are not deleted. Make the node reachable, or add ``--skip-checks container-data``.
minor_changes:
  - In a terminal, a release offers to keep the data outside volumes, or to mark it as disposable.
  - >-
    A rollback, a restore, a recovery, a drain, node maintenance, a node's removal and ``teardown`` first save a copy of the
    data outside volumes on its node. ``volume keep`` brings it back, and ``result.json`` lists it under ``saved_copies``.
  - The scan for such data runs until it has a result, and the manager repeats it after the build.
bugfixes:
  - Session files of PHP and Flask, and the files of ``mongosh`` and of Portainer's agent, no longer count as data.
