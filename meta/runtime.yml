---
# 2.23 drops the nodes' Python 3.9, and may change the internals that plugin_utils/_compat.py uses.
requires_ansible: ">=2.22.0,<2.23.0"

# For module_defaults: what is set for a group holds for each of its modules.
action_groups:
  engine: # all that take docker_host, sorted
    - _asset_volumes
    - _certificate_wait
    - _cis_checks
    - _container_save
    - _containers
    - _database_copy
    - _database_move
    - _database_password
    - _database_reopen
    - _database_upgrade
    - _database_writes
    - _dump_hold
    - _engine
    - _files
    - _guest_commands
    - _host_firewall
    - _host_info
    - _image_info
    - _images_supply
    - _instance_openings
    - _kernel_settings
    - _new_proxy_wait
    - _node_archive
    - _node_certificate
    - _node_checkup
    - _node_drain
    - _patches
    - _pgcluster
    - _ports
    - _postgres_seed
    - _private_site
    - _recovery_data
    - _recovery_state
    - _registry_expire
    - _registry_logins
    - _registry_prune
    - _registry_refill
    - _rehearsal_return
    - _release_act
    - _release_begin
    - _release_finish
    - _release_plan
    - _release_step
    - _release_unwatched
    - _replacement_state
    - _scheduled_jobs
    - _service_spread
    - _stack
    - _stack_absent
    - _stack_adoption
    - _stack_data
    - _stack_lock
    - _stack_obstacles
    - _stack_release
    - _stack_secrets
    - _stored_login
    - _swarm
    - _swarm_ca
    - _swarm_info
    - _swarm_members
    - _swarm_unlock
    - _task_cause_info
    - _volume_backup
    - _volume_backup_info
    - _volume_copy
    - _volume_file
    - _volume_import
    - _volume_keep
    - _volume_move_plan
    - _volume_probe
    - _volume_restore
    - _volume_services
    - stack_verdict

# These modules share an action. _print_failure prints why the module fails, and _volume_restore also its events.
# _swarm_ca passes lock_owner, and prints a failure and the result's lines. _service_spread also prints events.
plugin_routing:
  modules:
    _asset_volumes:
      action_plugin: monsterstack.swarm._print_failure
    _cis_checks:
      action_plugin: monsterstack.swarm._print_failure
    _containers:
      action_plugin: monsterstack.swarm._print_failure
    _database_copy:
      action_plugin: monsterstack.swarm._service_spread
    _database_move:
      action_plugin: monsterstack.swarm._print_failure
    _database_reopen:
      action_plugin: monsterstack.swarm._service_spread
    _database_upgrade:
      action_plugin: monsterstack.swarm._volume_restore
    _engine:
      action_plugin: monsterstack.swarm._print_failure
    _files:
      action_plugin: monsterstack.swarm._print_failure
    _image_info:
      action_plugin: monsterstack.swarm._print_failure
    _kernel_settings:
      action_plugin: monsterstack.swarm._print_failure
    _new_proxy_wait:
      action_plugin: monsterstack.swarm._print_failure
    _node_certificate:
      action_plugin: monsterstack.swarm._print_failure
    _patches:
      action_plugin: monsterstack.swarm._print_failure
    _ports:
      action_plugin: monsterstack.swarm._print_failure
    _postgres_seed:
      action_plugin: monsterstack.swarm._print_failure
    _recovery_data:
      action_plugin: monsterstack.swarm._print_failure
    _recovery_state:
      action_plugin: monsterstack.swarm._print_failure
    _registry_logins:
      action_plugin: monsterstack.swarm._print_failure
    _registry_prune:
      action_plugin: monsterstack.swarm._service_spread
    _registry_refill:
      action_plugin: monsterstack.swarm._volume_restore
    _rehearsal_return:
      action_plugin: monsterstack.swarm._service_spread
    _replacement_state:
      action_plugin: monsterstack.swarm._print_failure
    _scheduled_jobs:
      action_plugin: monsterstack.swarm._print_failure
    _stack:
      action_plugin: monsterstack.swarm._print_failure
    _stack_adoption:
      action_plugin: monsterstack.swarm._print_failure
    _stack_data:
      action_plugin: monsterstack.swarm._print_failure
    _stack_obstacles:
      action_plugin: monsterstack.swarm._service_spread
    _stack_secrets:
      action_plugin: monsterstack.swarm._print_failure
    _swarm:
      action_plugin: monsterstack.swarm._print_failure
    _swarm_info:
      action_plugin: monsterstack.swarm._print_failure
    _swarm_members:
      action_plugin: monsterstack.swarm._swarm_ca
    _swarm_unlock:
      action_plugin: monsterstack.swarm._print_failure
    _volume_backup:
      action_plugin: monsterstack.swarm._volume_restore
    _volume_backup_info:
      action_plugin: monsterstack.swarm._print_failure
    _volume_copy:
      action_plugin: monsterstack.swarm._volume_restore
    _volume_file:
      action_plugin: monsterstack.swarm._print_failure
    _volume_import:
      action_plugin: monsterstack.swarm._print_failure
    _volume_keep:
      action_plugin: monsterstack.swarm._service_spread
    _volume_move_plan:
      action_plugin: monsterstack.swarm._print_failure
    _volume_services:
      action_plugin: monsterstack.swarm._service_spread
