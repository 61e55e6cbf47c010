---
minor_changes:
  - The code of ``swarm-backup`` is now in ``/usr/local/lib/swarm-backup``. The next ``site.yml`` installs it, and the command stays the same.
