---
release_summary: >-
  Version 2.1 keeps a new site private until you open it, and keeps staging away from your customers. A
  migration has a way back, and a recovery brings back the release that belongs to the data. Stored data opens
  as it is. To upgrade, follow "From 2.0" in docs/upgrading.md, and run ``monsterstack apply``, which gives
  the nodes their part of these changes.
major_changes:
  - >-
    A new site is private until ``monsterstack open`` has checked it as a browser does. Until then,
    ``monsterstack link`` lets you in.
  - >-
    A recovery brings back the release that ran when the data was saved, with the same versions of its images.
  - >-
    A release can back up before its migration, with ``deploy --backup``.
    ``volume restore --before-release N`` brings that data back.
  - >-
    A rollback, a restore and a recovery keep your database's present password, and
    ``monsterstack rotate password`` changes it in the vault, the server and the services.
  - >-
    Changing a value takes one command, ``env set --deploy``, and ``deploy --no-watch`` ends as soon as the
    site is live and checked. ``status``, ``releases`` and ``logs`` respond sooner.
  - >-
    Pages that are open during a release keep their scripts and styles, if ``assets`` in ``definition.yml``
    names their folder.
  - >-
    Staging reaches no outside address, so a copy of production's data sends no mail to your customers. An
    existing instance needs the step under "Breaking changes".
