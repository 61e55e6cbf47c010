---
minor_changes:
  - >-
    ``monsterstack volume keep`` moves the data in a running or ended task's container into volumes. It adds them to the
    override file, copies the data with its owners, and releases.
  - The key ``lint.errors`` of ``definition.yml`` lists rules whose warnings reject a release. ``init`` and ``add`` write it.
