---
minor_changes:
  - survey, guard, recovery - results that playbooks read have the name of their role and no underscores in front, for
    example ``survey_host``, ``survey_plan`` and ``guard_running``. ``cluster_plan``, ``preflight``, ``backup_plan``,
    ``credentials_plan`` and ``doctor`` read what ``host_info`` said as ``survey_host``.
