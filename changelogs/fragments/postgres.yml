---
minor_changes:
  - The stack ``postgres`` runs PostgreSQL with failover and point-in-time recovery.
  - The key ``databases`` of ``definition.yml`` gives a stack its own databases there.
  - The playbook ``postgres.yml`` lists, backs up, restores and drops them.
