---
# The nodes' resources. tests/monitoring/alerts.yml has a case for each alert.
groups:
  - name: nodes
    rules:
      - record: node:disk_free:ratio
        expr: >-
          min by (node, mountpoint) (node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs"} / node_filesystem_size_bytes
          and node_filesystem_readonly == 0)

      - alert: DiskFull
        expr: node:disk_free:ratio < 0.1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.node }} has {{ $value | humanizePercentage }} free."
          command: docker system df

      - alert: DiskFillingUp
        expr: node:disk_free:ratio < 0.4 and predict_linear(node:disk_free:ratio[6h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: At this rate {{ $labels.mountpoint }} on {{ $labels.node }} is full within a day.
          command: docker system df

      - alert: InodesLow
        expr: >-
          min by (node, mountpoint) (node_filesystem_files_free{fstype!~"tmpfs|ramfs"} / node_filesystem_files
          and node_filesystem_readonly == 0) < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.node }} has {{ $value | humanizePercentage }} of its inodes left."
          command: df -i

      - alert: MemoryLow
        expr: min by (node) (node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes) < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has {{ $value | humanizePercentage }} of its memory available."
          command: monsterstack stats

      - alert: CpuBusy
        expr: avg by (node) (rate(node_cpu_seconds_total{mode="idle"}[5m])) < 0.1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The processors of {{ $labels.node }} have been more than 90% busy for half an hour.
          command: monsterstack stats

      # A scrape may take 10 seconds, which would count as skew.
      - alert: ClockSkew
        expr: max by (node) (abs(node_time_seconds - timestamp(node_time_seconds))) > 15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.node }} differs from Prometheus's by {{ $value | humanizeDuration }}.
          command: timedatectl status

      # A node without a good backup counts from the time at which backups were set up.
      - alert: BackupTooOld
        expr: >-
          max by (node) (time() - (swarm_backup_last_success_timestamp_seconds > 0 or swarm_backup_configured_timestamp_seconds))
          > max by (node) (swarm_backup_max_age_seconds)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has had no good backup for {{ $value | humanizeDuration }}."
          command: monsterstack doctor

      - alert: BackupJobFailed
        expr: max by (node, task) (swarm_backup_failed) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The last {{ $labels.task }} on {{ $labels.node }} failed.
          command: monsterstack doctor
