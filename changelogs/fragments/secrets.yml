---
breaking_changes:
  - >-
    Without the edge, the stacks ``monitoring``, ``map`` and ``portainer`` publish no port, so no login crosses
    the network as plain HTTP. Add ``edge`` to ``stacks``, or run the ``monsterstack forward`` that ``apply`` prints.
  - >-
    The rule ``secret-known`` includes ``secret-empty``, and no longer searches the code for keys, where it
    missed most; ``init`` says so. Delete ``secret-empty`` from ``lint.ignore``.
minor_changes:
  - >-
    A service whose code opens an env file or a secret's file that stays out of its image gets production's
    copy as a Swarm secret at the same path. A file among a web server's pages is never supplied.
  - Ignored env files stay out of builds in subfolders too, and with names such as ``live.env``.
  - >-
    ``init`` keeps the encryption keys and administrators' passwords of a project that has a database in a
    local folder, because imported data depends on them.
bugfixes:
  - The output of completed and scheduled jobs, of health checks and of failed hooks is masked like a task's log.
  - A range under ``allow`` also leaves out a node's gateway from an address pool other than Docker's default.
