"""A module passes the backup program's step on to the controller."""

import json
import os
import subprocess
import threading

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import job_progress
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_backup

STEP = "shop_db: dumping its database, 3 MiB"
NO_PROCESS = 2**22 + 1  # above Linux's limit


@pytest.fixture
def file(monkeypatch, tmp_path):
    monkeypatch.setattr(job_progress, "FILE", tmp_path / "progress")
    return job_progress.FILE


@pytest.mark.parametrize(
    "text",
    [None, "[]", json.dumps({"pid": NO_PROCESS, "text": STEP})],
    ids=["an older program", "damaged", "killed"],
)
def test_only_a_running_job_has_a_step(file, text):
    if text:
        file.write_text(text)
    assert job_progress.current() == ""


def test_the_step_of_a_job_that_holds_up_ours_is_shown_as_a_wait(file):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, start_new_session=True) as other:
        file.write_text(json.dumps({"pid": other.pid, "text": STEP}))
        assert job_progress.current(is_child=True) == f"waiting for a backup job ({STEP})"


@pytest.mark.parametrize(
    ("function", "arguments"),
    [(_volume_backup.run, {"jobs": ["backup"]}), (_volume_backup.back_up_stack, {"stack": "shop"})],
    ids=["a job", "a stack"],
)
def test_the_step_is_the_status_while_the_module_waits(file, monkeypatch, function, arguments):
    statuses, is_shown = [], threading.Event()

    def status(text):
        statuses.append(text)
        if text:
            is_shown.set()

    def run(_command):
        file.write_text(json.dumps({"pid": os.getpid(), "text": STEP}))
        assert is_shown.wait(10)
        return 0, "", ""

    monkeypatch.setattr(job_progress, "POLL_SECONDS", 0.001)
    monkeypatch.setattr(job_progress.progress, "status", status)
    monkeypatch.setattr(_volume_backup.commands, "run", run)
    monkeypatch.setattr(_volume_backup.node_program, "CONFIG", file.parent)
    function(check_mode=False, **arguments)
    assert (STEP in statuses, statuses[-1]) == (True, "")
