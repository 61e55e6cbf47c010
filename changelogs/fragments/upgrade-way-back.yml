---
bugfixes:
  - >-
    ``deploy --upgrade-database`` starts the copy with the service's command, configs, secrets and mounts before it
    switches. The clients stay stopped until the new server responds. If it does not, the old one runs again with its
    data, unless the new one has accepted a write. ``start`` takes the same way back after an interruption.
  - >-
    ``deploy --upgrade-database`` dumps with the new version's program, keeps the volume's other files, and compares no
    generated columns. An index whose function has unqualified names no longer fails the comparison.
  - >-
    PostgreSQL - a dump that is loaded into a newer major version keeps the rights on the schema ``public`` and the role
    grants of other superusers. Settings that the new version lacks are commented out.
  - >-
    PostgreSQL - a backup left out a user's files in the data directory if their names were like ``backup_1.sql`` or
    ``pg_dumps``.
  - >-
    The stack ``postgres`` opens its databases again by itself after an interrupted major upgrade. The running members
    need this version's image for that, so release a new tag of the stack before the upgrade.
