---
minor_changes:
  - site.yml - with nothing to do a worker has one task, and no host has a skipped one. The new module ``work_plan``
    finds the hosts with work for all roles in one task, and the cluster is locked in one place.
  - survey - new inputs ``survey_roles`` and ``survey_services``. A misspelt ``survey_`` variable at the import of
    ``survey.yml`` is refused.
  - docker_engine - the filter ``engine_plan`` replaces ``engine_settings`` and ``engine_refusals``.
    ``docker_engine_work_group`` and ``docker_engine_kept_group`` are gone.
  - registry, virtual_address - ``tasks_from=changes.yml``, ``registry_work_group`` and ``virtual_address_work_group``
    are gone. ``work_plan`` does their work.
