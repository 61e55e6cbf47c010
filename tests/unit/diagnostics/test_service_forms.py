"""Status and doctor are quiet on every healthy form of service, as a real engine described them."""

import copy
import json
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    doctor,
    doctor_discovery,
    status,
    status_page,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import modes, networks
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.exits import (
    NEVER_ENTRY,
    NEVER_LABEL,
)
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import NOW, Cluster

RECORDED = json.loads((Path(__file__).parents[1] / "recorded/service_forms.json").read_text())
HEALTHY = [
    *("dnsrr", "hostport", "host", "udp", "zero", "job", "global-job"),
    *("retried", "everywhere", "hourly", "hourly-global", "updated"),
]


def cluster_with(form, change=lambda _service, _tasks: None):
    """A cluster that runs one of the recorded services on w1."""
    name = f"forms_{form}"
    recorded = copy.deepcopy(RECORDED)
    (service,) = [one for one in recorded["services"] if one["Spec"]["Name"] == name]
    tasks = [
        one | {"NodeID": "id-w1"} for one in recorded["tasks"] if one["ServiceID"] == service["ID"]
    ]
    change(service, tasks)
    cluster = Cluster()
    cluster.status["services"] = status.summarise_services([service], tasks, {"id-w1"})
    cluster.status["tasks"] = status.summarise_tasks(tasks, {service["ID"]: name}, {"id-w1"})
    for checkup in cluster.checkups.values():
        checkup.update(networks={}, tasks=[], published={"8005": "open", "8006": "closed"})
    seen = {k: v for k, v in networks.parse_services(recorded["network"]).items() if k == name}
    view = {
        "services": seen,
        "names": recorded["names"],
        "reached": {f"10.0.1.{number}": "closed" for number in range(255)},
    }
    cluster.checkups["w1"].update(
        networks={"forms_default": view},
        tasks=[one["ID"] for one in tasks if one["Status"]["State"] == "running"],
        listening=recorded["listening"],
    )
    return cluster


def diagnosed(cluster):
    """Without the notice that the cluster has one manager."""
    return [one for one in doctor.diagnose(cluster.case()) if one.where != "raft"]


def findings(cluster):
    return [(one.level, one.where) for one in diagnosed(cluster)]


def problems(cluster):
    answer = {**cluster.status, "nodes": [], "certificates": [], "locks": [], "releases": {}}
    return status_page.make_view(answer, "m1", NOW)["problems"]


@pytest.mark.parametrize("form", HEALTHY)
def test_a_healthy_service_has_no_finding(form):
    cluster = cluster_with(form)
    assert findings(cluster) == []
    assert problems(cluster) == []


def ran_for_days(_service, tasks):
    for task in tasks:
        task["CreatedAt"] = "2026-01-01T00:00:00Z"


def ran_for_hours(_service, tasks):
    for task in tasks:
        task["CreatedAt"], task["Status"]["Timestamp"] = (
            f"2026-01-01T{hour}:00:00Z" for hour in (10, 15)
        )


@pytest.mark.parametrize(
    "labels",
    [{NEVER_LABEL: NEVER_ENTRY}, {modes.RUNS_ONCE: "true", status.STACK_LABEL: "shop"}],
    ids=["restart: no", "job"],
)
def test_a_long_job_that_completed_has_no_finding(labels):
    def change(service, tasks):
        service["Spec"]["Labels"] = labels
        ran_for_hours(service, tasks)

    cluster = cluster_with("retried", change)
    assert (findings(cluster), problems(cluster)) == ([], [])


@pytest.mark.parametrize("form", ["retried", "everywhere"])
def test_a_task_that_has_done_its_work_is_no_replica(form):
    (service,) = cluster_with(form).status["services"]
    assert (service["running"], service["desired"], bool(service["completed"])) == (0, 0, True)


@pytest.mark.parametrize("form", ["retried", "everywhere"])
def test_an_ended_worker_is_a_problem_in_status_and_the_doctor(form):
    cluster = cluster_with(form, ran_for_days)
    (finding,) = diagnosed(cluster)
    assert finding.level == "error"
    assert "tasks run: a task has exited with 0" in finding.problem
    assert [problem["text"] for problem in problems(cluster)] == [
        f"forms_{form}: {finding.problem}"
    ]


def publishes(service, _tasks):
    service["Endpoint"] = {"Ports": [{"PublishedPort": 80, "TargetPort": 80}]}


def restarts_at_once(service, _tasks):
    service["Spec"]["TaskTemplate"]["RestartPolicy"]["Delay"] = 5 * 10**9


def last_run_failed(_service, tasks):
    max(tasks, key=lambda task: task["CreatedAt"])["Status"]["State"] = "failed"


UNHEALTHY = {
    "it failed": ["bad-once"],
    "its scheduled run failed": ["bad-hourly"],
    "an earlier run is not an excuse": ["updated", last_run_failed],
    "a server that a reboot stopped": ["retried", ran_for_days],
    "a server that a reboot stopped on its first day": ["retried", ran_for_hours],
    "a server that exits with 0": ["retried", publishes],
    "a port without a task": ["once"],
    "a restart loop": ["hourly", restarts_at_once],
}


@pytest.mark.parametrize("given", UNHEALTHY.values(), ids=UNHEALTHY)
def test_a_service_that_should_run_is_still_reported(given):
    cluster = cluster_with(*given)
    assert ("error", f"service forms_{given[0]}") in findings(cluster)
    assert problems(cluster)


@pytest.mark.parametrize(
    ("listening", "level"), [([8000], "notice"), ([], "error")], ids=["one of two", "none"]
)
def test_a_port_without_a_listener_is_not_blamed_on_the_mesh(listening, level):
    cluster = cluster_with("unused")
    cluster.checkups["w1"]["listening"] = {"forms_unused": listening}
    (found,) = diagnosed(cluster)
    assert found.level == level
    assert "9000" in found.problem
    assert "--force" not in found.remedy


def test_a_published_port_that_fails_despite_a_listener_is_blamed_on_the_mesh():
    cluster = cluster_with("unused")
    cluster.checkups["w1"]["listening"] = {"forms_unused": [8000, 9000]}
    (found,) = diagnosed(cluster)
    assert "--force" in found.remedy


@pytest.mark.parametrize(
    ("answer", "right"), [(["10.0.1.101"], True), (["10.0.1.99"], False), ("no address", False)]
)
def test_a_truncated_dns_response_may_have_only_some_tasks(answer, right):
    tasks = [f"10.0.1.{number}" for number in range(100, 140)]
    assert (doctor_discovery._check_name("w1/web", "web", "net", answer, [tasks]) == []) is right


@pytest.mark.parametrize(("labels", "missing"), [({}, 0), ({status.STACK_LABEL: "shop"}, 1)])
def test_a_missing_task_counts_for_a_stack_job_but_not_a_one_off_command(labels, missing):
    spec = {"Name": "shop_job", "Labels": {modes.RUNS_ONCE: "true", **labels}}
    counts = {"RunningTasks": 0, "DesiredTasks": 1}
    summary = status.summarise_service({"ID": "s1", "Spec": spec, "ServiceStatus": counts})
    assert summary["desired"] - summary["running"] == missing
    assert not status.has_no_place(summary)
