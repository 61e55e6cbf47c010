"""The doctor names why a task died, and a release knows that the registry's node is dead."""

from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor_services
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_case import (
    Case,
    Explained,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.context import (
    dead_holders,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_ends import TaskEnd

NOW, MIB = 1795560000.0, 2**20


def findings(ends, running=1):
    service = {"full_name": "shop_web", "mode": "replicated", "stopped": False}
    service |= {"running": running, "desired": 1, "update": {"state": ""}}
    checkups = {"m1": {"task_ends": [asdict(end) for end in ends]}}
    case = Case([], checkups, {"m1": {"answers": True, "nodes": [], "services": [service]}}, NOW)
    return doctor_services.check_services(case, Explained())


def task(age, limit, killed, service="shop_web"):
    return TaskEnd(service, age and NOW - age, limit * MIB, killed)


KILLS = {
    "restarted": ([task(0, 64, False), task(60, 64, True)], ["warning"]),
    "only-a-worker": ([task(0, 64, True)], ["warning"]),
    "the-node-is-full": ([task(0, 0, False), task(60, 0, True)], ["warning"]),
    "limit-raised": ([task(0, 128, False), task(60, 64, True)], ["notice"]),
    "limit-removed": ([task(0, 0, False), task(60, 64, True)], ["notice"]),
    "days-ago": ([task(0, 64, False), task(200_000, 64, True)], []),
    "another-end": ([task(0, 64, False), task(60, 64, False)], []),
    "a-removed-service": ([task(60, 64, True, "shop_old")], []),
}


@pytest.mark.parametrize(("ends", "levels"), KILLS.values(), ids=KILLS)
def test_a_kill_for_lack_of_memory_is_a_finding(ends, levels):
    assert [finding.level for finding in findings(ends)] == levels


def test_the_remedy_for_a_service_that_cannot_start_names_the_cause():
    (finding,) = findings([TaskEnd("shop_web", NOW, 0, False, ["/start.sh has CRLF"])], running=0)
    assert finding.remedy == "/start.sh has CRLF."


@pytest.mark.parametrize(
    ("holders", "present", "dead"),
    [
        ({"m1": "down"}, ["m2"], ["m1"]),
        ({"m1": "ready"}, ["m2"], []),  # only SSH fails
        ({"m1": "down"}, ["m1", "m2"], []),  # it has just come back
        ({}, ["m2"], []),
    ],
)
def test_the_registry_node_is_dead_only_if_swarm_and_ssh_both_lose_it(holders, present, dead):
    nodes = [{"hostname": n, "status": s, "labels": {"r": "true"}} for n, s in holders.items()]
    nodes.append({"hostname": "m2", "status": "ready", "labels": {}})
    assert dead_holders(nodes, "r", present) == dead
