"""Docker counts a task on a dead node as running; status.yml and doctor.yml do not."""

from typing import Any
from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    doctor,
    status_page,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _swarm_info


def look(state: str, desired: str, counted: int) -> dict[str, Any]:
    """A database whose only task Docker calls running, on a node in this state."""
    spec = {"Name": "shop_db", "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {}}
    counts = {"RunningTasks": counted, "DesiredTasks": 1}
    node = {"Spec": {"Role": "worker", "Availability": "active"}, "Description": {"Hostname": "w1"}}
    task = {"ServiceID": "s", "NodeID": "n", "DesiredState": desired}
    answers = {
        "/info": {"Swarm": {"ControlAvailable": True}},
        "/services": [{"ID": "s", "Spec": spec, "ServiceStatus": counts}],
        "/nodes": [{"ID": "n", **node, "Status": {"State": state, "Addr": "192.0.2.1"}}],
        "/tasks": [{"ID": "t", **task, "Status": {"State": "running"}}],
    }
    return _swarm_info.read_swarm(Mock(get=lambda path, **_query: answers.get(path, [])))


@pytest.mark.parametrize(
    ("state", "desired", "counted", "running", "shown"),
    [
        ("ready", "running", 1, 1, ["running"]),
        ("unknown", "running", 1, 1, ["running"]),
        ("down", "running", 1, 0, ["lost"]),
        ("down", "shutdown", 1, 0, []),
        ("down", "shutdown", 0, 0, []),
    ],
    ids=["ready", "an election", "just died", "given up", "an engine that counts right"],
)
def test_a_task_runs_only_on_a_live_node(
    state: str, desired: str, counted: int, running: int, shown: list[str]
) -> None:
    found = look(state, desired, counted)
    assert [task["state"] for task in found["tasks"]] == shown
    [service] = status_page.make_view(found, "m1", 0)["stacks"][0]["services"]
    assert (service["running"], service["level"]) == (running, "good" if running else "bad")
    case = doctor.Case([], {}, {"m1": {**found, "answers": True}}, 0)
    findings = doctor.check_services(case, doctor.Explained())
    assert [one.where for one in findings] == ([] if running else ["service shop_db"])


@pytest.mark.parametrize("wanted", [False, True])
def test_shared_networks_are_checked_only_on_request(wanted: bool) -> None:
    answers = {"/info": {"Swarm": {"ControlAvailable": True}}}
    engine = Mock(get=lambda path, **_query: answers.get(path, []))
    assert ("neighbours" in _swarm_info.read_swarm(engine, wanted)) is wanted
