---
bugfixes:
  - A dry run of ``backup.yml`` reported no change.
