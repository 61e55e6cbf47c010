"""The watch reports what the real runner of scheduled jobs has recorded."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs.state import Pause
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.notifications import (
    Receiver,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schedule import Schedule
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import job_runs, program
from tests.unit.jobs.test_runner import START, Swarm

TITLE = "The job shop_mail has failed or missed a run"


@pytest.fixture
def watched(monkeypatch, tmp_path):
    """Return a function that runs both programs, and returns (minute, is the end) of messages."""
    monkeypatch.setattr(program, "CLUSTER_SPARE", tmp_path / "spare")
    monkeypatch.setattr(program.expiry, "read_registry_certificates", dict)
    monkeypatch.setattr(program.Watch, "_services", lambda *_args: program.Observation())

    def run(when, minutes, failing=(), without_timer=(), without_quorum=()):
        swarm, sent = Swarm(Schedule(f"@every {when}m", timeout=1500)), []

        def deliver(_url, _headers, body, _seconds):
            event = json.loads(body)
            assert event["title"].endswith(TITLE)
            assert "secret" not in event["text"]
            sent.append(((swarm.now - START) // 60, event["succeeded"]))

        def write(_watch, _config, text):
            stored["Spec"]["Labels"][program.LABEL] = text

        stored = {"Spec": {"Labels": {program.LABEL: "{}"}}}
        monkeypatch.setattr(program, "deliver_to", deliver)
        monkeypatch.setattr(program.Watch, "_write_config", write)
        for minute in sorted(set(range(1, minutes)) - set(without_quorum)):
            swarm.now, begun = START + 60 * minute, len(swarm.tasks)
            if minute not in without_timer:
                swarm.tick(minute)
            if len(swarm.tasks) > begun:
                swarm.end("failed" if minute in failing else "complete")
                swarm.tasks[-1]["Status"]["Err"] = "a secret"
            watch = program.Watch(swarm, [Receiver("webhook", "http://hook.test")], swarm.now)
            watch._watch_cluster({}, [], [*swarm.get("/configs"), stored])
            assert watch._is_complete
        return sent

    return run


HISTORIES = {
    "all is well": (10, {}, []),
    "two failures": (10, {"failing": [10, 20]}, [(11, False), (40, True)]),
    "every second run fails": (2, {"failing": range(2, 21, 2)[::2]}, [(3, False), (28, True)]),
    "a lost quorum": (10, {"without_quorum": range(5, 25)}, [(25, False), (35, True)]),
    "a dead timer": (30, {"without_timer": range(5, 45)}, [(39, False), (45, True)]),
    "a late start": (30, {"without_timer": range(5, 37)}, []),
}


@pytest.mark.parametrize(("when", "faults", "expected"), HISTORIES.values(), ids=HISTORIES)
def test_a_bad_run_is_reported_once_and_then_its_end(watched, when, faults, expected):
    assert watched(when, 50, **faults) == expected


@pytest.mark.parametrize(
    ("changes", "stays_open"),
    [
        ({"pause": Pause.STOPPED}, True),
        ({"is_locked": True}, True),
        ({"pause": Pause.REMOVED}, False),
    ],
    ids=["stopped", "locked", "removed"],
)
def test_a_job_that_may_not_run_is_not_overdue(changes, stays_open):
    job, later = Swarm().job(), START + 3600
    assert job_runs.of_jobs([job], later).problems
    vars(job).update(changes)
    seen = job_runs.of_jobs([job], later)
    assert (seen.problems, seen.has_missed("job/shop_mail")) == ({}, stays_open)
