---
minor_changes:
  - >-
    ``monsterstack --help`` and ``help.yml`` group the commands by task. Each command's help has examples, and leaves out
    the options that have no effect on it. Those options are still accepted.
  - >-
    ``status``, ``doctor``, ``ps``, a release's progress and summary, and a drain call a node by its name in the
    inventory instead of its host name. That includes ``node`` and ``missing`` of ``ps --json``, and the messages in
    ``result.json``.
  - "``env set``, ``env unset`` and ``env edit`` name the variables that they change."
  - Many error messages use plainer words.
bugfixes:
  - "``init`` no longer prints two \"Failed after\" lines when its lint finds an error."
  - "``lint`` no longer asks for confirmation with ``--recreate``, ``--old-database`` or ``--new-credentials``."
