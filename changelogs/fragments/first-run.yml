---
minor_changes:
  - A first ``site.yml`` writes each node's files in fewer calls, and reloads systemd less often.
