---
major_changes:
  - "Backups - ``monsterstack add-backups`` sets up nightly backups, stores what a recovery needs in the vault, and tests the first backup."
  - Backups - scheduled backups dump stock PostgreSQL, MariaDB and MySQL services instead of copying their files. ``monsterstack volume restore``
    and the drill load those dumps. A volume with a ``before`` command is copied as before.
minor_changes:
  - Doctor - it warns about data in a cluster without scheduled backups.
  - "Backups - ``volume_backup_ca`` takes the private CA of an S3 server."
bugfixes:
  - Restore - on a rebuilt cluster, ``monsterstack volume restore`` no longer prefers a snapshot of the new, empty volume to
    the lost cluster's last one.
