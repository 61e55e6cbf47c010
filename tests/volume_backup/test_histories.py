"""In any history, the last snapshot with data stays, and a restore takes it or asks."""

import json
import os
import subprocess
from unittest import mock

import pytest
from hypothesis import HealthCheck, seed, settings
from hypothesis.stateful import run_state_machine_as_test

from tests.volume_backup.histories import DAY, Histories
from tests.volume_backup.memory_restic import MemoryRestic

# For a longer search: HISTORIES=2000 HISTORIES_SEED=1 pytest …
SEED = int(os.environ.get("HISTORIES_SEED", "0"))
QUICK = settings(
    max_examples=int(os.environ.get("HISTORIES", "60")),
    stateful_step_count=20,
    deadline=None,
    database=None,
    suppress_health_check=list(HealthCheck),
)
# Each of these ends with a restore, which must not ask.
KNOWN = {
    "a rehearsal": [("rehearse", False), "write", "timer", "spare_timer"],
    "a rehearsal that took over": [("rehearse", True), "write", "timer", "spare_timer"],
    "a change of servers": ["change_servers", "write", "timer", "old_backup"],
    "a wipe": [("wipe", True, False), "timer"],
    "a second wipe": [("wipe", True, False), "timer", ("wipe", True, False), "timer"],
    "a wipe after a recovery": [
        *[("wipe", False, True), "timer", "restore", "write", "timer"],
        ("wipe", False, False),
    ],
    "a replaced node, months ago": [("replace_node", "m2"), ("time_passes", 200)],
}


def test_any_history_keeps_and_restores_the_last_data():
    run_state_machine_as_test(seed(SEED)(Histories), settings=QUICK)


@pytest.mark.parametrize("steps", KNOWN.values(), ids=KNOWN)
def test_a_known_history_restores_without_a_question(steps):
    machine = Histories()
    try:
        machine.start(is_database=False)
        for step in steps:
            name, *arguments = [step] if isinstance(step, str) else step
            getattr(machine, name)(*arguments)
        assert machine.plan(machine.production)["errors"] == []
        machine.restore()
    finally:
        machine.teardown()


@pytest.mark.extended
def test_the_stand_in_forgets_what_restic_forgets(tmp_path):
    def restic(*words):
        environment = {**os.environ, "RESTIC_PASSWORD": "x", "TZ": "UTC"}
        command = ["restic", "--no-cache", "-r", tmp_path / "repository", *words]
        return subprocess.run(command, env=environment, check=True, capture_output=True).stdout

    def removed(output):
        return sorted(one["time"] for group in json.loads(output) for one in group["remove"] or ())

    memory, file = MemoryRestic(), tmp_path / "file"
    file.touch()
    restic("init")
    for hours, tags in (
        (0, "a"),
        (30, "a,b"),
        (900, "a,b"),
        (924, "a"),
        (948, "a,b"),
        (949, "a,b"),
    ):
        words = ["backup", "--host", "h", "--tag", tags, str(file)]
        with mock.patch("time.time", return_value=20 * DAY + hours * 3600):
            memory.run(["restic", *words])
        at = next(reversed(memory.snapshots.values()))["time"]
        restic(*words, "--time", at.replace("T", " ").removesuffix("Z"))
    for tags in ("a", "a,b"):
        keep = ["--keep-last=1", "--keep-daily=2", "--keep-monthly=1"]
        words = ["forget", "--dry-run", "--json", "--tag", tags, "--group-by", "host,paths", *keep]
        assert removed(restic(*words)) == removed(memory.run(["restic", *words])[1]) != []
