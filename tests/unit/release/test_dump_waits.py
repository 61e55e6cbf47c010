"""A job waits for the dumps of the MySQL servers that it can reach, and nothing else waits."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import node_program
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import invoke
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import dump_waits
from ansible_collections.monsterstack.swarm.plugins.modules import _dump_hold
from roles.volume_backup.files.swarm_backup import cli
from tests.unit.release.test_outcome import CHANGED, NEW_IMAGE, STEP, planned


def dump(stack, *networks, delays_jobs=True):
    return {"stack": stack, "networks": networks, "delays_jobs": delays_jobs}


HOSTS = {
    "m1": {"backups": {"dumps": {"shop_pg": dump("shop", delays_jobs=False)}}},
    "w1": {"backups": {"dumps": {"shop_db": dump("shop", "shop_back")}}},
    "w2": {"backups": {"dumps": {"staging_db": dump("staging", "staging_default")}}},
    "w3": {"backups": {"dumps": {"data_db": dump("data", "data_default", "mysql")}}},
    "without backups": {"backups": None},
    "down": {},
}
NETWORKS = {"sql": {"external": True, "name": "mysql"}, "mysql": {}}
OWN = {"w1": ["shop_db"]}
# Each row: the request, the step, the job's networks, and the dumps that the step waits for.
WAITS = {
    "its own stack": ({}, STEP, [], OWN),
    "a shared network": ({}, STEP, ["sql"], {**OWN, "w3": ["data_db"]}),
    "its own network of that name": ({}, STEP, ["mysql"], OWN),
    "a step that is no job": ({}, {**STEP, "job": False}, [], None),
    "a rollback": ({"recorded": 1}, STEP, [], None),
    "a stack without MySQL": ({"name": "blog"}, STEP, [], None),
}


def plan_of(asked, steps, networks=()):
    compared = {
        "plan": {"web": NEW_IMAGE},
        "steps": steps,
        "compose": {**CHANGED["compose"], "networks": NETWORKS},
        "jobs": {"migrate": {"networks": networks}},
    }
    return planned({"dumped": dump_waits.dumped_services(HOSTS), **asked}, compared)


@pytest.mark.parametrize(("asked", "step", "networks", "dumps"), WAITS.values(), ids=WAITS)
def test_only_a_job_that_can_reach_a_dumped_server_gets_tasks(asked, step, networks, dumps):
    plan = plan_of(asked, [step], networks)
    assert plan.prepare.steps[0].get("dumps") == dumps
    assert (plan.prepare.prepares, plan.deploy.runs_steps) == (bool(dumps), not dumps)


def test_a_release_without_jobs_has_the_same_plan_beside_a_dumped_server():
    assert plan_of({}, []) == plan_of({"dumped": []}, [])


@pytest.fixture
def node(monkeypatch):
    """`running` has what the backup program prints, once for each of three attempts."""
    node = SimpleNamespace(running=[], events=[])
    monkeypatch.setattr(node_program, "program", lambda *_words: node.running.pop(0))
    monkeypatch.setattr(_dump_hold, "attempts", lambda *_limits: [False, False, True])
    monkeypatch.setattr(_dump_hold.progress, "event", node.events.append)
    return node


@pytest.mark.parametrize("polls", [0, 2])
def test_a_wait_is_announced_once_and_ends_with_the_dump(node, polls):
    node.running = ["shop_db\n"] * polls + ["\n"]
    _dump_hold.wait("shop", ["shop_db"])
    assert not node.running
    assert ["shop_db" in event for event in node.events] == [True] * bool(polls)


def test_a_dump_that_never_ends_keeps_the_job_from_running(node):
    node.running = ["shop_db\n"] * 3
    with pytest.raises(node_program.BackupError, match="shop_db still runs"):
        _dump_hold.wait("shop", ["shop_db"])


@pytest.mark.parametrize("services", [["shop_db"], []])
def test_a_node_with_an_earlier_backup_program_fails_no_release(monkeypatch, services):
    events = []
    monkeypatch.setattr(_dump_hold.progress, "event", events.append)
    monkeypatch.setattr(node_program.commands, "run", lambda _words: (2, "", cli.__doc__))
    result = invoke(_dump_hold.hold, {}, {"stack": "shop", "services": services})
    assert (result, len(events)) == ({"changed": False}, len(services))
