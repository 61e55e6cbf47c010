"""The backup before a release's jobs, and the record of the jobs that have run."""

import json

import pytest

from tests.unit.function_stand_ins import DEPLOY, RECORD, WAIT
from tests.unit.release import test_recordings
from tests.unit.release.test_outcome import SAME, STEP, planned, running
from tests.unit.release.test_role import JOB, LOG, SERVICE, released, written
from tests.unit.stand_ins import OURS

DATA = {"last": {"number": 4}, "running": {"db": {"replicas": 1, "has_data": True}}}
KEY, ASKED, JOBS = {"backup_before_jobs": True}, {"backup_asked": True}, {"steps": [STEP]}

# Each row: the request, the comparison, and the number that the snapshots get.
BACKUPS = {
    "by default": ({}, JOBS, 0),
    "the key": (KEY, JOBS, 5),
    "the key without a job": (KEY, {}, 0),
    "the option without a job": (ASKED, {}, 5),
    "the option against the key": (KEY | {"backup_asked": False}, JOBS, 0),
    "nothing to release": (ASKED, SAME, 0),
    "a dry run": (ASKED | {"dry": True}, JOBS, 0),
    "a rollback": (KEY | {"recorded": 1, "has_backups": False}, JOBS, 0),
    "a rehearsal": (KEY | {"repeats_jobs": True}, JOBS, 0),
    "a recovery": (KEY | running(**DATA, current=None), JOBS, 0),
    "no volume": (ASKED | running() | {"has_backups": False}, JOBS, 0),
}


@pytest.mark.parametrize(("asked", "compared", "number"), BACKUPS.values(), ids=BACKUPS)
def test_a_release_backs_up_only_when_asked_and_with_data(asked, compared, number):
    plan = planned(running(**DATA) | asked, compared)
    assert (plan.prepare.backup, plan.rejections) == (number, [])
    assert plan.prepare.prepares or not number


@pytest.mark.parametrize("dry", [True, False])
def test_a_cluster_without_backups_rejects_the_release(dry):
    plan = planned(running(**DATA) | KEY | {"has_backups": False, "dry": dry}, JOBS)
    assert "-e backup=false" in plan.rejections[0]


def release(tmp_path, saved, job="converged", **step):
    good = {"number": 1, "tag": "1", "verdict": "converged", "images": {"web": "web:1"}}
    bad = {"number": 2, "verdict": "failed", "images": {}, "jobs": {"migrate": False}, "backup": 2}
    result = {"verdict": job, "report": LOG, "services": {"migrate": SERVICE | {"verdict": job}}}
    answers = {
        f"{OURS}._volume_backup": [({}, saved)],
        WAIT: [({}, result)],
        RECORD: [({}, {"number": 2, "record": bad})],
    }
    plan = {"steps": [JOB | step], "jobs": {"migrate": {"image": "web:2"}}}
    plan["summary"] = {"releases": [good]}
    plan["plan"] = {"web": {"action": "changed", "reasons": ["image"], "changes": []}}
    state = DATA | {"current": good, "last": good, "secrets": []}
    variables = {"stack_running": state, "stack_backup_asked": True}
    return released(tmp_path, answers, plan=plan, **variables)


@pytest.mark.extended
def test_a_failed_job_is_recorded_with_its_backup_and_gets_advice(tmp_path):
    done = release(tmp_path, {"saved": ["shop_db"]}, job="failed")
    assert done.code == 2, done.output
    assert done.order("_volume_backup", DEPLOY, RECORD) == [*["_volume_backup"] * 2, DEPLOY, RECORD]
    asked = [(one["args"]["part"], one["args"]["release"]) for one in done.of("_volume_backup")]
    assert asked == [("databases", 2), ("files", 2)]
    record = done.of(RECORD)[0]["args"]
    assert (record["verdict"], record["jobs"], record["backup"]) == (
        "failed",
        {"migrate": False},
        2,
    )
    assert "Backed up before release 2: shop_db" in done.output
    assert "monsterstack run --stack shop --release 2 migrate -- COMMAND" in done.output
    assert written(tmp_path)[0]["number"] == 2


@pytest.mark.extended
def test_a_failed_read_only_job_gets_no_record_and_no_advice(tmp_path):
    done = release(tmp_path, {"saved": ["shop_db"]}, job="failed", read_only=True)
    assert (done.code, done.of(RECORD)) == (2, []), done.output
    assert "the job migrate did not complete" in done.output
    assert "undo" not in done.output


@pytest.mark.extended
@pytest.mark.parametrize(
    ("saved", "why"),
    [
        ({"failed": True, "msg": "A disk is full"}, "failed: A disk is full"),
        ({"saved": []}, "leave"),
    ],
)
def test_no_job_runs_without_its_backup(tmp_path, saved, why):
    done = release(tmp_path, saved)
    assert (done.code, done.deployments, done.of(RECORD)) == (2, [], []), done.output
    assert why in done.output
    assert "-e stack=shop -e backup=false" in done.output


@pytest.mark.extended
@pytest.mark.parametrize(
    ("key", "options", "code"),
    [(True, [], 2), (False, ["-e", "backup=true"], 2), (True, ["-e", "backup=false"], 0)],
)
def test_the_key_and_the_option_reach_the_plan(tmp_path, monkeypatch, key, options, code):
    """The cluster has no backups, so a release that wants one is rejected."""
    monkeypatch.setitem(test_recordings.RUNNING["running"]["web"], "has_data", True)
    definition = json.dumps({"stack_definition": {"backup_before_jobs": key}})
    files = {**test_recordings.PLAIN, "definition.yml": definition}
    command = (*test_recordings.UPDATE, *options)
    done = test_recordings.release(tmp_path, *command, files=files, compared={"steps": [JOB]})
    assert (done.code, "has no backups" in done.output) == (code, bool(code)), done.output
