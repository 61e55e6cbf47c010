---
minor_changes:
  - >-
    Releases - a rollback names the jobs whose work stays, with the commands that undo it. The deploy label
    ``monsterstack.swarm.read-only`` exempts a job that only validates.
  - >-
    ``run --release N`` runs a command with that release's image and settings, also those of a failed release. ``run`` accepts
    the name of a job, such as a migration.
  - >-
    ``deploy --backup``, or ``backup_before_jobs: true`` in ``definition.yml``, backs up the stack's volumes before the release's
    jobs. ``volume restore --before-release N`` restores those snapshots, which stay for at least 14 days. Run
    ``monsterstack apply`` first.
  - Releases - a release whose job fails is recorded, and has a number in ``result.json``, unless it is the stack's first.
  - Releases - code that is released again after a rollback runs its jobs again, because they may have been undone.
bugfixes:
  - Rehearsals - the smoke tests are sent to production's images too. A migration that broke only their pages passed before.
  - Registry - an image that only a job uses stays as long as its release is recorded.
