---
minor_changes:
  - The first ``site.yml`` lists its phases and prints a heading for each. With several stacks it prints each verdict once.
  - Task names, ``help.yml`` and the status page use standard terms. The status table's column ``WORK`` is now ``AVAILABILITY``.
  - The first ``site.yml`` and ``doctor.yml`` need fewer calls and less processor time on large clusters.
bugfixes:
  - The network test waits long enough for the gossip between all nodes of a large cluster.
  - With several stacks, ``site.yml`` no longer reports a stopped stack as failed.
