---
minor_changes:
  - >-
    ``move_database.yml`` starts the proxy and stops the workers while the site runs, and reopens the site as soon as the
    new tasks respond. The release's ``result.json`` has the copy's duration under ``database_copies``.
  - >-
    A failed move returns to the old database only if PostgreSQL shows that the copy is unchanged. After a write by a
    client, a worker or a job, the stack stays on the new database, and the same command completes the move.
bugfixes:
  - >-
    ``start.yml`` turns off the maintenance page of an interrupted move, and ``site.yml`` fails instead of skipping
    such a stack.
