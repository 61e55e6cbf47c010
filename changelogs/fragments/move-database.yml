---
major_changes:
  - "PostgreSQL - ``monsterstack move-database db`` moves a Compose file's PostgreSQL into the bundled one, which fails over on three servers.
    It stops the writers, copies and compares the data, and keeps the old volume. After a failure, the application runs on the old database."
bugfixes:
  - Command - installed with pipx on Python 3.11, it no longer prints Ansible's warnings about DSA.
