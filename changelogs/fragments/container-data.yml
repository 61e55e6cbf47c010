---
major_changes:
  - >-
    Before a command replaces or removes tasks, it looks at what they wrote outside their volumes. A database rejects
    the command if ``lint.errors`` lists ``container-database``, as in new projects. Other projects get a question in
    a terminal, and otherwise a warning. Other data gets a warning. The doctor, the nightly backup (after the next
    ``apply``) and ``result.json`` report the same. The label ``monsterstack.swarm.disposable`` names paths that may
    be lost.
  - >-
    A stack with ``lint.strict`` is rejected too while a task that would be replaced has a database outside its volumes.
