---
minor_changes:
  - PostgreSQL's drill loads each database as a restore does, and runs on a replica if there is one.
  - Every release of a stack with a database sets a restore point, also without a job.
bugfixes:
  - Dropping a database that a deployed stack uses, or removing ``postgres`` under its users, needs ``force``.
  - A database restores if its functions use unqualified names, its checks depend on the time or on other tables, or an
    administrator has objects in it. Those keep their owner.
  - A PostgreSQL backup with a page checksum error is reported as failed, and expires no older backup.
  - A PostgreSQL replica catches up after two failovers in quick succession.
  - A former PostgreSQL primary whose rewind was interrupted gets a new copy by itself.
  - The relay and the database proxy of a returning node take connections only once they can pass them on.
