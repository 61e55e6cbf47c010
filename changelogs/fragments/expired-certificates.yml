---
bugfixes:
  - "``backup.yml`` unlocks and locks the managers correctly when ``swarm_autolock`` is an extra variable."
  - >-
    ``restore.yml`` restores an archive whose manager's certificate has expired. It failed with
    "This node is not a swarm manager" once the archive was 18 to 90 days old.
minor_changes:
  - >-
    ``site.yml`` brings back nodes and whole clusters that were off until their certificates expired,
    also with autolock. The nodes keep their IDs, labels and data.
