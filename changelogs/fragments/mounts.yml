---
breaking_changes:
  - >-
    Every release of a project from ``init`` leaves out the mounts of sources, so later mounts and later services with
    ``.:/app`` work. To keep a mount of sources, list it in ``compose.server.yml``.
  - >-
    A mount that a ``!reset`` or ``!override`` list of ``init`` lacks now arrives, so its data is kept. If you may have left it
    out on purpose, ``volume-overridden`` rejects the release. Add the printed entry, or list the rule under ``lint.ignore``.
  - >-
    A new volume no longer starts empty while its local folder has a database or untracked files (``data-not-imported``).
    Answer the question, run the printed ``volume import``, or pass ``--skip-checks data-not-imported``.
  - >-
    A database in a writable mount is no longer sent as a read-only config, where writes fail. Its folder is data, and a single
    file is an error (``mount-data``). If the service only reads the database, add ``:ro`` before the next release.
  - >-
    ``database-wipe`` rejects a command that empties the database at each start or in a job, such as ``migrate:fresh``. Remove
    the command; for a demo, list the rule under ``lint.ignore``.
  - >-
    ``route-debugger`` rejects a debugger or a framework's debug mode on a public route, which shows code and secrets. Turn it
    off, or give the route ``allow`` or ``users``.
  - >-
    ``volume-hides`` rejects a build whose changed files a volume would hide, so no release is green with old code. Follow the
    printed remedy, or pass ``--skip-checks volume-hides``.
minor_changes:
  - A new, empty volume gets the files that git tracks in its local data folder.
  - "``init`` turns ``APP_DEBUG``, ``FLASK_DEBUG`` and Django's debug variable off in ``compose.server.yml``."
  - The rules ``volume-renewed`` and ``bind-host`` are removed. The scan of containers and ``bind-missing`` decide instead.
bugfixes:
  - "``bind-written`` names a writable mount of a file such as ``.env``, which becomes a read-only config."
  - "``volume-hides`` no longer reports files that a start script or a job renews, as ``collectstatic`` does."
