---
bugfixes:
  - >-
    ``deploy --upgrade-database`` to PostgreSQL 18, and its dry run, were rejected with ``data-left-behind`` unless the
    manager had the new image already.
