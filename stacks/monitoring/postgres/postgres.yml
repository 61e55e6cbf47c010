---
# The stack postgres. tests/monitoring/postgres.yml has a case for each alert.
groups:
  - name: postgres
    rules:
      - alert: PostgresNoPrimary
        expr: max(postgres_primary) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: PostgreSQL has no primary, and takes no writes.
          command: monsterstack doctor

      - alert: PostgresUnreachable
        expr: max by (application) (postgres_proxies - postgres_proxies_working) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: PostgreSQL has a primary, but connections through a proxy of the stack {{ $labels.application }} fail.
          command: monsterstack doctor

      - alert: PostgresMemberMissing
        expr: max(postgres_members - postgres_members_in_service) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A member of PostgreSQL does not replicate, so the next failure stops all writes.
          command: monsterstack doctor

      - alert: PostgresReplicaBehind
        expr: max(postgres_replica_lag_bytes) > 256 * 2^20
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A replica of PostgreSQL is more than 256 MiB behind, so a failover would take longer.
          command: monsterstack doctor

      - alert: PostgresArchiveStalled
        expr: max(postgres_archive_waiting_seconds) > 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: WAL does not reach PostgreSQL's repository, and fills the primary's disk.
          command: monsterstack doctor

      - alert: PostgresBackupFailed
        expr: max(postgres_backup_failed) == 1 or max(postgres_backup_age_seconds) > 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL's backup fails, or is older than two days.
          command: monsterstack doctor

      - alert: PostgresDrillFailed
        expr: max(postgres_drill_failed) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL's backups could not be restored in the last drill.
          command: monsterstack doctor
