---
minor_changes:
  - The key ``schedule`` of ``definition.yml`` runs a service by a cron expression or a calendar event. The playbook ``jobs.yml``
    lists the jobs, shows their logs and runs one now. Status, doctor and two alerts report failed and missed runs.
  - A service with swarm-cronjob's labels is scheduled from its next release on, unless that program runs in the cluster.
bugfixes:
  - A release of other services no longer stops a task that swarm-cronjob has started, and that task is no longer reported as drift.
