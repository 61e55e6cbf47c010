---
groups:
  - name: jobs
    rules:
      # Every manager reports all jobs, and the newest report counts.
      - alert: ScheduledJobFailed
        expr: max by (name) (swarm_job_failed and on (node) topk(1, swarm_jobs_checked_timestamp_seconds)) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The last run of {{ $labels.name }} failed, timed out or was missed.
          command: monsterstack jobs logs {{ $labels.name }}

      - alert: ScheduledJobOverdue
        expr: >-
          time() - max by (name) (swarm_job_next_run_timestamp_seconds > 0
          and on (node) topk(1, swarm_jobs_checked_timestamp_seconds)) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A run of {{ $labels.name }} is due and has not started.
          command: monsterstack doctor
