"""Every start of the engine clears systemd's start limit."""

import re

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import unit
from tests.unit.playing import PROJECT


class Systemd:
    """A unit that rejects the fourth start since its counter was reset, as Docker's does."""

    def __init__(self, state):
        self.state, self.starts, self.memberships = state, 0, []

    def run(self, command):
        if command[1] == "reset-failed":
            self.starts = 0
        elif command[1] != "stop":
            self.starts += 1
            if self.starts > 3:
                return 1, "", "Job for docker.service failed: start-limit-hit\n"
            self.memberships.append(self.state.exists())
        return 0, "", ""


@pytest.fixture
def systemd(tmp_path, monkeypatch):
    (tmp_path / "swarm").mkdir()
    made = Systemd(tmp_path / "swarm/docker-state.json")
    made.state.write_text("member")
    monkeypatch.setattr(commands, "run", made.run)
    monkeypatch.setattr("signal.signal", lambda *_: None)
    return made


@pytest.mark.parametrize("words", [["start"], ["restart"], ["enable", "--now"]], ids=" ".join)
def test_the_engine_starts_even_at_the_systemd_start_limit(systemd, words):
    systemd.starts = 3
    unit.systemctl(*words, unit.SERVICE)
    assert systemd.memberships == [True]


def test_a_start_outside_the_swarm_keeps_the_state(systemd, tmp_path):
    with unit.outside_swarm(tmp_path):
        assert systemd.state.read_text() == "member"
    assert systemd.memberships == [False]


def test_a_failure_outside_the_swarm_restarts_the_member(systemd, tmp_path):
    with pytest.raises(unit.UnitError), unit.outside_swarm(tmp_path):
        raise unit.UnitError
    assert systemd.memberships == [False, True]


def test_no_ansible_task_starts_the_engine_directly():
    start = re.compile(r"name: docker(\.service)?\n +state: (re)?started|(re)?start,? docker\.s")
    files = [file for top in ("roles", "playbooks") for file in (PROJECT / top).rglob("*.yml")]
    assert len(files) > 100
    assert [file for file in files if start.search(file.read_text())] == []
