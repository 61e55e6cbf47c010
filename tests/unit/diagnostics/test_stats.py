"""Resource use of tasks, from a recorded sample of a real engine."""

import copy
import json
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import stats

RECORDED = json.loads(
    (Path(__file__).parents[1] / "recorded/stats.json").read_text(encoding="utf-8")
)
FIRST, LIMITS = RECORDED["stats"], RECORDED["HostConfig"]
# Two seconds later, after half a second of CPU time.
SECOND = copy.deepcopy(FIRST) | {"read": FIRST["read"].replace(":52.", ":54.")}
SECOND["cpu_stats"]["cpu_usage"]["total_usage"] += 500_000_000
ENDED = {"read": "0001-01-01T00:00:00Z", "cpu_stats": {}, "memory_stats": {}}


def task(**more: Any) -> dict[str, Any]:
    numbers = stats.measure(FIRST, SECOND, LIMITS) or {}
    return {**stats.identity(RECORDED["container"]), **numbers, **more}


def test_resource_use_is_computed_from_recorded_engine_stats() -> None:
    assert task() == {
        "stack": "",
        "service": "registry",
        "task": "registry.1",
        "cpus": 0.25,
        "cpus_limit": 1.0,
        "memory": 70103040 - 48443392,
        "memory_limit": 256 * 2**20,
        "pids": 6,
        "pids_limit": None,
        "net_in": 111787304 + 1122,
        "net_out": 914559,
        "disk_read": 466944,
        "disk_written": 110673920,
    }


@pytest.mark.parametrize(
    ("config", "limits"),
    [
        ({"Memory": 0, "NanoCpus": 0, "CpuQuota": -1, "PidsLimit": -1}, (None, None, None)),
        ({"CpuQuota": 30000, "CpuPeriod": 100000, "PidsLimit": 200}, (0.3, None, 200)),
    ],
    ids=["none", "a quota"],
)
def test_cpu_memory_and_pid_limits_are_read_from_the_host_config(
    config: dict[str, int], limits: tuple[Any, ...]
) -> None:
    found = stats.measure(FIRST, SECOND, config) or {}
    assert (found["cpus_limit"], found["memory_limit"], found["pids_limit"]) == limits


@pytest.mark.parametrize(
    ("stack", "service", "wanted"),
    [
        ("", "", True),
        ("shop", "web", True),
        ("", "shop_web", True),
        ("edge", "web", False),
        ("shop", "db", False),
    ],
)
def test_tasks_are_filtered_by_stack_and_service(stack: str, service: str, wanted: bool) -> None:
    assert stats.is_wanted({"stack": "shop", "service": "shop_web"}, stack, service) == wanted


@pytest.mark.parametrize(
    ("second", "expected"),
    [(SECOND, [task()]), (ENDED, []), (None, [])],
    ids=["runs", "ended", "removed"],
)
def test_a_sample_skips_tasks_that_end_between_samples(
    monkeypatch: pytest.MonkeyPatch, second: Any, expected: list[Any]
) -> None:
    monkeypatch.setattr(stats, "SAMPLE_SECONDS", 0)
    session = Mock()
    session.get.return_value = [RECORDED["container"]]
    session.call.side_effect = [[FIRST], [second], [RECORDED]]
    assert stats.sample(session, "", "") == expected


def test_the_report_marks_limits_and_names_missing_nodes() -> None:
    full = task(task="registry.10", memory=250 * 2**20, cpus=7.0, cpus_limit=None)
    found = stats.report({"m1": [full], "w1": [task(task="registry.9")], "w2": None, "w3": []})
    assert [(one["node"], one["near_limit"]) for one in found["tasks"]] == [
        ("w1", []),
        ("m1", ["memory"]),
    ]
    assert found["missing"] == ["w2"]
    lines = stats.lines(found)
    assert "25% of 1 CPU" in lines[1]
    assert "98% of 256 MiB" in lines[2]
    assert "w2" in lines[-1]
