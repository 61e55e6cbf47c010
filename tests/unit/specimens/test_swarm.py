"""What earlier versions have stored in Swarm keeps its meaning: records, pins, jobs and moves."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import drift
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host, recovery_record
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import state
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history, rollback
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    migrated,
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.source import Source
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import FORMAT
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    deployable,
    move_record,
    volumes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.changes import entries_of
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, objects
from tests.specimens.files import loaded

every_format = pytest.mark.parametrize("number", range(1, 8))


def read(number):
    swarm = loaded(number, "swarm.json")
    return swarm, read_migrated(swarm["configs"]), history.running_state(swarm["services"], "shop")


def actions(record, running):
    return {entry["action"] for entry in entries_of(record["compose"], running, record).values()}


@every_format
def test_a_rollback_passes_a_scaling_and_a_failed_release(number):
    _swarm, records, running = read(number)
    assert [record["tag"] for record in records] == ["4.0", "4.0", "3.0", "2.0", "1.0"]
    assert {record["format"] for record in records} == {FORMAT}
    assert rollback.target("shop", history.summary(records, running, []), None)["number"] == 2
    services = compose.parse(deployable.redeployable(records[3]["compose"])).services
    assert (services["web"].image, services["cache"].image) == ("web:2.0", "cache:1")
    assert history.previous_record(records[3:])["number"] == 1


@every_format
def test_the_last_release_is_neither_deployed_nor_recorded_again(number):
    _swarm, records, running = read(number)
    assert actions(records[0], running) == {"unchanged"}
    given = {"tag": "4.0", "verdict": "converged", "who": "", "when": "", "secrets": []}
    again = history.make_record(6, "shop", running, records[0]["compose"], records[0], **given)
    assert history.known_as(history.placed(again, records), records) == records[0]


@every_format
def test_a_service_that_a_release_has_removed_is_no_drift(number):
    swarm, records, _running = read(number)
    others = [service for service in swarm["services"] if service["ID"] != "web"]
    drifts = drift.find(others, records[1:], {}, lambda _record: {})
    assert [(entry.service, entry.kind) for entry in drifts] == [("web", drift.Kind.REMOVED)]


def test_the_records_of_two_stacks_are_migrated_apart():
    configs = loaded(1, "swarm.json")["configs"] + loaded(1, "cluster.json")["configs"]
    records = read_migrated(configs)
    assert [record["undo"] for record in records if record["number"] == 1] == [None, None]
    assert migrated(records) == records


def test_other_rules_for_a_records_hashes_need_a_new_format():
    _swarm, records, _running = read(4)
    assert (FORMAT, history.sha256(records[0]["config_hashes"])[:16]) == (2, "11101d8a3813ce46")


def test_a_real_cluster_of_the_first_version_has_no_drift_and_no_obsolete_secret():
    cluster = loaded(1, "cluster.json")
    (record,) = read_migrated(cluster["configs"])
    own = [entry for entry in cluster["services"] if "monsterstack_" in entry["Spec"]["Name"]]
    assert actions(record, history.running_state(own, "monsterstack")) == {"unchanged"}
    used = objects.used_names(cluster["services"], "secret")
    assert len(used) == 6
    assert objects.obsolete(cluster["secrets"], used, "secret", []) == {}
    assert host.bound_labels(own)["monsterstack.redis"]["volumes"] == ["monsterstack_redis_data"]


def test_a_pinned_volume_keeps_its_service_on_its_node():
    swarm, records, _running = read(3)
    document = records[0]["compose"]
    volumes.constrain(document["services"]["db"], [])  # as the user's file has it
    cluster = volumes.cluster_of("shop", swarm["nodes"], swarm["services"], [])
    database = compose.parse(volumes.pinned("shop", document, cluster)).services["db"]
    assert [node.name for node in cluster.places(database.constraints)] == ["w2"]


def test_a_scheduled_job_keeps_its_time_and_its_runs():
    swarm = loaded(4, "swarm.json")
    (job,) = state.find_jobs(swarm["services"], swarm["configs"], [], 0)
    assert (job.name, job.pause, job.obstacle) == ("shop_tick", None, "")
    assert (job.schedule.timeout, job.due()) == (300, 1767317400)
    assert [run.result.value for run in job.state.runs] == ["failed", "succeeded"]


def test_a_move_is_known_by_the_proxys_label_and_later_by_its_record():
    assert move_record.current("shop", [], read(6)[0]["services"]) == {"olddb": "shop_main"}
    assert move_record.current("shop", read(7)[0]["configs"], []) == {"olddb": "shop_main"}


def test_a_rehearsal_still_only_reads_and_awaits_the_missing_data():
    record = recovery_record.read(loaded(7, "swarm.json")["configs"])
    assert (record.began, record.only_reads, record.done) == (1767225600, True, ["shop"])
    assert [record.awaits_data(stack) for stack in ("blog", "shop")] == [True, False]


def test_a_release_keeps_its_commit_and_a_second_rollback_does_not_return_to_it():
    _swarm, records, running = read(8)
    assert str(Source.of(records[1])) == 'commit c0ffeec0 "Add prices" with uncommitted edits'
    assert (records[0]["restores"], actions(records[0], running)) == (5, {"unchanged"})
    assert rollback.target("shop", history.summary(records, running, []), None)["number"] == 2
