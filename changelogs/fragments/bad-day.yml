---
minor_changes:
  - >-
    A node that joins a running edge refuses clients on the ports 80 and 443 until its proxy serves
    what the other proxies serve. Clients used to get 503 from it.
  - >-
    ``node replace`` and ``node remove --dead`` start a stopped service as soon as its own image and
    data are back, and push the other images afterwards.
bugfixes:
  - >-
    Commands that start further runs, such as ``recover`` and ``node replace``, accept ``-K``,
    ``-k``, ``-J`` and passwords from pipes. They ask once.
  - >-
    ``node replace`` takes the cluster's lock before it changes anything.
  - >-
    ``node replace`` joins the node and fills its registry although the backups' repository is down.
    The services of the lost data stay stopped until the command runs again.
  - >-
    A new manager gets the timer for notifications and scheduled jobs before it joins. If it became
    the leader of a half-finished run, nothing watched the cluster.
  - >-
    After waiting for a lock or recovering one, ``apply`` ran a role on the first manager once more
    for each stack.
  - >-
    The controller of a killed run recovers its lock at once, also after the lock has expired.
  - >-
    An interrupted ``apply`` prints one message for all its open releases, and ``node replace`` no
    longer says that ``apply`` removes the earlier node.
