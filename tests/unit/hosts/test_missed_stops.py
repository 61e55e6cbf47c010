"""The program that takes a stopping task out of a load balancer, and its installation."""

import importlib
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import workarounds
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import sha256

TABLE = """IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port Forward Weight ActiveConn InActConn
FWM  0000010A rr
  -> 0A00000B:0000      Masq    1      0          7
  -> 0A00000C:0000      Masq    0      2          0
FWM  0000010B rr
FWM  0000010C rr
  -> 0A00000D:0000      Route   1      0          0
"""
BOTH, HELD = {"old": 1, "new": 1}, {"old": 0, "new": 1}


@pytest.fixture
def program(monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).resolve().parents[3] / "roles/docker_engine/files")
    return importlib.import_module("missed_stops")


@pytest.mark.parametrize(
    ("mark", "weights"), [(266, {"10.0.0.11": 1, "10.0.0.12": 0}), (267, {}), (268, {}), (0, {})]
)
def test_only_the_masqueraded_tasks_of_one_service_are_read(program, mark, weights):
    assert program.parse_weights(TABLE, mark) == weights


@pytest.mark.parametrize(
    ("tables", "seconds", "ends", "written"),
    [
        pytest.param([BOTH, HELD, {"new": 1}], 600, False, [0], id="the task exits"),
        pytest.param([BOTH, HELD, BOTH], 600, False, [0], id="a new task has its address"),
        pytest.param([BOTH, HELD, {"old": 0}], 600, False, [0, 1], id="the others exit"),
        pytest.param([BOTH, HELD], -1, False, [0, 1], id="the task stays"),
        pytest.param([BOTH, HELD], 600, True, [0, 1], id="the program ends"),
        pytest.param([{"old": 1, "new": 0}], 600, False, [], id="the last serving task"),
        pytest.param([{"new": 1}], 600, False, [], id="already removed"),
    ],
)
def test_a_stopping_task_gets_weight_zero_only_while_others_serve(
    program, monkeypatch, tables, seconds, ends, written
):
    monkeypatch.setattr(program, "HOLD_SECONDS", seconds)
    weights = []
    backend = SimpleNamespace(
        address="old", weights=iter(tables).__next__, set_weight=weights.append
    )
    program.hold(backend, SimpleNamespace(is_set=lambda: ends, wait=lambda _seconds: ends))
    assert weights == written


def test_only_changed_files_are_written_and_only_with_systemd():
    texts = workarounds.plan({"metrics_timer": False, "files": {}}, {"a.py": "1"})
    seen = {"metrics_timer": True, "files": {path: sha256(text) for path, text in texts.items()}}
    assert workarounds.plan(seen, {"a.py": "1"}) == {}
    assert workarounds.plan(seen, {"a.py": "2"}) == {f"{workarounds.FOLDER}/a.py": "2"}
    assert workarounds.plan({"metrics_timer": None, "files": {}}, {"a.py": "1"}) == {}


@pytest.mark.parametrize(
    ("behind", "running", "starts"),
    [(1, True, True), (0, True, False), (1, False, False)],
    ids=["old engine", "fixed engine", "stopped engine"],
)
def test_the_stopped_workaround_starts_only_on_a_running_affected_engine(
    program, behind, running, starts
):
    texts = workarounds.plan({"metrics_timer": False, "files": {}}, {"a.py": "1"})
    seen = {
        "metrics_timer": True,
        "files": {path: sha256(text) for path, text in texts.items()},
        "engine": {"running": running, "version": f"{program.FIXED_IN - behind}.1.5+dfsg1"},
        "stopped_units": ["swarm-missed-stops.service"],
    }
    assert list(workarounds.plan(seen, {"a.py": "1"})) == ([workarounds.UNIT] if starts else [])
