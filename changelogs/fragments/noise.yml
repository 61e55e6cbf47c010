---
minor_changes:
  - >-
    A service without a ``failure_action`` gets ``rollback`` with its next new tasks, so a failed
    update does not stay half-way after an interrupted run.
  - >-
    The rules ``update-pause``, ``update-monitor`` and ``rollback-many`` are gone. ``client``,
    ``depends-on-missing``, ``label-unused``, ``spread-label`` and ``health-missing`` are notices,
    which ``lint.strict`` and ``lint.errors`` do not raise. The last one is only about ``start-first``.
  - An unknown name under ``lint.ignore`` or ``lint.errors`` is reported, and rejects no release.
