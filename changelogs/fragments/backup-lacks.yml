---
bugfixes:
  - backup.yml - a forced backup that lacks a volume removes no older archive. It could remove the last one that had this volume.
