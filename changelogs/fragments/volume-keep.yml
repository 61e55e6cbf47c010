---
breaking_changes:
  - >-
    ``volume keep --task ID`` decides only conflicts, so the files of the other tasks and those in the volume are no longer lost from the site.
    To leave a path out, add it to the label ``monsterstack.swarm.disposable``.
  - >-
    The scheduled backup saves the files that tasks wrote outside their volumes, and fails if it cannot scan or copy them. They now survive a lost server.
    Run ``monsterstack apply``, and add ``STACK.container-data`` to ``volume_backup_exclude`` if you do not want them.
minor_changes:
  - >-
    ``volume keep`` merges the files of running and ended tasks and of saved copies, from all nodes and for all services in one run.
    It asks only about conflicts, never mixes the files of a database, and sets the other versions aside.
  - "``volume keep`` edits a plain stack file too, and gives the volume to every service that shared the folder under Compose."
  - "``volume restore container-data`` brings the backup of files outside volumes back as saved copies, which ``volume keep`` merges."
bugfixes:
  - >-
    A service that does not run as root can write to a new volume whose folder its image lacks, such as in staging or after a recovery.
    A release creates such a volume with the mode 0777.
  - The ``volume keep`` command that ``mount-dropped`` prints adds the volume even if no task has data yet.
  - "``--force`` no longer starts a service that an unfinished ``volume keep`` has stopped."
