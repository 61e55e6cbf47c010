---
minor_changes:
  - >-
    ``site.yml`` keeps automatic updates from upgrading or restarting Docker, and from rebooting a node.
    ``docker_engine_security_updates`` turns on nightly security updates.
  - "``maintenance.yml -e do=patch`` upgrades and reboots the nodes that need it. Status and doctor show pending updates and reboots."
  - The doctor says what stops if a node dies, with the remedy.
  - Nodes pull the images of the current and the previous release in advance, so tasks can move while the cluster's registry is down.
  - With ``WATCHDOG`` in ``monitoring_env``, the failure of Prometheus's own node raises an alert.
  - A plain stack's ``derived_secrets`` can use ``stack_env``.
bugfixes:
  - A job before a release ran several times if the leading manager had been the leader before.
  - The alert ``NodeDown`` could end and fire again during a slow leader election.
  - "``start.yml`` reported the failures of tasks from before the stop."
