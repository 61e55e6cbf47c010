---
minor_changes:
  - >-
    ``monsterstack recover`` (``recover.yml``) brings a project back on empty servers from git, the vault password and the
    nightly backups, with the bundled PostgreSQL. No stack starts before its data is back, and an interrupted run resumes.
    It also moves a cluster to another provider.
  - >-
    ``monsterstack recover --rehearsal`` recovers a copy on a spare server. That swarm only reads the repositories, runs no
    scheduled jobs, sends no alerts and orders no certificates, also after a later ``apply`` or ``deploy``. Version 1.1.0
    does not know rehearsals, so do not run it against one.
