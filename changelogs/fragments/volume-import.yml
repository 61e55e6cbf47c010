---
minor_changes:
  - >-
    ``monsterstack volume import`` (``volume_import.yml``) copies a folder, a tar file or a Compose volume into a stack's
    volume, before or after its first release.
  - A release rejects a volume that is new to the stack while a container of Docker Compose writes to it (``volume-in-use``).
bugfixes:
  - The lint no longer advises a route for a port that ``edge_only`` removes.
