---
bugfixes:
  - backup.yml - a backup that lacks a volume, or a silent host's part of one, removes no older archive. It could remove the last one with those data.
