---
# The destructive commands that a message or a page advises. test_remedies.py fails for one that is missing here.
#   test: FILE::NAME      follows the advice, or shows when it is given, and checks that no data is lost
#   destroys: FILE::NAME  destroys on purpose and needs a confirmation; only the docs may mention it
#   compared: FILE::NAME  the docs name it as what the tested playbook replaces; no message may advise it
#   where                 the source files whose messages may advise it; another place needs another proof
# Containers that Swarm did not make; without -f and -v, so nothing that runs and no volume.
docker rm:
  test: "tests/unit/backup/test_node_archive.py::test_a_stopped_container_blocks_a_restore_unless_it_is_a_swarm_task"
  where:
    - plugins/module_utils/backup/archive_restore.py
docker stop:
  test: "tests/unit/backup/test_archive_plan.py::test_no_data_are_overwritten"
  where:
    - plugins/module_utils/backup/archive_restore.py
docker image prune:
  test: "molecule/hosts/tests/test_07_doctor.py::test_lost_endpoints_are_named_and_the_advice_keeps_the_data"
  where:
    - plugins/module_utils/diagnostics/disks.py
docker builder prune:
  test: "benchmarks/aging/retention.py::check_growth"
  where:
    - plugins/module_utils/diagnostics/disks.py
docker node update --label-add:
  test: "molecule/cluster/tests/test_6_nodes.py::test_a_pin_on_no_node_or_on_two_moves_no_data"
  where:
    - plugins/module_utils/lint/data.py
    - plugins/module_utils/release/pins.py
docker node update --label-rm:
  test: "molecule/cluster/tests/test_6_nodes.py::test_a_pin_on_no_node_or_on_two_moves_no_data"
  where:
    - plugins/module_utils/release/pins.py
# Of a job that hangs, after a look at its log.
docker service rm:
  test: "tests/unit/nodes/test_modules.py::test_a_leftover_migration_job_is_removed_only_after_it_completes"
  where:
    - plugins/module_utils/release/leftover_job.py
docker service update --force:
  test: "molecule/hosts/tests/test_07_doctor.py::test_lost_endpoints_are_named_and_the_advice_keeps_the_data"
  where:
    - plugins/module_utils/diagnostics/doctor_discovery.py
    - plugins/module_utils/diagnostics/doctor_services.py
docker swarm leave:
  test: "molecule/cluster/tests/test_6_nodes.py::test_a_removed_manager_and_a_worker_that_left_come_back_with_labels_and_data"
  where:
    - plugins/module_utils/preflight/hosts.py
# In archive_restore.py only for workers of a swarm that has no state any more, and for managers whose state was copied away.
docker swarm leave --force:
  test: "tests/unit/nodes/test_plan.py::test_a_node_that_may_hold_the_last_raft_log_is_not_told_to_leave"
  where:
    - plugins/module_utils/backup/archive_restore.py
    - plugins/module_utils/nodes/plan.py
    - plugins/module_utils/nodes/quorum_recovery.py
# For hidden_code.py, tests/unit/dialect/test_hidden_code.py runs it and finds the volume's other files.
cp -a:
  test: "tests/unit/backup/test_archive_plan.py::test_a_restore_never_advises_discarding_the_state_of_a_manager"
  where:
    - plugins/module_utils/backup/archive_restore.py
    - plugins/module_utils/lint/hidden_code.py
systemctl stop docker:
  test: "molecule/cluster/tests/test_4_maintenance.py::test_dockers_data_moves_to_another_disk_without_loss"
systemctl restart docker:
  test: "molecule/cluster/tests/test_3_managers.py::test_a_hung_engine_is_named_and_the_advised_restart_loses_nothing"
  where:
    - plugins/module_utils/hosts/dockerd.py
    - plugins/module_utils/diagnostics/doctor_credentials.py
    - plugins/module_utils/diagnostics/doctor_discovery.py
    - plugins/module_utils/diagnostics/doctor_network.py
    - plugins/module_utils/diagnostics/doctor_nodes.py
    - plugins/module_utils/diagnostics/doctor_services.py
-e confirm:
  test: "molecule/release/tests/test_1_adoption.py::test_a_teardown_needs_the_stacks_name_and_removes_data_only_on_request"
  where:
    - plugins/module_utils/preflight/refusals.py
-e prune:
  test: "tests/volume_backup/test_registry.py::test_only_images_that_nothing_names_go"
  where:
    - plugins/modules/_registry_prune.py
-e aside:
  test: "tests/unit/backup/test_node_archive.py::test_data_are_moved_aside_and_nothing_is_removed"
  where:
    - plugins/module_utils/volumes/imports.py
    - plugins/module_utils/backup/archive_restore.py
    - plugins/modules/_node_archive.py
-e data=lost:
  test: "tests/unit/nodes/test_pins.py::test_data_loss_is_accepted_only_if_the_node_is_dead_or_has_no_data"
  where:
    - plugins/module_utils/release/pins.py
    - plugins/module_utils/postgres/creation.py  # tests/unit/postgres/test_stack.py::test_no_cluster_is_created_while_data_may_still_exist
    - plugins/module_utils/recovery/plan.py  # tests/unit/recovery/test_recover.py::test_the_recovery_plan_contains_only_the_remaining_steps
    - plugins/plugin_utils/calls/replacement.py  # tests/unit/nodes/test_replacement.py::test_data_without_a_backup_needs_consent
    - plugins/module_utils/volumes/lost_report.py  # tests/unit/nodes/test_replacement.py::test_data_waits_for_a_lost_repository_until_it_is_given_up
-e dead:
  test: "tests/unit/nodes/test_dead_nodes.py::test_facts_are_gathered_from_a_node_declared_dead_if_it_responds"
  where:
    - plugins/module_utils/preflight/refusals.py
    - plugins/module_utils/backup/archive_restore.py
    - plugins/module_utils/release/pins.py
    - plugins/module_utils/nodes/removals.py
    - plugins/module_utils/diagnostics/doctor_nodes.py
    - plugins/module_utils/engine/replacement_record.py
# In adoption.py it takes nothing away: tests/unit/release/test_adoption_playbook.py obeys it.
# In node_drain.py it moves tasks off a node; quorum is never forced: tests/unit/nodes/test_modules.py.
# In data.py it removes nothing: molecule/cluster/tests/test_5_storage.py finds the old data afterwards.
# In images/request.py it only builds a missing tag, and in _new_proxy_wait.py it only opens two ports.
-e force:
  test: "tests/unit/backup/test_archive_plan.py::test_a_backup_with_two_managers_warns_of_the_brief_quorum_loss"
  where:
    - plugins/plugin_utils/images/request.py
    - plugins/module_utils/lint/data.py
    - plugins/module_utils/preflight/stacks.py
    - plugins/module_utils/backup/archive_plan.py
    - plugins/module_utils/release/adoption.py
    - plugins/modules/_new_proxy_wait.py
    - plugins/modules/_node_drain.py
-e without:
  test: "tests/unit/backup/test_restore.py::test_starting_a_stack_empty_needs_the_without_variable_and_not_force"
  where:
    - plugins/plugin_utils/calls/recovery.py  # this and the next only after finding that PostgreSQL has no backup
    - plugins/module_utils/recovery/plan.py
    - plugins/module_utils/backup/archive_restore.py
-e new_credentials:
  test: "tests/unit/credential/test_plan.py::test_new_credentials_keep_immutable_secrets"
  where:
    - plugins/lookup/certificates.py
    - plugins/module_utils/credential/plan.py
-e release_lock:
  test: "molecule/release/tests/test_2_rollouts.py::test_a_release_keeps_its_lock_and_the_same_command_finishes_it_after_a_kill"
-e swarm:
  destroys: "tests/unit/release/test_teardown.py::test_removing_the_swarm_is_rejected_while_other_stacks_run"
-e volumes:
  destroys: "molecule/release/tests/test_1_adoption.py::test_a_teardown_needs_the_stacks_name_and_removes_data_only_on_request"
docker stack rm:
  compared: "molecule/release/tests/test_1_adoption.py::test_a_teardown_needs_the_stacks_name_and_removes_data_only_on_request"
docker volume rm:
  compared: "molecule/release/tests/test_1_adoption.py::test_a_teardown_needs_the_stacks_name_and_removes_data_only_on_request"
# Only the exported credentials, which git and the moved directory still have.
rm -f:
  test: "molecule/pipeline/tests/test_1_controllers.py::test_the_manuals_new_credentials_lock_a_former_colleague_out"
