"""A controller without /proc, as macOS is: the real ps tells about real processes."""

import os
import shutil
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks import RunLocks

pytestmark = pytest.mark.skipif(not shutil.which("ps"), reason="needs ps (Debian: procps)")


@pytest.fixture
def process(monkeypatch):
    monkeypatch.setattr(lock, "HAS_PROC", False)
    monkeypatch.setattr(lock, "_stat", lambda *_args: [])
    with subprocess.Popen(["sleep", "60"], start_new_session=True) as started:
        yield started
        started.kill()


def test_a_killed_lock_owner_is_detected_as_gone(process):
    since = lock.begun(process.pid)
    assert lock.runs(process.pid, since)
    assert not lock.runs(process.pid, "Thu_Jan_1_00:00:00_1970"), "another one has its id"
    process.kill()
    os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
    assert not lock.runs(process.pid, since), "a zombie"
    process.wait()
    assert not lock.runs(process.pid, since)


def test_end_keeper_terminates_the_lock_keeper_process(process, tmp_path):
    (tmp_path / "monsterstack-locks.keeper").write_text(f"{process.pid} {lock.begun(process.pid)}")
    RunLocks(os.getpid(), tmp_path).end_keeper()
    assert process.wait(10) == -15
