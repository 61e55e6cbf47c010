---
minor_changes:
  - >-
    Databases - ``rotate password`` works for a stack's own PostgreSQL, MariaDB or MySQL.
    ``deploy --change-password`` does the same with a password that you have chosen.
  - >-
    Databases - ``move-database`` creates the stack ``postgres`` with PostgreSQL 18, and writes that into the
    inventory as ``postgres_default_version``. A project that names no version keeps 17.
  - >-
    Databases - a release of only values restarts a changed database before its clients.
bugfixes:
  - >-
    Databases - ``deploy --upgrade-database`` tries the copy with the service's own command and mounts before
    it switches. If the new server does not respond, the old one runs again with its data, unless the new one
    has accepted a write. After an interruption, ``start`` does the same.
  - >-
    Databases - a major upgrade keeps the volume's other files, the rights on the schema ``public``, and the
    role grants of other superusers. It comments out settings that the new version lacks, and no longer fails
    on generated columns.
  - >-
    Databases - ``deploy --upgrade-database`` failed on servers with Python 3.9, such as Rocky Linux 9. An
    upgrade to PostgreSQL 18 was also rejected with ``data-left-behind`` unless the manager had the new image
    already.
  - >-
    Databases - the stack ``postgres`` opens its databases again after an interrupted major upgrade. Its
    members need this version's image for that, so release a new tag before the upgrade.
  - >-
    Databases - after a major upgrade of the stack ``postgres``, ``recover --data lost`` took the older
    version's image from an earlier rehearsal.
  - >-
    Databases - ``init`` and ``database-mount`` know the data folder of PostgreSQL 18 in pgvector, PostGIS,
    TimescaleDB and images that build on them.
