---
release_summary: >-
  Version 2 rejects a command that would lose data or leak a secret, where 1.2 warned. One command replaces a dead
  server with its data, a release is live sooner, and backups also serve for single files, staging and rehearsals.
  Stored data opens as it is. Follow docs/upgrading.md.
minor_changes:
  - The command ``monsterstack apply --dry-run`` names every rejection at once, up to the first invalid file.
  - PostgreSQL - ``postgres_env.POSTGRES_VERSION`` selects the major version of the bundled stack.
