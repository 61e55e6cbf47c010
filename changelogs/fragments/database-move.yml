---
minor_changes:
  - "``-e force=true`` no longer returns a stack to the volume that ``move_database.yml`` left behind.
    Name the service instead: ``-e old_database=db``."
bugfixes:
  - A release cannot return to a moved database's outdated volume with renamed clients, or after a teardown.
  - "``move_database.yml`` rejects a newer PostgreSQL or a missing extension before it changes anything, and its dry
    run checks the files that it would write."
  - "``move_database.yml`` rejects a variable that has other secrets beside the database's address. It used to copy them
    into ``compose.postgres.yml``: look for secrets in an existing file, and replace any that you have committed."
  - "``move_database.yml`` works if the old service has ``PGHOST`` from a shared env file."
  - The next release turns off the maintenance page that an interrupted move of a database has left.
  - Databases with ``postgis_tiger_geocoder`` can be created, moved and restored. An existing stack ``postgres`` needs a
    new tag for that; ``site.yml`` restarts no member.
  - "``site.yml`` gives new nodes the backup commands of second projects."
