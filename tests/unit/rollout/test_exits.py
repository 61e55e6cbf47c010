"""Which tasks that exit with 0 have done their work, and how the others are started again."""

import base64
import json
import time

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import worker_restart
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import workers
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import stored
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import exits
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from tests.unit.dialect.test_translation import MAIN, read
from tests.unit.release.test_outcome import planned

RELEASED = 1030
# Stored releases have the label with this spelling.
SAYS_NO = {"monsterstack.swarm.deferred": "deploy.restart_policy.condition"}
UNDECLARED = {**SAYS_NO, workers.UNDECLARED: "true"}


def at(second):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(second))


def service(name="mailer", condition="on-failure", labels=(), args=()):
    template = {"RestartPolicy": {"Condition": condition}, "ContainerSpec": {"Args": list(args)}}
    labels = {exits.STACK_LABEL: "shop", **dict(labels)}
    spec = {"Name": f"shop_{name}", "Labels": labels, "TaskTemplate": template}
    return {"ID": "s", "Spec": spec, "Version": {"Index": 7}}


def task(start, end, state="complete", desired="shutdown", slot=1):
    status = {"State": state, "Timestamp": at(end)}
    return {"CreatedAt": at(start), "Status": status, "DesiredState": desired, "Slot": slot}


# Each row: the service, its tasks, and whether a worker is down.
EXITS = {
    "it ended during its release": ({}, [task(1000, 1025)], False),
    "it outlasted its release": ({}, [task(1000, 1040)], True),
    "a Compose service without restart": ({"labels": UNDECLARED}, [task(1000, 1040)], True),
    "a quick script after a start": ({}, [task(2000, 2003)], False),
    "a slow script ends a second time": ({}, [task(1000, 1040), task(1100, 1140)], False),
    "a worker ends a second time": ({}, [task(1000, 9000), task(9100, 9140)], True),
    "an update stopped its earlier task": (
        {},
        [task(900, 990, "shutdown"), task(1000, 1040)],
        True,
    ),
    "it ran long before its release": ({}, [task(0, 1000)], True),
    "a slow script by name": ({"name": "db-seed"}, [task(1000, 1300)], False),
    "a long import with restart: no": ({"labels": SAYS_NO}, [task(1000, 9000)], False),
    "a worker by name": ({"name": "worker", "condition": "none"}, [task(1000, 1005)], True),
    "a worker by command": ({"args": ["rq", "worker"]}, [task(1000, 1005)], True),
    "Swarm replaces it": ({"condition": "any"}, [task(1000, 1040)], False),
    "it runs again": ({}, [task(1000, 1040), task(1100, 1101, "running", "running")], False),
    "it was scaled away": ({}, [task(1000, 1040, desired="remove")], False),
}


@pytest.mark.parametrize(("given", "tasks", "is_down"), EXITS.values(), ids=EXITS)
def test_an_ended_task_is_a_worker_or_finished_work(given, tasks, is_down):
    assert bool(exits.ended_workers(service(**given), tasks, RELEASED)) is is_down


@pytest.mark.parametrize(
    ("name", "body", "may_end", "is_watched"),
    [
        ("worker", {}, False, False),
        ("jobs", {"command": "celery -A shop worker -l info"}, False, False),
        ("worker", {"command": "rq worker --burst"}, True, True),
        ("worker", {"restart": "no"}, True, False),
        ("init-worker", {}, True, True),
        ("mailer", {}, True, True),
    ],
)
def test_a_compose_worker_is_always_restarted(tmp_path, name, body, may_end, is_watched):
    stack = read(tmp_path, {MAIN: {"services": {name: {"image": "app:1", **body}}}})
    parsed = compose.parse(stack.document).services[name]
    assert (parsed.may_end, workers.UNDECLARED in parsed.labels) == (may_end, is_watched)


@pytest.mark.parametrize(
    ("reasons", "restarted"), [(["ended"], ["web"]), (["image", "ended"], []), (["image"], [])]
)
def test_a_release_restarts_a_worker_that_it_does_not_replace(reasons, restarted):
    change = {"action": "changed", "reasons": reasons, "changes": [], "unjudged": False}
    assert planned(compared={"plan": {"web": change}}).prepare.workers == restarted


class Swarm:
    def __init__(self, tasks):
        record = {"number": 1, "verdict": "converged", "when": at(RELEASED)}
        data = base64.b64encode(json.dumps(record).encode())
        config = {"Spec": {"Labels": {stored.RELEASE_LABEL: "1"}, "Data": data}}
        self.lists = {"/services": [service(labels=UNDECLARED)], "/tasks": tasks}
        self.lists["/configs"], self.counts = [config], []

    def get(self, path, **_query):
        return self.lists[path]

    def post(self, _path, spec, version):
        self.counts.append((spec["TaskTemplate"]["ForceUpdate"], version))


TICKS = {
    "a worker": ([task(1000, 1040)], "other", [(1, "7")]),
    "a script": ([task(1000, 1005)], "other", []),
    "a locked stack": ([task(1000, 1040)], "shop", []),
    "a replica runs": ([task(1000, 1040), task(1000, 1001, "running", "running", 2)], "other", []),
}


@pytest.mark.parametrize(("tasks", "locked", "updates"), TICKS.values(), ids=TICKS)
def test_the_timer_restarts_only_an_ended_worker(monkeypatch, tasks, locked, updates):
    held = type("Lock", (), {"stack": locked, "end": 2000})
    monkeypatch.setattr(worker_restart.lock, "find_all", lambda _engine: [held])
    swarm = Swarm(tasks)
    worker_restart.tick(swarm, 1100)
    assert swarm.counts == updates
