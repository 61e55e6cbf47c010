---
requires_ansible: ">=2.19.0"

# For module_defaults: what is set for a group holds for each of its modules.
action_groups:
  engine: # all that ask the Docker Engine, by docker_host
    - _certificate_wait
    - _container_save
    - _database_handover
    - _database_moved
    - _database_reopen
    - _engine_unit
    - _images_supply
    - _node_certificate
    - _postgres_seed
    - _project_owners
    - _recovery_data
    - _recovery_state
    - _registry_expire
    - _registry_prune
    - _release_clean_up
    - _release_finish
    - _release_plan
    - _scheduled_jobs
    - _stack_data
    - _stack_hold
    - _stack_obstacles
    - _stack_spread
    - _stack_workers
    - _standby_images
    - _task_cause_info
    - _task_stats_info
    - _volume_backup_info
    - _volume_copy
    - _volume_import
    - _volume_keep
    - _volume_move_plan
    - _volume_probe
    - _volume_restore
    - _volume_services
    - cis_checks
    - engine_start
    - host_info
    - image_info
    - images_absent
    - job_absent
    - node_archive
    - node_checkup
    - node_drain
    - registry_login_info
    - service_logins
    - service_restart
    - service_spread
    - stack_absent
    - stack_adoption
    - stack_lint
    - stack_lock
    - stack_logs_info
    - stack_release
    - stack_secrets
    - stack_state
    - stack_verdict
    - swarm_ca
    - swarm_info
    - swarm_members
    - swarm_nodes
    - swarm_settings
    - swarm_twins
    - swarm_unlock

# Modules without an action of their own share one. _print_failure prints why the module fails. _volume_restore also
# prints its events. service_spread also renews the run's locks, and prints the lines of the result.
plugin_routing:
  modules:
    _auto_updates:
      action_plugin: monsterstack.swarm._print_failure
    _engine_unit:
      action_plugin: monsterstack.swarm._print_failure
    _patches:
      action_plugin: monsterstack.swarm._print_failure
    _patches_info:
      action_plugin: monsterstack.swarm._print_failure
    _postgres_seed:
      action_plugin: monsterstack.swarm._print_failure
    _recovery_data:
      action_plugin: monsterstack.swarm._print_failure
    _recovery_state:
      action_plugin: monsterstack.swarm._print_failure
    _release_clean_up:
      action_plugin: monsterstack.swarm._registry_expire
    _standby_images:
      action_plugin: monsterstack.swarm._print_failure
    cis_checks:
      action_plugin: monsterstack.swarm._print_failure
    engine_start:
      action_plugin: monsterstack.swarm._print_failure
    image_info:
      action_plugin: monsterstack.swarm._print_failure
    images_absent:
      action_plugin: monsterstack.swarm._print_failure
    registry_login_info:
      action_plugin: monsterstack.swarm._print_failure
    job_absent:
      action_plugin: monsterstack.swarm.service_spread
    _kernel_settings:
      action_plugin: monsterstack.swarm._print_failure
    _node_certificate:
      action_plugin: monsterstack.swarm._print_failure
    private_file:
      action_plugin: monsterstack.swarm._print_failure
    service_logins:
      action_plugin: monsterstack.swarm._print_failure
    _stack_spread:
      action_plugin: monsterstack.swarm.service_spread
    service_restart:
      action_plugin: monsterstack.swarm.service_spread
    stack_adoption:
      action_plugin: monsterstack.swarm._print_failure
    stack_logs_info:
      action_plugin: monsterstack.swarm._print_failure
    stack_secrets:
      action_plugin: monsterstack.swarm._print_failure
    stack_state:
      action_plugin: monsterstack.swarm.service_spread
    swarm_info:
      action_plugin: monsterstack.swarm._print_failure
    swarm_nodes:
      action_plugin: monsterstack.swarm._print_failure
    swarm_settings:
      action_plugin: monsterstack.swarm._print_failure
    swarm_twins:
      action_plugin: monsterstack.swarm._print_failure
    swarm_unlock:
      action_plugin: monsterstack.swarm._print_failure
    _task_stats_info:
      action_plugin: monsterstack.swarm._print_failure
    _registry_prune:
      action_plugin: monsterstack.swarm.service_spread
    _volume_backup:
      action_plugin: monsterstack.swarm._volume_restore
    _volume_backup_info:
      action_plugin: monsterstack.swarm._print_failure
    _database_moved:
      action_plugin: monsterstack.swarm._print_failure
    _database_handover:
      action_plugin: monsterstack.swarm._print_failure
    _database_reopen:
      action_plugin: monsterstack.swarm.service_spread
    _database_copy:
      action_plugin: monsterstack.swarm.service_spread
    _volume_keep:
      action_plugin: monsterstack.swarm.service_spread
    _volume_services:
      action_plugin: monsterstack.swarm.service_spread
    _project_owners:
      action_plugin: monsterstack.swarm._print_failure
    _stack_hold:
      action_plugin: monsterstack.swarm._print_failure
    _stack_workers:
      action_plugin: monsterstack.swarm._print_failure
    _stack_obstacles:
      action_plugin: monsterstack.swarm.service_spread
    _scheduled_jobs:
      action_plugin: monsterstack.swarm._print_failure
    _stack_data:
      action_plugin: monsterstack.swarm._print_failure
    _volume_copy:
      action_plugin: monsterstack.swarm._volume_restore
    _volume_import:
      action_plugin: monsterstack.swarm._print_failure
    _volume_move_plan:
      action_plugin: monsterstack.swarm._print_failure
    # Old names; docs/upgrading.md lists them.
    image_digests:
      redirect: monsterstack.swarm.image_info
      deprecation:
        removal_version: 2.0.0
        warning_text: Use monsterstack.swarm.image_info.
    swarm_status:
      redirect: monsterstack.swarm.swarm_info
      deprecation:
        removal_version: 2.0.0
        warning_text: Use monsterstack.swarm.swarm_info.

  # The library's paths up to version 1.1, for modules. import_redirection has them for the controller.
  module_utils:
    checks.backups: {redirect: monsterstack.swarm.backup.checks}
    checks.build_contexts: {redirect: monsterstack.swarm.images.build_contexts}
    checks.capacity: {redirect: monsterstack.swarm.lint.capacity}
    checks.cluster_lint: {redirect: monsterstack.swarm.lint.cluster}
    checks.command_line: {redirect: monsterstack.swarm.preflight.command_line}
    checks.comparison: {redirect: monsterstack.swarm.lint.comparison}
    checks.conditions: {redirect: monsterstack.swarm.preflight.conditions}
    checks.data: {redirect: monsterstack.swarm.lint.data}
    checks.database_images: {redirect: monsterstack.swarm.lint.database_images}
    checks.definition_keys: {redirect: monsterstack.swarm.preflight.definition_keys}
    checks.definition_names: {redirect: monsterstack.swarm.preflight.definition_names}
    checks.edge: {redirect: monsterstack.swarm.preflight.edge}
    checks.hidden_code: {redirect: monsterstack.swarm.lint.hidden_code}
    checks.hosts: {redirect: monsterstack.swarm.preflight.hosts}
    checks.image_volumes: {redirect: monsterstack.swarm.lint.image_volumes}
    checks.inventory: {redirect: monsterstack.swarm.lint.inventory}
    checks.labels: {redirect: monsterstack.swarm.lint.labels}
    checks.lint: {redirect: monsterstack.swarm.lint.runner}
    checks.lint_dialect: {redirect: monsterstack.swarm.lint.dialect}
    checks.lint_facts: {redirect: monsterstack.swarm.lint.facts}
    checks.lint_objects: {redirect: monsterstack.swarm.lint.objects}
    checks.lint_ports: {redirect: monsterstack.swarm.lint.ports}
    checks.lint_tasks: {redirect: monsterstack.swarm.lint.tasks}
    checks.lint_volumes: {redirect: monsterstack.swarm.lint.volumes}
    checks.lost_variables: {redirect: monsterstack.swarm.lint.lost_variables}
    checks.neighbours: {redirect: monsterstack.swarm.lint.neighbours}
    checks.node_ports: {redirect: monsterstack.swarm.preflight.node_ports}
    checks.nodes: {redirect: monsterstack.swarm.preflight.nodes}
    checks.postgres: {redirect: monsterstack.swarm.postgres.checks}
    checks.projects: {redirect: monsterstack.swarm.preflight.projects}
    checks.proxies: {redirect: monsterstack.swarm.registry.proxies}
    checks.refusals: {redirect: monsterstack.swarm.preflight.refusals}
    checks.servers: {redirect: monsterstack.swarm.preflight.servers}
    checks.stack_folders: {redirect: monsterstack.swarm.preflight.stack_folders}
    checks.stacks: {redirect: monsterstack.swarm.preflight.stacks}
    checks.swarmkit: {redirect: monsterstack.swarm.lint.swarmkit}
    checks.variables: {redirect: monsterstack.swarm.preflight.variables}
    checks.words: {redirect: monsterstack.swarm.preflight.words}
    checks.writers: {redirect: monsterstack.swarm.lint.writers}
    cluster.age: {redirect: monsterstack.swarm.backup.age}
    cluster.archive: {redirect: monsterstack.swarm.backup.archive}
    cluster.backup: {redirect: monsterstack.swarm.backup.archive_plan}
    cluster.backup_timers: {redirect: monsterstack.swarm.backup.timers}
    cluster.certificates: {redirect: monsterstack.swarm.edge.certificates}
    cluster.context: {redirect: monsterstack.swarm.preflight.context}
    cluster.credentials: {redirect: monsterstack.swarm.credential.plan}
    cluster.database_copy: {redirect: monsterstack.swarm.postgres.database_copy}
    cluster.drain: {redirect: monsterstack.swarm.nodes.drain}
    cluster.edge_state: {redirect: monsterstack.swarm.edge.state}
    cluster.endpoint_calls: {redirect: monsterstack.swarm.jobs.endpoint_calls}
    cluster.endpoint_node: {redirect: monsterstack.swarm.jobs.endpoint_node}
    cluster.endpoint_plan: {redirect: monsterstack.swarm.jobs.endpoint_plan}
    cluster.endpoint_repair: {redirect: monsterstack.swarm.jobs.endpoint_repair}
    cluster.endpoint_state: {redirect: monsterstack.swarm.jobs.endpoint_state}
    cluster.engine_facts: {redirect: monsterstack.swarm.preflight.engine_facts}
    cluster.expired_nodes: {redirect: monsterstack.swarm.nodes.expired}
    cluster.expired_tags: {redirect: monsterstack.swarm.registry.expired_tags}
    cluster.export: {redirect: monsterstack.swarm.credential.export}
    cluster.imports: {redirect: monsterstack.swarm.volumes.imports}
    cluster.job_runner: {redirect: monsterstack.swarm.jobs.runner}
    cluster.job_runs: {redirect: monsterstack.swarm.jobs.runs}
    cluster.job_state: {redirect: monsterstack.swarm.jobs.state}
    cluster.move: {redirect: monsterstack.swarm.volumes.move}
    cluster.pins: {redirect: monsterstack.swarm.release.pins}
    cluster.plan: {redirect: monsterstack.swarm.nodes.plan}
    cluster.plan_types: {redirect: monsterstack.swarm.nodes.plan_types}
    cluster.postgres: {redirect: monsterstack.swarm.postgres.creation}
    cluster.postgres_quorum: {redirect: monsterstack.swarm.postgres.quorum}
    cluster.recovery: {redirect: monsterstack.swarm.nodes.quorum_recovery}
    cluster.registry: {redirect: monsterstack.swarm.registry.plan}
    cluster.registry_gc: {redirect: monsterstack.swarm.registry.garbage}
    cluster.registry_retention: {redirect: monsterstack.swarm.registry.retention}
    cluster.registry_storage: {redirect: monsterstack.swarm.registry.storage}
    cluster.removals: {redirect: monsterstack.swarm.nodes.removals}
    cluster.restore_plan: {redirect: monsterstack.swarm.backup.archive_restore}
    cluster.restores: {redirect: monsterstack.swarm.backup.restores}
    cluster.sealed: {redirect: monsterstack.swarm.backup.sealed}
    cluster.single_archive: {redirect: monsterstack.swarm.backup.single_archive}
    cluster.stack_facts: {redirect: monsterstack.swarm.preflight.stack_facts}
    cluster.stack_requests: {redirect: monsterstack.swarm.preflight.stack_requests}
    cluster.storage: {redirect: monsterstack.swarm.volumes.storage}
    cluster.trust: {redirect: monsterstack.swarm.nodes.trust}
    engine.auto_updates: {redirect: monsterstack.swarm.hosts.auto_updates}
    engine.backups: {redirect: monsterstack.swarm.backup.node_program}
    engine.build_cache: {redirect: monsterstack.swarm.images.build_cache}
    engine.build_memory: {redirect: monsterstack.swarm.images.build_memory}
    engine.certificate_extension: {redirect: monsterstack.swarm.nodes.certificate_extension}
    engine.docker_config: {redirect: monsterstack.swarm.images.docker_config}
    engine.docker_rules: {redirect: monsterstack.swarm.hosts.docker_rules}
    engine.dockerd: {redirect: monsterstack.swarm.hosts.dockerd}
    engine.downtime: {redirect: monsterstack.swarm.backup.downtime}
    engine.engine_plan: {redirect: monsterstack.swarm.hosts.engine_plan}
    engine.firewall: {redirect: monsterstack.swarm.hosts.firewall}
    engine.folders: {redirect: monsterstack.swarm.volumes.folders}
    engine.idle: {redirect: monsterstack.swarm.hosts.idle}
    engine.image_lookup: {redirect: monsterstack.swarm.images.lookup}
    engine.image_removal: {redirect: monsterstack.swarm.images.removal}
    engine.import_source: {redirect: monsterstack.swarm.volumes.import_source}
    engine.metrics_timer: {redirect: monsterstack.swarm.hosts.metrics_timer}
    engine.node_certificate: {redirect: monsterstack.swarm.hosts.node_certificate}
    engine.node_metrics: {redirect: monsterstack.swarm.hosts.node_metrics}
    engine.packages: {redirect: monsterstack.swarm.hosts.packages}
    engine.patches: {redirect: monsterstack.swarm.hosts.patches}
    engine.peer_rules: {redirect: monsterstack.swarm.hosts.peer_rules}
    engine.raft_log: {redirect: monsterstack.swarm.nodes.raft_log}
    engine.secretbox: {redirect: monsterstack.swarm.nodes.secretbox}
    engine.settings: {redirect: monsterstack.swarm.hosts.settings}
    engine.start_faults: {redirect: monsterstack.swarm.rollout.start_faults}
    engine.sysctl: {redirect: monsterstack.swarm.hosts.sysctl}
    engine.system: {redirect: monsterstack.swarm.hosts.system}
    engine.tar_files: {redirect: monsterstack.swarm.backup.tar_files}
    engine.task_ends: {redirect: monsterstack.swarm.rollout.task_ends}
    engine.transfer: {redirect: monsterstack.swarm.volumes.transfer}
    engine.unit: {redirect: monsterstack.swarm.hosts.unit}
    engine.versions: {redirect: monsterstack.swarm.hosts.versions}
    engine.volume_folders: {redirect: monsterstack.swarm.volumes.data_folders}
    engine.volume_users: {redirect: monsterstack.swarm.volumes.users}
    engine.workarounds: {redirect: monsterstack.swarm.hosts.workarounds}
    model.builds: {redirect: monsterstack.swarm.stackfile.builds}
    model.completion: {redirect: monsterstack.swarm.stackfile.completion}
    model.compose: {redirect: monsterstack.swarm.stackfile.compose}
    model.compose_mounts: {redirect: monsterstack.swarm.stackfile.compose_mounts}
    model.compose_values: {redirect: monsterstack.swarm.stackfile.compose_values}
    model.database_variables: {redirect: monsterstack.swarm.stackfile.database_variables}
    model.databases: {redirect: monsterstack.swarm.stackfile.databases}
    model.deferrals: {redirect: monsterstack.swarm.stackfile.deferrals}
    model.definition: {redirect: monsterstack.swarm.stackfile.definition}
    model.dialect: {redirect: monsterstack.swarm.stackfile.dialect}
    model.dialect_files: {redirect: monsterstack.swarm.dialect.files}
    model.dialect_images: {redirect: monsterstack.swarm.dialect.images}
    model.dialect_keys: {redirect: monsterstack.swarm.dialect.keys}
    model.dialect_lifecycle: {redirect: monsterstack.swarm.dialect.lifecycle}
    model.dialect_mounts: {redirect: monsterstack.swarm.dialect.mounts}
    model.dialect_networks: {redirect: monsterstack.swarm.dialect.networks}
    model.dialect_renewed: {redirect: monsterstack.swarm.dialect.renewed}
    model.dialect_service: {redirect: monsterstack.swarm.dialect.service}
    model.dialect_values: {redirect: monsterstack.swarm.dialect.values}
    model.dotenv: {redirect: monsterstack.swarm.stackfile.dotenv}
    model.first_start: {redirect: monsterstack.swarm.dialect.first_start}
    model.go_templates: {redirect: monsterstack.swarm.stackfile.go_templates}
    model.includes: {redirect: monsterstack.swarm.dialect.includes}
    model.interpolation: {redirect: monsterstack.swarm.stackfile.interpolation}
    model.merging: {redirect: monsterstack.swarm.stackfile.merging}
    model.mounts: {redirect: monsterstack.swarm.stackfile.mounts}
    model.objects: {redirect: monsterstack.swarm.stackfile.objects}
    model.pauses: {redirect: monsterstack.swarm.stackfile.pauses}
    model.postgres_proxy: {redirect: monsterstack.swarm.stackfile.postgres_proxy}
    model.relative_mounts: {redirect: monsterstack.swarm.stackfile.relative_mounts}
    model.relay: {redirect: monsterstack.swarm.stackfile.relay}
    model.routes: {redirect: monsterstack.swarm.stackfile.routes}
    model.rules: {redirect: monsterstack.swarm.model.lint_rules}
    model.schedule: {redirect: monsterstack.swarm.stackfile.schedule}
    model.site_variable: {redirect: monsterstack.swarm.dialect.site_variable}
    model.stack_definition: {redirect: monsterstack.swarm.stackfile.definition_data}
    model.stack_file: {redirect: monsterstack.swarm.stackfile.conversion}
    model.stack_schema: {redirect: monsterstack.swarm.stackfile.schema}
    model.stack_values: {redirect: monsterstack.swarm.stackfile.values}
    model.stack_yaml: {redirect: monsterstack.swarm.stackfile.yaml_parser}
    model.start_order: {redirect: monsterstack.swarm.stackfile.start_order}
    model.supplied: {redirect: monsterstack.swarm.dialect.supplied}
    model.swarm_terms: {redirect: monsterstack.swarm.stackfile.swarm_terms}
    model.translation: {redirect: monsterstack.swarm.dialect.translation}
    release.bake: {redirect: monsterstack.swarm.images.bake}
    release.base_images: {redirect: monsterstack.swarm.images.base_images}
    release.build_options: {redirect: monsterstack.swarm.images.build_options}
    release.codec: {redirect: monsterstack.swarm.model.codec}
    release.context_copy: {redirect: monsterstack.swarm.images.context_copy}
    release.context_secrets: {redirect: monsterstack.swarm.images.context_secrets}
    release.context_store: {redirect: monsterstack.swarm.images.context_store}
    release.convergence: {redirect: monsterstack.swarm.rollout.convergence}
    release.data_images: {redirect: monsterstack.swarm.images.data_images}
    release.dockerfile: {redirect: monsterstack.swarm.images.dockerfile}
    release.dockerignore: {redirect: monsterstack.swarm.images.dockerignore}
    release.ended: {redirect: monsterstack.swarm.rollout.ended}
    release.events: {redirect: monsterstack.swarm.rollout.events}
    release.history: {redirect: monsterstack.swarm.records.history}
    release.image_archive: {redirect: monsterstack.swarm.images.archive}
    release.image_configs: {redirect: monsterstack.swarm.images.configs}
    release.images: {redirect: monsterstack.swarm.images.resolution}
    release.isolation: {redirect: monsterstack.swarm.edge.isolation}
    release.logins: {redirect: monsterstack.swarm.images.logins}
    release.pause_notice: {redirect: monsterstack.swarm.edge.pause_notice}
    release.pipelines: {redirect: monsterstack.swarm.records.pipelines}
    release.ports: {redirect: monsterstack.swarm.rollout.ports}
    release.postgres_backups: {redirect: monsterstack.swarm.postgres.backups}
    release.promotion: {redirect: monsterstack.swarm.images.promotion}
    release.records: {redirect: monsterstack.swarm.records.store}
    release.replicas: {redirect: monsterstack.swarm.rollout.replicas}
    release.rollback: {redirect: monsterstack.swarm.records.rollback}
    release.route_result: {redirect: monsterstack.swarm.rollout.route_result}
    release.route_verdict: {redirect: monsterstack.swarm.rollout.route_verdict}
    release.schedules: {redirect: monsterstack.swarm.jobs.schedules}
    release.snapshot: {redirect: monsterstack.swarm.rollout.snapshot}
    release.source_label: {redirect: monsterstack.swarm.images.source_label}
    release.spread: {redirect: monsterstack.swarm.rollout.spread}
    release.standby: {redirect: monsterstack.swarm.images.standby}
    release.stored: {redirect: monsterstack.swarm.records.stored}
    release.supply: {redirect: monsterstack.swarm.images.supply}
    release.supply_order: {redirect: monsterstack.swarm.images.supply_order}
    release.task_failure: {redirect: monsterstack.swarm.rollout.task_failure}
    release.task_logs: {redirect: monsterstack.swarm.rollout.task_logs}
    release.time_limits: {redirect: monsterstack.swarm.rollout.time_limits}
    release.timeline: {redirect: monsterstack.swarm.rollout.timeline}
    release.timing: {redirect: monsterstack.swarm.rollout.timing}
    release.verdict: {redirect: monsterstack.swarm.rollout.verdict}
    release.verdict_report: {redirect: monsterstack.swarm.rollout.verdict_report}
    release.waiting: {redirect: monsterstack.swarm.lint.waiting}
    watch.audit: {redirect: monsterstack.swarm.diagnostics.audit}
    watch.backups: {redirect: monsterstack.swarm.backup.report}
    watch.cis: {redirect: monsterstack.swarm.diagnostics.cis}
    watch.diagnosis: {redirect: monsterstack.swarm.diagnostics.doctor}
    watch.diagnosis_case: {redirect: monsterstack.swarm.diagnostics.doctor_case}
    watch.diagnosis_credentials: {redirect: monsterstack.swarm.diagnostics.doctor_credentials}
    watch.diagnosis_discovery: {redirect: monsterstack.swarm.diagnostics.doctor_discovery}
    watch.diagnosis_network: {redirect: monsterstack.swarm.diagnostics.doctor_network}
    watch.diagnosis_nodes: {redirect: monsterstack.swarm.diagnostics.doctor_nodes}
    watch.diagnosis_services: {redirect: monsterstack.swarm.diagnostics.doctor_services}
    watch.drift: {redirect: monsterstack.swarm.diagnostics.drift}
    watch.edge: {redirect: monsterstack.swarm.edge.served_certificates}
    watch.filtered: {redirect: monsterstack.swarm.probe.filtered}
    watch.first_certificates: {redirect: monsterstack.swarm.edge.first_certificates}
    watch.from_preflight: {redirect: monsterstack.swarm.diagnostics.from_preflight}
    watch.impact: {redirect: monsterstack.swarm.diagnostics.impact}
    watch.inside: {redirect: monsterstack.swarm.engine.inside}
    watch.junit: {redirect: monsterstack.swarm.results.junit}
    watch.logs: {redirect: monsterstack.swarm.diagnostics.logs}
    watch.missing_stacks: {redirect: monsterstack.swarm.diagnostics.missing_stacks}
    watch.newer_images: {redirect: monsterstack.swarm.diagnostics.newer_images}
    watch.notifications: {redirect: monsterstack.swarm.results.notifications}
    watch.outage: {redirect: monsterstack.swarm.probe.outage}
    watch.packets: {redirect: monsterstack.swarm.diagnostics.packets}
    watch.postgres: {redirect: monsterstack.swarm.postgres.report}
    watch.probe: {redirect: monsterstack.swarm.probe.sender}
    watch.probe_chart: {redirect: monsterstack.swarm.probe.chart}
    watch.probe_files: {redirect: monsterstack.swarm.probe.files}
    watch.probe_samples: {redirect: monsterstack.swarm.probe.samples}
    watch.repairs: {redirect: monsterstack.swarm.jobs.endpoint_report}
    watch.route_requests: {redirect: monsterstack.swarm.edge.route_requests}
    watch.route_site: {redirect: monsterstack.swarm.edge.route_site}
    watch.route_sockets: {redirect: monsterstack.swarm.edge.route_sockets}
    watch.route_status: {redirect: monsterstack.swarm.edge.route_status}
    watch.route_watch: {redirect: monsterstack.swarm.edge.route_watch}
    watch.run_result: {redirect: monsterstack.swarm.results.run_result}
    watch.scheduled_jobs: {redirect: monsterstack.swarm.jobs.report}
    watch.secure: {redirect: monsterstack.swarm.engine.secure}
    watch.smoke: {redirect: monsterstack.swarm.probe.smoke}
    watch.stats: {redirect: monsterstack.swarm.diagnostics.stats}
    watch.status: {redirect: monsterstack.swarm.diagnostics.status}
    watch.status_page: {redirect: monsterstack.swarm.diagnostics.status_page}
    watch.support: {redirect: monsterstack.swarm.diagnostics.support}
    watch.topology: {redirect: monsterstack.swarm.diagnostics.topology}
    watch.updates: {redirect: monsterstack.swarm.hosts.updates}

import_redirection:
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.former_packages.checks
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.former_packages.cluster
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.former_packages.watch
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.backups:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.checks
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.build_contexts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_contexts
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.capacity:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.capacity
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.cluster_lint:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.cluster
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.command_line:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.command_line
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.comparison:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.comparison
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.conditions:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.conditions
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.data:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.data
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.database_images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.database_images
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.definition_keys:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.definition_names:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_names
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.edge:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.edge
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.hidden_code:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.hidden_code
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.hosts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.image_volumes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.image_volumes
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.inventory:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.inventory
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.labels:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.labels
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.runner
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_dialect:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.dialect
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_facts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.facts
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_objects:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.objects
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_ports:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.ports
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_tasks:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.tasks
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lint_volumes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.volumes
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.lost_variables:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.lost_variables
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.neighbours:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.neighbours
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.node_ports:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.node_ports
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.nodes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.nodes
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.postgres:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.checks
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.projects:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.projects
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.proxies:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.proxies
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.refusals:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.refusals
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.servers:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.servers
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.stack_folders:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stack_folders
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.stacks:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.swarmkit:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.swarmkit
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.variables:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.variables
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.words:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words
  ansible_collections.monsterstack.swarm.plugins.module_utils.checks.writers:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.writers
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.age:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.age
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.archive:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.backup:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive_plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.backup_timers:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.timers
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.certificates:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.certificates
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.context:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.context
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.credentials:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.credential.plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.database_copy:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.database_copy
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.drain:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.drain
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.edge_state:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.state
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.endpoint_calls:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_calls
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.endpoint_node:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_node
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.endpoint_plan:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.endpoint_repair:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_repair
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.endpoint_state:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_state
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.engine_facts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.engine_facts
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.expired_nodes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.expired
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.expired_tags:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.expired_tags
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.export:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.credential.export
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.imports:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.imports
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.job_runner:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.runner
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.job_runs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.runs
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.job_state:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.state
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.move:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.move
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.pins:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.release.pins
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.plan:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.plan_types:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan_types
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.postgres:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.creation
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.postgres_quorum:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.quorum
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.recovery:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.quorum_recovery
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.registry:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.registry_gc:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.garbage
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.registry_retention:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.retention
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.registry_storage:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.registry.storage
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.removals:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.removals
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.restore_plan:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive_restore
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.restores:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.restores
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.sealed:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.sealed
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.single_archive:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.single_archive
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.stack_facts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stack_facts
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.stack_requests:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stack_requests
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.storage:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.storage
  ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.trust:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.trust
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.auto_updates:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.auto_updates
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.backups:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.node_program
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.build_cache:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_cache
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.build_memory:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_memory
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.certificate_extension:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.certificate_extension
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.docker_config:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.docker_config
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.docker_rules:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.docker_rules
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.dockerd:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.dockerd
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.downtime:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.downtime
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.engine_plan:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.engine_plan
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.firewall:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.firewall
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.folders:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.folders
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.idle:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.idle
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.image_lookup:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.lookup
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.image_removal:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.removal
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.import_source:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.import_source
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.metrics_timer:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.metrics_timer
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.node_certificate:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.node_certificate
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.node_metrics:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.node_metrics
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.packages:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.packages
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.patches:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.patches
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.peer_rules:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.peer_rules
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.raft_log:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.raft_log
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secretbox:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.secretbox
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.settings:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.settings
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.start_faults:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.start_faults
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.sysctl:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.sysctl
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.system:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.system
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.tar_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.tar_files
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.task_ends:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_ends
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.transfer:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.transfer
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.unit:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.unit
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.versions:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.versions
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.volume_folders:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.data_folders
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.volume_users:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.users
  ansible_collections.monsterstack.swarm.plugins.module_utils.engine.workarounds:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.workarounds
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.builds:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.builds
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.completion:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.compose:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.compose_mounts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_mounts
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.compose_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.database_variables:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.database_variables
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.databases:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.databases
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.deferrals:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.deferrals
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.definition:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dialect
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.files
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.images
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_keys:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.keys
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_lifecycle:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.lifecycle
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_mounts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_networks:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.networks
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_renewed:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.renewed
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_service:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.service
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dialect_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.values
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.dotenv:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.first_start:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.first_start
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.go_templates:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.go_templates
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.includes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.includes
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.interpolation:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.interpolation
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.merging:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.merging
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.mounts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.mounts
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.objects:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.objects
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.pauses:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.pauses
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.postgres_proxy:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.postgres_proxy
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.relative_mounts:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.relative_mounts
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.relay:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.relay
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.routes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.rules:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.schedule:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schedule
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.site_variable:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.site_variable
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_definition:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_file:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.conversion
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_schema:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schema
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.values
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_yaml:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.yaml_parser
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.start_order:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.start_order
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.supplied:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.supplied
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.swarm_terms:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.swarm_terms
  ansible_collections.monsterstack.swarm.plugins.module_utils.model.translation:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.translation
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.bake:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.bake
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.base_images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.base_images
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.build_options:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_options
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.codec:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.context_copy:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.context_copy
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.context_secrets:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.context_secrets
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.context_store:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.context_store
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.convergence:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.convergence
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.data_images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.data_images
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.dockerfile:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.dockerfile
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.dockerignore:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.dockerignore
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.ended:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.ended
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.events:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.events
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.history:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.records.history
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.image_archive:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.archive
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.image_configs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.configs
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.resolution
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.isolation:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.isolation
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.logins:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.logins
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.pause_notice:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.pause_notice
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.pipelines:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.records.pipelines
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.ports:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.ports
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.postgres_backups:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.backups
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.promotion:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.promotion
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.records:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.records.store
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.replicas:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.replicas
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.rollback:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.records.rollback
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.route_result:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.route_verdict:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_verdict
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.schedules:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.schedules
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.snapshot:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.source_label:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.source_label
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.spread:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.spread
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.standby:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.standby
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.stored:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.supply:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.supply_order:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.task_failure:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_failure
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.task_logs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_logs
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.time_limits:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.time_limits
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.timeline:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.timeline
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.timing:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.timing
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.verdict:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.verdict_report:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict_report
  ansible_collections.monsterstack.swarm.plugins.module_utils.release.waiting:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.lint.waiting
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.audit:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.audit
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.backups:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.backup.report
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.cis:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.cis
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_case:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_case
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_credentials:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_credentials
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_discovery:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_discovery
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_network:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_network
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_nodes:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_nodes
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.diagnosis_services:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_services
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.drift:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.drift
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.edge:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.served_certificates
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.filtered:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.filtered
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.first_certificates:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.first_certificates
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.from_preflight:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.from_preflight
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.impact:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.impact
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.inside:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.engine.inside
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.junit:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.results.junit
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.logs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.logs
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.missing_stacks:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.missing_stacks
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.newer_images:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.newer_images
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.notifications:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.results.notifications
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.outage:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.outage
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.packets:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.packets
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.postgres:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.report
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.probe:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.sender
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.probe_chart:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.chart
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.probe_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.files
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.probe_samples:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.samples
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.repairs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.endpoint_report
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.route_requests:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_requests
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.route_site:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.route_sockets:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_sockets
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.route_status:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_status
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.route_watch:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_watch
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.run_result:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.scheduled_jobs:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.report
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.secure:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.smoke:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.probe.smoke
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.stats:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.stats
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.status:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.status
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.status_page:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.status_page
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.support:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.support
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.topology:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.topology
  ansible_collections.monsterstack.swarm.plugins.module_utils.watch.updates:
    redirect: ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.updates
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.addition:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.addition
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.advice:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.advice
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.web_service
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_addresses:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.addresses
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_development:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.development
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_django:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.django
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.files
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_image:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.image
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_kinds:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.kinds
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_lint:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.lint
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_model:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.model
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_mounts:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.mounts
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_project:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.compose_project
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_proxies:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.proxies
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_report:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.application_report
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.application_unset:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.unset
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.as_typed:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.as_typed
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.auto_tag:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.auto_tag
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup_setup:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.setup
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.build_sources:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.build_sources
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.carried:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.carried
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.closed_pipe:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.closed_pipe
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.cluster_access:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.cluster_access
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.context:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.context
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.controller_action:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.controller_action
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.controller_secrets:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.controller_secrets
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.database_clients:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases.clients
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.database_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases.files
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.deprecated:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.deprecated
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.distributions:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.distributions
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.documents:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.earlier_builds:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.earlier_builds
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge_names:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.names
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge_secrets:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.secrets
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge_wait:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.wait
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.encrypted_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.encrypted_files
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.encrypted_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.encrypted_values
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.env_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.example_env:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.example_env
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.failures:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.failures
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.filtered_ports:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.probe.filtered_ports
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.forks:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.forks
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.further_run:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.further_run
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.heartbeat:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.heartbeat
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.image_request:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.request
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.independence:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.independence
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.instances:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.instances
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.left_out:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.left_out
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.lint_report:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.lint_report
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.node_cache:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.node_cache
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.node_loss:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.node_loss
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.notifier:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.notifier
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.other_builder:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.other_builder
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.outliving:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.outliving
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.phases:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.phases
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.phrases:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.phrases
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.plain_stacks:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.plain_stacks
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.postgres:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases.postgres
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight_options:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.options
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.printing:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.printing
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.probe_relay:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.probe.relay
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.progress:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.progress
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.project:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.project
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.projects:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.projects
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.release_inputs:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.inputs
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.release_planner:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.planner
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.release_summary:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.summary
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.remote_manager:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.remote_manager
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.reports:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.reports
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.resolved_stack:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.resolved_stack
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.result_file:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.result_file
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.run_locks:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.secret_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.secret_values
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.server_override:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.server_override
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.site_urls:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.site_urls
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.skip_checks:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.skip_checks
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_files:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.selection
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_inputs:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_inputs
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_list:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.stack_list
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_reader:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_reader
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_role:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_role
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging_env.plan
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging_values:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.derived_values
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.subcommand_advice:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommand_advice
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.subcommands:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.supply_calls:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.supply_calls
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.tags:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.tags
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.variables:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.variables
  ansible_collections.monsterstack.swarm.plugins.plugin_utils.vocabulary:
    redirect: ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary
