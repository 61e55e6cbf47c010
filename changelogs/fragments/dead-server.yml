---
breaking_changes:
  - Nodes - ``node replace`` and ``node remove --dead`` restore a dead server's volumes from the backup before their
    services start, also with ``--data lost``. That option now only lets data without a backup start empty. Drop it, and
    the ``volume restore`` after it, from your scripts.
bugfixes:
  - Nodes - after the loss of the registry's server, services could not start on other nodes. The new registry now gets
    the images of the running and the previous releases from the nodes, and the others are built again.
