---
bugfixes:
  - With restic 0.17 or newer, ``add-backups`` waited a minute for a wrong login or a bucket that did not exist yet.
