"""A job starts, is awaited and is removed in one call, against a mock engine."""

import os
from dataclasses import dataclass, field, replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.modes import RUNS_ONCE
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    early_steps,
    services,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.early_steps import StepCall
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.secret_mask import (
    with_masked_logs,
)
from tests.unit.mock_engine import engine

__all__ = ["engine"]

LOG = b"3 tables made with hunter2-long and sesame\n"
NODE = {"ID": "n1", "Status": {"State": "ready"}, "Description": {"Hostname": "m1"}, "Spec": {}}
TEMPLATE = {
    "ContainerSpec": {"Image": "web:2", "Env": ["TOKEN=hunter2-long"]},
    "RestartPolicy": {"Condition": "none"},
}
SPEC = {
    "Name": "shop_migrate",
    "Labels": {RUNS_ONCE: "true"},
    "Mode": {"Replicated": {"Replicas": 1}},
    "TaskTemplate": TEMPLATE,
}


@dataclass
class Swarm:
    """Has at most one job. `states` are those of its task, one for each listing of all tasks."""

    host: str
    states: list[str] = field(default_factory=list)
    coming: list[str] = field(default_factory=lambda: ["starting", "running", "complete"])
    deployed: dict[str, object] = field(default_factory=lambda: {"changed": True})
    events: list[str] = field(default_factory=list)

    def run(self, *_client):
        """Stands for the step's deployment."""
        self.events.append("deployed")
        self.states = [] if self.deployed.get("failed") else list(self.coming)
        return self.deployed

    def services(self, _call):
        service = {"ID": "job", "Spec": SPEC, "Version": {"Index": 3}}
        return [service] if self.states else []

    def tasks(self, call):
        if len(self.states) > 1 and "_up-to-date" not in str(call.query):
            del self.states[0]
        task = {"ID": "t1", "ServiceID": "job", "NodeID": "n1", "Slot": 1, "Spec": TEMPLATE}
        status = {"Err": "task: non-zero exit (1)", "ContainerStatus": {"ContainerID": "c1"}}
        return [
            {**task, "DesiredState": "running", "Status": {**status, "State": state}}
            for state in self.states[:1]
        ]

    def remove(self, _call):
        self.events.append(f"removed when {self.states[0]}")
        self.states = []
        return {}

    def results(self, count=1, owner=None, **options):
        call = replace(StepCall("shop", ["migrate"], True, 30, self), **options)
        return early_steps.run_steps([call] * count, self.host, "docker", owner)


@pytest.fixture
def swarm(engine):
    made = Swarm(f"unix://{engine.server_address}")
    engine.routes |= {
        "GET /services": made.services,
        "GET /tasks": made.tasks,
        "GET /nodes": [NODE],
        "GET /tasks/t1/logs": b"\x01\0\0\0" + len(LOG).to_bytes(4, "big") + LOG,
        "DELETE /services/job": made.remove,
    }
    return made


def test_a_good_job_is_removed_and_its_log_is_returned_without_secrets(swarm):
    (result,) = swarm.results()
    assert swarm.events == ["deployed", "removed when complete"]
    assert (result["verdict"], result["changed"], "failed" in result) == ("converged", True, False)
    masked = with_masked_logs(result, lambda line: line.replace("sesame", "?"))
    assert masked["report"][1:] == ["    migrate | 3 tables made with ******** and ?"]
    assert "sesame" not in str(masked)


@pytest.mark.parametrize(("optional", "steps"), [(False, 1), (True, 2)])
def test_a_failed_job_is_removed_and_stops_the_steps_unless_it_is_optional(swarm, optional, steps):
    swarm.coming = ["running", "failed"]
    results = swarm.results(2, optional=optional)
    assert swarm.events == ["deployed", "removed when failed"] * steps
    assert [bool(result.get("failed")) for result in results] == [not optional] * steps
    assert "3 tables made" in results[0]["report"][-1]


def test_a_job_that_times_out_is_removed_before_the_failure_returns(swarm):
    swarm.coming = ["running"]
    (result,) = swarm.results(timeout=0)
    assert (result["failed"], result["verdict"]) == (True, "pending")
    assert swarm.events == ["deployed", "removed when running"]


def test_a_rejected_deployment_fails_with_dockers_error(swarm):
    swarm.deployed = {"changed": False, "failed": True, "rc": 1, "stderr": "invalid memory value"}
    assert swarm.results(2) == [{**swarm.deployed, "lines": []}]


def test_an_earlier_runs_job_ends_before_the_new_one_starts(swarm):
    swarm.states = ["running", "running", "running", "complete"]
    (result,) = swarm.results()
    assert swarm.events == ["removed when complete", "deployed", "removed when complete"]
    assert result["lines"] == ["shop_migrate of an earlier run is removed"]


def test_an_earlier_runs_job_that_does_not_end_is_left_alone(swarm, monkeypatch):
    monkeypatch.setattr(services, "attempts", lambda *_limits: [True])
    swarm.states = ["running"]
    (result,) = swarm.results()
    assert "must not be stopped halfway" in result["msg"]
    assert (result["failed"], swarm.events) == (True, [])


def test_a_run_without_its_lock_removes_nothing_and_goes_no_further(swarm, monkeypatch):
    monkeypatch.setattr(lock, "MISSING_SECONDS", 0)
    (result,) = swarm.results(2, owner={"pid": 1})
    assert (result["failed"], result["report"][-1]) == (True, lock.LOST)
    assert swarm.events == ["deployed"]


@pytest.mark.parametrize("is_closed", [False, True])
def test_a_module_goes_on_only_while_its_controller_reads(swarm, monkeypatch, is_closed):
    reading, writing = os.pipe()
    monkeypatch.setattr(early_steps, "STDOUT", writing)
    with open(reading, "rb") as controller, open(writing, "wb"):
        if is_closed:
            controller.close()
        (result,) = swarm.results()
    assert (bool(result.get("failed")), len(swarm.events)) == (is_closed, 1 if is_closed else 2)
