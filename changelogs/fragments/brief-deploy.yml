---
minor_changes:
  - >-
    An ordinary ``deploy`` or ``rollback`` prints about ten lines: what changes, when the site is live, warnings and the
    result. ``-v`` and a dry run print the rest, and ``result.json`` has it under ``details``. A script that read Ansible's
    recap should read ``changed`` in ``result.json``.
  - >-
    ``releases`` shows each release's commit and its subject, whether the checkout had uncommitted edits, and the names of
    the changed variables and secrets. It marks rollbacks.
bugfixes:
  - A failed release prints a crashed task's log once, and lists the services that were rolled back once.
  - >-
    ``status`` no longer calls a cluster unhealthy for a volume whose first backup is not due yet.
  - Alerts name ``monsterstack`` commands, which work in a project.
  - >-
    ``pipx install`` gives ``ansible-playbook``, ``ansible-vault``, ``ansible-galaxy`` and ``ansible-doc`` without
    ``--include-deps``, which also linked the programs of other dependencies.
  - >-
    ``recover`` says what other clones and projects must change. The errors about a job behind a profile and about a mount
    of the whole project name their remedies.
