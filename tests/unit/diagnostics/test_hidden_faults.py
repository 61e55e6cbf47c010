"""Status and the doctor name the faults that Swarm's own counts hide."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    doctor,
    status_names,
    status_page,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_status
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import epoch
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.node_names import KnownHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import Route
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import report
from ansible_collections.monsterstack.swarm.plugins.modules import _swarm_info
from tests.unit.diagnostics.test_node_failure import node

WHEN = "2026-10-01T12:00:00Z"
NOW = epoch(WHEN) + 5


def etcd_task(place, desired="running", state="running", error=""):
    status = {"State": state, "Err": error, "Timestamp": WHEN}
    task = {"ID": place + state, "ServiceID": "s", "NodeID": place}
    return {**task, "DesiredState": desired, "Status": status}


REJECTED = etcd_task("m1", "shutdown", "rejected", "mkdir /x: no space left on device")


def read(first_node, tasks):
    """Return swarm_info's result for a global service that runs on m2 and m3."""
    tasks = [*tasks, etcd_task("m2"), etcd_task("m3")]
    counts = {
        "RunningTasks": sum(task["Status"]["State"] == "running" for task in tasks),
        "DesiredTasks": sum(task["DesiredState"] == "running" for task in tasks),
    }
    spec = {"Name": "postgres_etcd", "Mode": {"Global": {}}, "TaskTemplate": {}}
    answers = {
        "/info": {"Swarm": {"ControlAvailable": True}, "DockerRootDir": "/"},
        "/services": [{"ID": "s", "Spec": spec, "ServiceStatus": counts}],
        "/nodes": [first_node, node("m2"), node("m3")],
        "/tasks": tasks,
    }
    return _swarm_info.read_swarm(Mock(get=lambda path, **_query: answers.get(path, [])))


COUNTS = {
    "awaits its restart": (node("m1"), [REJECTED, etcd_task("m1", "ready", "ready")], (2, 3)),
    "is not restarted": (node("m1"), [REJECTED], (2, 3)),
    "has just failed": (node("m1"), [etcd_task("m1", state="failed")], (2, 3)),
    "runs again": (node("m1"), [REJECTED, etcd_task("m1")], (3, 3)),
    "its node was drained since": (node("m1", availability="drain"), [REJECTED], (2, 2)),
}


@pytest.mark.parametrize(("first_node", "tasks", "counts"), COUNTS.values(), ids=COUNTS)
def test_a_global_task_that_cannot_start_is_counted(first_node, tasks, counts):
    status = read(first_node, tasks)
    (service,) = status["services"]
    assert (service["running"], service["desired"]) == counts
    case = doctor.Case([], {}, {"m1": {**status, "answers": True}}, NOW)
    assert len(doctor.check_services(case, doctor.Explained())) == counts[1] - counts[0]


DISKS = {
    "measured": ([], {"m1": 2**20}, NOW, ["m1: its disk has 1 MiB left"]),
    "a task's error": ([REJECTED], {}, NOW, ["m1: a task failed with 'no space left on device'"]),
    "freed since": ([REJECTED], {"m1": 2**30}, NOW, []),
    "an old error": ([REJECTED], {}, NOW + 3600, []),
}


@pytest.mark.parametrize(("tasks", "free", "now", "expected"), DISKS.values(), ids=DISKS)
def test_the_summary_names_a_full_disk(tasks, free, now, expected):
    status = read(node("m1"), tasks)
    assert status["free_bytes"] > 0
    view = status_page.make_view({**status, "free_bytes_by_node": free}, "m2", now)
    texts = [problem["text"] for problem in view["problems"] if "system df" in problem["text"]]
    assert [text.partition(". ")[0] for text in texts] == expected


def test_a_route_without_a_task_is_down_unless_its_service_is_stopped(monkeypatch):
    files = Route("shop", "files", "shop.test", "/files")
    site = Site([files, replace(files, service="stopped", path="/")])
    monkeypatch.setattr(Site, "read", lambda _engine: site)
    results = route_status.request_all(Mock(get=lambda *_path, **_query: []), "", {"shop_files"})
    status = {"routes": list(map(encode, results))}
    assert [(row["url"], row["level"]) for row in route_status.rows(status)] == [(files.url, "bad")]
    (finding,) = route_status.findings(status)
    assert (finding.level, finding.remedy) == ("error", "")


@pytest.mark.parametrize(
    ("member", "advice"), [("m1", "is down"), ("m2", "the log"), ("m4", "has left the swarm")]
)
def test_the_advice_for_a_missing_member_follows_its_node(member, advice):
    hosts = [KnownHost(f"server-{name}", name) for name in ("m1", "m2", "m3")]
    status = status_names.with_inventory_names(read(node("m1", "down"), []), hosts)
    assert status["nodes"][0]["hostname"] == "server-m1"
    problem = f"the member on {member} is not in service"
    reported = {"findings": [{"level": "error", "problem": problem, "remedy": "Read the log."}]}
    (finding,) = report.findings(reported, [], status_names.states_by_hostname(status))
    assert advice in finding.remedy
