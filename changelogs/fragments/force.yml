---
breaking_changes:
  - >-
    ``--force`` skips no check that protects data or access, so an option that was typed for a
    host's clock cannot also start an empty database. That includes ``database-in-use``,
    ``edge-certificates``, ``pin-label``, ``shared-storage`` and the bold rules in docs/lint.md.
    Pass ``--skip-checks NAME`` instead.
