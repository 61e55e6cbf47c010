---
bugfixes:
  - >-
    backup.yml - waits until the swarm lists the copied manager as ready again. If it stays down, its engine is started once more,
    and the run warns if that has not helped.
