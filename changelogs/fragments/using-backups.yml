---
major_changes:
  - Backups - ``volume files``, ``volume download`` and ``volume restore-file`` list, download and restore parts of a
    backup, by the application's paths.
  - Staging - ``volume load`` gives an instance production's data, and keeps its passwords. ``deploy --rehearse`` times a
    migration on that data, and tests whether a rollback would work.
  - Databases - ``deploy --upgrade-database`` copies a stack's PostgreSQL, or the bundled one, into a new major version.
    A rollback keeps a database's newer major version.
breaking_changes:
  - Backups - they run hourly by default, so a dead server costs at most an hour of writes, and the last 24 are kept. Their
    ``before`` commands run as often. For nightly backups, set ``volume_backup_schedule`` to ``"02:30"``.
  - Doctor - it fails for data without a backup, so that a pipeline notices it. Run ``add-backups``, or set
    ``volume_backup_declined`` to ``true``.
  - Notifications - after ``apply``, the receivers also hear of failed backups and of routes and services that stay down,
    without the monitoring stack. Let a webhook accept documents with the key ``problem`` in place of ``release``. An entry
    ``heartbeat`` covers a dead server.
bugfixes:
  - Backups - a restore to a time during a backup no longer combines its dump with the files of the backup before.
  - Releases - a release is rejected if the scan for files outside volumes fails after the build.
