---
# Every command that a message of this collection or its docs advise, and what shows that obeying at once is
# safe. test_remedies.py collects the commands from the sources and fails for one that is missing here.
#   test: FILE::NAME    obeys it, or shows when it is named and believed
#   reads: true         changes nothing; the gate reads the playbook, or knows the command
#   destroys: FILE::NAME  takes something away on purpose; no message says it, and it is refused without a confirmation
#   compared: FILE::NAME  what the docs compare this collection with; no message says it
# `where` are the only files that may say it, for what takes something away: another place needs another proof.
docker config inspect: {reads: true}
docker exec cat: {reads: true}
docker info: {reads: true}
docker inspect: {reads: true}
docker node inspect: {reads: true}
docker node ls: {reads: true}
docker ps: {reads: true}
docker service logs: {reads: true}
docker service ls: {reads: true}
docker service ps: {reads: true}
docker stack ls: {reads: true}
docker stats: {reads: true}
docker swarm unlock-key: {reads: true}
docker system df: {reads: true}
journalctl -u docker: {reads: true}
docker commit:
  test: "tests/unit/plugins/test_backup.py::test_no_data_are_overwritten"
# Containers that Swarm did not make; without -f and -v, so nothing that runs and no volume.
docker rm:
  test: "tests/unit/plugins/test_node_archive.py::test_a_container_that_has_stopped_holds_its_volume"
  where: [plugins/module_utils/cluster/backup.py]
docker stop:
  test: "tests/unit/plugins/test_backup.py::test_no_data_are_overwritten"
  where: [plugins/module_utils/cluster/backup.py]
docker image prune:
  test: "molecule/sight/tests/test_doctor.py::test_what_is_advised_for_a_full_disk_takes_nothing_away"
  where: [docs/disaster.md, plugins/module_utils/watch/diagnosis.py]
docker node update --label-add:
  test: "molecule/nodes/tests/test_nodes.py::test_a_pin_that_somebody_took_off_is_not_given_to_another_node"
  where: [docs/nodes.md, plugins/module_utils/cluster/pins.py]
docker node update --label-rm:
  test: "molecule/nodes/tests/test_nodes.py::test_data_are_moved_to_another_node"
  where: [docs/nodes.md, plugins/module_utils/cluster/pins.py]
docker save: {test: "molecule/single/tests/test_single.py::test_loaded_from_an_archive"}
docker secret create: {test: "molecule/stacks/tests/test_plain.py::test_what_is_missing_in_the_swarm_is_created_as_advised"}
docker config create: {test: "molecule/stacks/tests/test_plain.py::test_what_is_missing_in_the_swarm_is_created_as_advised"}
# Of a job that hangs, after a look at its log.
docker service rm:
  test: "tests/unit/plugins/test_node_modules.py::test_a_migration_of_an_interrupted_run_is_not_stopped_halfway"
  where: [plugins/modules/job_absent.py]
docker service scale: {test: "molecule/disaster/tests/test_disaster.py::test_a_second_archive_goes_into_the_restored_cluster"}
docker service update --force:
  test: "molecule/sight/tests/test_doctor.py::test_a_service_that_is_forced_keeps_its_data"
  where: [docs/disaster.md, docs/nodes.md, plugins/module_utils/watch/diagnosis.py]
docker stack deploy: {compared: "tests/unit/test_remedies.py::test_no_message_advises_what_destroys_on_purpose"}
docker swarm leave:
  test: "molecule/nodes/tests/test_nodes.py::test_a_worker_that_leaves_comes_back_with_labels_and_data"
  where: [plugins/module_utils/checks/hosts.py]
# In backup.py only for workers of a swarm that has no state any more, and for managers whose state was copied away.
docker swarm leave --force:
  test: "tests/unit/plugins/test_cluster.py::test_who_may_have_the_last_copy_is_not_told_to_leave"
  where:
    - docs/troubleshooting.md
    - plugins/module_utils/cluster/backup.py
    - plugins/module_utils/cluster/plan.py
    - plugins/module_utils/cluster/recovery.py
cp -a:
  test: "tests/unit/plugins/test_backup.py::test_a_restore_tells_nobody_to_give_up_state"
  where: [plugins/module_utils/cluster/backup.py]
docker network create: {test: "tests/unit/plugins/test_lint_rules.py::test_what_breaks_which_rule"}
docker volume create: {test: "molecule/nodes/tests/test_nodes.py::test_data_are_moved_to_another_node"}
# Around the move of its data, by maintenance.yml.
systemctl start docker:
  test: "molecule/maintenance/tests/test_maintenance.py::test_dockers_data_move_to_another_disk"
systemctl stop docker:
  test: "molecule/maintenance/tests/test_maintenance.py::test_dockers_data_move_to_another_disk"
  where: [docs/nodes.md]
systemctl restart docker:
  test: "molecule/engines/tests/test_engines.py::test_nothing_was_lost"
  where: [plugins/module_utils/engine/host.py, plugins/module_utils/watch/diagnosis.py]
doctor.yml: {reads: true}
lint.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_lint_finds_nothing"}
locks.yml: {reads: true}
maintenance.yml: {test: "molecule/maintenance/tests/test_maintenance.py::test_reboot_every_node"}
maintenance_page.yml: {test: "molecule/edge/tests/test_edge.py::test_a_maintenance_page"}
node_remove.yml: {test: "molecule/nodes/tests/test_nodes.py::test_a_node_is_removed_and_added"}
node_replace.yml: {test: "molecule/nodes/tests/test_nodes.py::test_a_reinstalled_machine_takes_its_place"}
recover_quorum.yml: {test: "molecule/disaster/tests/test_disaster.py::test_two_of_three_managers_are_lost"}
restart.yml:
  test: "molecule/rollout/tests/test_rollouts.py::test_restart"
  where: [README.md, docs/command-line.md, docs/rollouts.md]
restore.yml: {test: "molecule/disaster/tests/test_disaster.py::test_restore_onto_empty_machines"}
rollback.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_roll_back"}
rolling_update.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_a_good_release"}
scale.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_scale"}
site.yml: {test: "molecule/default/tests/test_site.py::test_a_second_run_changes_nothing"}
-e build: {test: "molecule/rollout/tests/test_rollouts.py::test_a_tag_that_does_not_exist"}
-e state: {test: "molecule/edge/tests/test_edge.py::test_a_maintenance_page"}
-e message: {test: "molecule/edge/tests/test_edge.py::test_a_maintenance_page"}
-e allow: {test: "molecule/edge/tests/test_edge.py::test_a_maintenance_page"}
-e confirm:
  test: "molecule/rollout/tests/test_rollouts.py::test_teardown"
  where: [docs/command-line.md, docs/rollouts.md, docs/stacks.md, plugins/module_utils/checks/refusals.py]
-e aside:
  test: "tests/unit/plugins/test_node_archive.py::test_data_are_moved_aside_and_nothing_is_removed"
  where: [docs/disaster.md, plugins/module_utils/cluster/backup.py, plugins/modules/node_archive.py]
-e data=lost:
  test: "tests/unit/plugins/test_pins.py::test_data_are_given_up_only_where_the_machine_has_none"
  where: [docs/nodes.md, plugins/module_utils/cluster/pins.py, plugins/module_utils/cluster/plan.py]
-e dead:
  test: "tests/unit/test_dead_nodes.py::test_a_machine_that_is_called_dead_is_asked"
  where:
    - docs/command-line.md
    - docs/disaster.md
    - docs/nodes.md
    - plugins/module_utils/checks/refusals.py
    - plugins/module_utils/cluster/backup.py
    - plugins/module_utils/cluster/pins.py
    - plugins/module_utils/cluster/plan.py
    - plugins/module_utils/watch/diagnosis.py
# In adoption.py and docs/stacks.md it takes nothing away: tests/unit/test_adoption.py obeys it.
# In node_drain.py it moves tasks off a node; quorum is never forced: tests/unit/plugins/test_node_modules.py.
-e force:
  test: "tests/unit/plugins/test_backup.py::test_two_managers_that_are_left_are_kept_too"
  where:
    - docs/disaster.md
    - docs/nodes.md
    - docs/rollouts.md
    - docs/stacks.md
    - plugins/module_utils/checks/stacks.py
    - plugins/module_utils/cluster/backup.py
    - plugins/module_utils/release/adoption.py
    - plugins/modules/node_drain.py
-e without:
  test: "tests/unit/test_restore.py::test_a_stack_begins_empty_by_its_own_word"
  where: [docs/disaster.md, plugins/module_utils/cluster/backup.py]
-e new_credentials:
  test: "tests/unit/test_credentials.py::test_new_credentials_leave_what_must_never_change"
  where: [docs/disaster.md, plugins/lookup/certificates.py, plugins/module_utils/cluster/credentials.py]
-e release_lock:
  test: "molecule/locks/tests/test_locks.py::test_a_lock_is_freed_by_name"
  where: [docs/nodes.md]
-e swarm:
  destroys: "tests/unit/test_teardown.py::test_a_swarm_does_not_end_with_the_stacks_of_others"
  where: [docs/nodes.md, docs/rollouts.md]
-e volumes:
  destroys: "molecule/rollout/tests/test_rollouts.py::test_teardown"
  where: [docs/rollouts.md, docs/stacks.md]
-e do: {test: "molecule/maintenance/tests/test_maintenance.py::test_reboot_every_node"}
-e node: {test: "molecule/nodes/tests/test_nodes.py::test_a_node_is_removed_and_added"}
-e backup_identity_file: {test: "tests/unit/test_restore.py::test_what_opens_archives_may_be_elsewhere"}
-e archive: {test: "molecule/disaster/tests/test_disaster.py::test_restore_onto_empty_machines"}
-e stack: {test: "tests/unit/plugins/test_node_archive.py::test_data_are_not_overwritten"}
-e survivor: {test: "molecule/disaster/tests/test_disaster.py::test_two_of_three_managers_are_lost"}
-e lock_wait: {test: "molecule/locks/tests/test_locks.py::test_no_maintenance_beside_a_release"}
-e probe_from: {test: "molecule/firewall/tests/test_bastion.py::test_a_manager_asks"}
-e tag: {test: "molecule/rollout/tests/test_rollouts.py::test_a_good_release"}
-e frontend: {test: "molecule/rollout/tests/test_rollouts.py::test_scale"}
# Only in the docs.
adopt.yml: {test: "molecule/adoption/tests/test_adoption.py::test_it_is_taken_over_without_a_restart"}
exec.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_a_command_in_a_task"}
logs.yml: {reads: true}
-e cmd: {test: "tests/unit/plugins/test_phrases.py::test_a_phrase_is_whole"}
-e grep: {test: "tests/unit/plugins/test_phrases.py::test_a_phrase_is_whole"}
-e replicas: {test: "tests/unit/test_words.py::test_what_a_playbook_refuses"}
-e lines: {test: "tests/unit/plugins/test_logs.py::test_merged"}
-e since: {test: "tests/unit/test_words.py::test_what_a_playbook_refuses"}
audit.yml: {reads: true}
backup.yml: {test: "molecule/disaster/tests/test_disaster.py::test_backup"}
command_line.yml: {reads: true}
help.yml: {reads: true}
in_turn.yml: {test: "tests/unit/test_remedies.py::test_a_part_does_nothing_alone"}
probe.yml: {reads: true}
rebalance.yml: {test: "molecule/nodes/tests/test_nodes.py::test_a_node_is_removed_and_added"}
release.yml: {test: "tests/unit/test_remedies.py::test_a_part_does_nothing_alone"}
releases.yml: {reads: true}
rotate_ca.yml: {test: "molecule/disaster/tests/test_disaster.py::test_a_new_ca"}
rotate_secrets.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_a_secret_is_renewed"}
stop.yml:
  test: "molecule/rollout/tests/test_rollouts.py::test_stop_and_start"
  where: [README.md, docs/command-line.md, docs/rollouts.md]
start.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_stop_and_start"}
status.yml: {reads: true}
survey.yml: {reads: true}
teardown.yml: {test: "molecule/rollout/tests/test_rollouts.py::test_teardown"}
-e canary: {test: "molecule/rollout/tests/test_rollouts.py::test_a_good_canary_goes_on"}
-e duration: {test: "molecule/rollout/tests/test_rollouts.py::test_probe_alone"}
-e fail_on_loss: {test: "molecule/rollout/tests/test_rollouts.py::test_probe_alone"}
-e playbook: {test: "tests/unit/test_words.py::test_help_needs_no_inventory"}
-e newer: {test: "tests/unit/test_reports.py::test_newer_images_are_asked_for_where_they_are_built_by_others"}
-e offline: {test: "tests/unit/test_lint.py::test_whom_a_lint_asks"}
-e page: {test: "molecule/sight/tests/test_status.py::test_nodes_services_tasks_and_releases_are_there"}
-e probe_dir: {test: "molecule/rollout/tests/test_rollouts.py::test_probe_alone"}
-e rebalance: {test: "molecule/locks/tests/test_locks.py::test_nobody_works_beside_a_maintenance"}
-e release: {test: "molecule/rollout/tests/test_rollouts.py::test_roll_back_to_a_number"}
-e report: {test: "molecule/sight/tests/test_doctor.py::test_a_well_cluster"}
-e serial: {test: "molecule/rollout/tests/test_rollouts.py::test_two_tasks_at_once"}
-e service: {test: "tests/unit/plugins/test_node_modules.py::test_one_service_is_restarted_by_either_of_its_names"}
-e services: {test: "molecule/rollout/tests/test_rollouts.py::test_the_registry_goes_down"}
-e table: {test: "molecule/sight/tests/test_security.py::test_the_benchmark_passes_and_the_document_says_the_same"}
