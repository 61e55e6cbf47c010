---
minor_changes:
  - New alerts report the registry's certificate, CAs, pending reboots, security updates and unsupported images.
    ``site.yml`` installs ``swarm-metrics.timer`` on every node for them.
  - Long-lived certificates are reported 60 days ahead, and ``registry_certificate_renew_days`` defaults to 60.
  - The pipelines of ``init`` have a scheduled run of the doctor, which also removes the previews of closed requests.
  - The lint counts all stacks in a shared network and in the address pool, and the doctor warns when one is 80% full.
  - A new project's ``swarm_address_pool`` spans 10.201.0.0 to 10.204.255.255, and new networks ``edge``,
    ``monitoring`` and ``postgres`` have 4,093 addresses.
  - Docker 29.1.0 to 29.4.3 and 29.9 get a warning for known bugs. Docker 29.10 may use the feature ``swarm-nftables``.
bugfixes:
  - The watchdog's Prometheus no longer exceeds its memory limit in a compaction.
  - An upgrade to or from Docker 29.0 or 29.1 no longer stops scheduled jobs or counts as a change by hand.
