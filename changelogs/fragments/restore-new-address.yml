---
bugfixes:
  - >-
    ``restore.yml`` says when the restored manager has a new address. Swarm keeps the old one, so other nodes could
    join but not reach it. Such a join is now rejected.
