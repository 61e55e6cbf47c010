---
bugfixes:
  - >-
    ``volume load`` gave staging the bundled PostgreSQL's data from long ago, or failed, if one of production's volumes
    had only empty snapshots since then.
