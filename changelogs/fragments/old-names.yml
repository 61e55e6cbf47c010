---
removed_features:
  - The names that version 1 deprecated are removed, so each job has one name. The next entries give their replacements.
  - A definition in ``stack.yml`` is rejected. Rename it to ``definition.yml``.
  - The modules ``swarm_status`` and ``image_digests`` are removed. Use ``swarm_info`` and ``image_info``.
  - The filter ``cis_table`` is removed. Use the module ``cis_report``.
  - The role input ``stack_login`` is removed. Include ``login.yml`` of the role ``registry`` before the role ``stack``.
  - >-
    The options ``info_variable``, ``checkup_variable`` and ``status_variable``, and the name ``__host_info``, are removed.
    Register the results as ``survey_host``, ``swarm_checkup`` and ``__swarm_status``.
  - >-
    ``stack_verdict`` has no options ``settle``, ``interval``, ``max_failures`` and ``log_lines``.
    Delete them from your tasks; the defaults apply.
  - >-
    Deprecated options and results of internal plugins are removed; ``ansible-doc`` lists the current ones.
    Use ``state=completed`` for ``wait`` (``availability_probe``),
    ``archives`` and ``stack`` for ``manifest``, ``archive`` and ``not_kept`` (``backup_plan``),
    a ``rescue`` for ``fail`` (``cluster_plan``),
    ``logins``, ``within`` and ``images`` for ``docker_config``, ``timeout`` and ``by_name`` (``image_info``),
    ``answers`` for ``found`` and ``pushed`` (``image_references``),
    ``archives``, ``local_dir`` and ``keys`` for ``path``, ``key_file`` and ``leave_out`` (``sealed_archive``),
    ``to_come``, ``severity`` and ``what`` for ``secrets_to_come``, ``level`` and ``problem`` (``stack_lint``),
    ``others`` for ``holder`` and ``id`` (``stack_lock``),
    ``configs`` for ``kind`` (``stack_secrets``), ``lines`` for ``table`` (``status_report``), and ``keys`` for ``key`` (``swarm_unlock``).
    Pass ``data_port`` to ``doctor``. Delete ``request_timeout`` (``http_smoke``), ``stale_after`` (``stack_lock``), ``hostnames`` (``swarm_twins``),
    and ``words``, ``tags``, ``overrides``, ``memory_min_mb`` and ``spread_by_zone`` (``preflight``).
  - >-
    Internal plugins that the collection did not call are removed. Run the playbooks instead.
    These are the modules ``images_absent``, ``images_build`` and ``stack_inputs``, the lookups ``common_vars``, ``stack_definition`` and ``stack_inputs``,
    and the filters ``complete_stack``, ``compose_document``, ``ended_containers``, ``identified_builds``, ``image_refusals``, ``kept_images``, ``kept_scale``,
    ``planned_builds`` and ``release_summary``.
  - The playbooks ``survey.yml`` and ``command_line.yml`` are removed. Import ``preflight.yml`` and ``options.yml``.
  - The Python library no longer has the import paths of version 1.1. It is internal.
