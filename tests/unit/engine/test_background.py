"""A node's work after a run."""

import fcntl
import os

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import background
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.waiting import wait_until
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import problems


def test_the_work_holds_its_lock_and_its_failure_is_reported_once(tmp_path, monkeypatch):
    monkeypatch.setattr(background, "BUSY", tmp_path / "busy")
    monkeypatch.setattr(background, "FAILURES", tmp_path / "failures")
    monkeypatch.setattr(background, "_log", lambda _priority, _text: None)
    os.mkfifo(gate := tmp_path / "gate")

    def work():
        raise OSError(gate.read_text())

    def is_idle():
        with open(background.BUSY, "rb") as busy:
            try:
                fcntl.flock(busy, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return False
        return True

    background.start("clean-up", work)
    with gate.open("w") as opened:
        assert not is_idle()
        opened.write("the disk: it is full")
    assert wait_until(is_idle, 60, 0.05)
    found = problems.of_background("m1", background.failed_subjects()).problems.values()
    assert [problem.title for problem in found] == ["m1: the clean-up after a release failed"]
    line = "The clean-up after an earlier release has failed: the disk: it is full"
    assert (background.take_failures(), background.take_failures()) == ([line], [])
