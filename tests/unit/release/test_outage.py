"""The capacity check, the plan and the verdict of a release while the worker w2 is down."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host import summarise_node
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import capacity
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import held
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.held import Hold
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import comparison, outage
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import convergence, verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import (
    ACTIVE,
    host,
    seen,
)


def node(name, state="ready"):
    return {
        "ID": name,
        "Spec": {"Role": "worker", "Availability": "active"},
        "Status": {"State": state},
        "Description": {"Hostname": name, "Resources": {"NanoCPUs": 1e9, "MemoryBytes": 2**30}},
    }


NODES = [node("w1"), node("w2", "down")]


def service(name, replicas, cpus, constraints=()):
    template = {"Resources": {"Reservations": {"NanoCPUs": cpus * 1e9}}}
    template["Placement"] = {"Constraints": constraints}
    mode = {"Replicated": {"Replicas": replicas}}
    return {"ID": name, "Spec": {"Name": f"shop_{name}", "Mode": mode, "TaskTemplate": template}}


def tasks_of(entry, running):
    pending = {"Status": {"State": "pending", "Err": "no suitable node"}}
    common = {"ServiceID": entry["ID"], "Spec": entry["Spec"]["TaskTemplate"]}
    return [
        {"ID": f"{entry['ID']}.{slot}", "Slot": slot, "DesiredState": "running", **common}
        | ({"NodeID": "w1", "Status": {"State": "running"}} if slot <= running else pending)
        for slot in range(1, entry["Spec"]["Mode"]["Replicated"]["Replicas"] + 1)
    ]


def body(replicas, cpus, order="start-first", **placement):
    deploy = {"replicas": replicas, "resources": {"reservations": {"cpus": str(cpus)}}}
    deploy |= {"update_config": {"order": order}, "placement": placement}
    return {"image": "web", "deploy": deploy}


def planned(changed, **rows):
    """A row has the running tasks and the body. `foreign` belongs to another stack."""
    services, tasks, bodies, changes = [], [], {}, {}
    for name, (running, given) in rows.items():
        parsed = compose.parse({"services": {name: given}}).services[name]
        services.append(service(name, parsed.replicas, parsed.cpus, parsed.constraints))
        tasks += tasks_of(services[-1], running)
        if name != "foreign":
            bodies[name] = given
            action = "changed" if name in changed.split() else "unchanged"
            changes[name] = {"action": action, "reasons": ["image"]}
    compared = comparison.Comparison(True, [], 0, compose={"services": bodies}, plan=changes)
    return outage.plan("shop", compared, NODES, services, tasks)


WEB, API, DB = body(3, 0.25), body(2, 0.1), (1, body(1, 0.1, "stop-first"))
PINNED = (0, body(1, 0.1, constraints=["node.hostname == w2"]))
PLANS = {
    "all fits": ("web", {"web": (3, WEB)}, {}),
    "web is short": ("web api", {"web": (2, WEB), "api": (2, API), "db": DB}, {"web": Hold(1)}),
    "api is short": (
        "web api",
        {"web": (3, WEB), "api": (1, API), "db": DB},
        {"web": Hold(2), "api": Hold(1)},
    ),
    "no extra task": (
        "web api",
        {"web": (3, WEB), "api": (2, API), "db": PINNED},
        {"web": Hold(2)},
    ),
    "unchanged and short": ("api", {"web": (2, WEB), "api": (2, API), "db": DB}, {"web": Hold(2)}),
    "stop-first": ("web", {"web": (2, body(3, 0.4, "stop-first"))}, {"web": Hold(2)}),
    "the last replica": ("web", {"web": (1, body(2, 0.6))}, {"web": Hold(1, True)}),
    "a limit per node": (
        "web",
        {"web": (2, body(3, 0, max_replicas_per_node=2))},
        {"web": Hold(1)},
    ),
    "another stack waits": (
        "web",
        {"web": (3, WEB), "foreign": (1, body(2, 0.25))},
        {"web": Hold(1)},
    ),
    "no task yet": (
        "api",
        {"web": (3, WEB), "api": (0, body(1, 0.3))},
        {"web": Hold(2), "api": Hold(1)},
    ),
    "no capacity": ("web", {"web": (0, WEB), "foreign": (1, body(1, 0.9))}, None),
    "pinned to the node": ("db", {"db": PINNED}, None),
}


@pytest.mark.parametrize(("changed", "rows", "holds"), PLANS.values(), ids=PLANS)
def test_a_release_keeps_the_replicas_that_swarm_can_replace(changed, rows, holds):
    plan = planned(changed, **rows)
    assert (None if plan.errors else plan.holds) == holds


def test_resuming_a_held_service_restores_its_original_spec():
    own = service("web", 3, 0.25)["Spec"] | {"Labels": {}, "UpdateConfig": {"Order": "start-first"}}
    hold = Hold(1, stop_first=True)
    spec = held.held_spec(held.held_spec(own, Hold(2)), hold)
    deploy = held.held_document({"services": {"web": WEB}}, {"web": hold})["services"]["web"][
        "deploy"
    ]
    assert spec["Mode"]["Replicated"]["Replicas"] == deploy["replicas"] == 1
    assert spec["UpdateConfig"]["Order"] == deploy["update_config"]["order"] == "stop-first"
    assert spec["Labels"] == deploy["labels"]
    assert held.resumed(spec) == own


def snapshot(running=2, replicas=3, nodes=(*NODES,), old=(), state=None):
    web = service("web", replicas, 0.4) | {"UpdateStatus": {"State": state}}
    tasks = tasks_of(web, running)
    current = frozenset(task["ID"] for task in tasks if task["Slot"] not in old)
    return verdict.Snapshot([web], tasks, current, nodes, 1000.0)


def test_the_verdict_names_the_missing_replica_but_a_drain_still_waits():
    now = snapshot()
    result = verdict.Watch("shop").evaluate(now)["web"]
    assert (result.converged, result.final, result.running, result.desired) == (True, True, 2, 3)
    assert "shop_web.3" in result.message
    assert not convergence.evaluate_strength(now.services[0], now, 0).converged


# Another task's desired state, state, node and age, and whether the verdict is final beside it.
OTHER_TASKS = {
    "replaced and stopping": ("shutdown", "running", "w1", 60, False),
    "scaled away and stopping": ("remove", "running", "w1", 60, False),
    "just stopped": ("shutdown", "shutdown", "w1", 1, False),
    "stopped earlier": ("shutdown", "shutdown", "w1", 3, True),
    "stopped by a clock that is far ahead": ("shutdown", "shutdown", "w1", -600, True),
    "on the dead node": ("shutdown", "running", "w2", 60, True),
    "running": ("running", "running", "w1", 1, True),
}


@pytest.mark.parametrize(
    ("desired", "state", "where", "age", "final"), OTHER_TASKS.values(), ids=OTHER_TASKS
)
def test_the_verdict_waits_for_the_capacity_of_a_stopping_task(desired, state, where, age, final):
    now = snapshot()
    status = {"State": state, "Timestamp": f"{datetime.fromtimestamp(now.now - age, UTC):%FT%TZ}"}
    other = {"ID": "x", "ServiceID": "db", "DesiredState": desired, "NodeID": where}
    now = replace(now, tasks=[*now.tasks, other | {"Status": status}])
    result = verdict.Watch("shop").evaluate(now)["web"]
    assert (result.converged, result.final) == (True, final)


UNEXCUSED = {
    "no task runs": {"running": 0, "replicas": 2},
    "too many for the node": {"replicas": 5},
    "no node is down": {"nodes": NODES[:1]},
    "a stale node": {"nodes": [node("w1"), node("w1", "down") | {"ID": "old"}]},
    "an old task runs": {"old": [1]},
    "an old task waits": {"old": [3]},
    "the update goes on": {"state": "updating"},
    "rolled back": {"state": "rollback_completed"},
}


@pytest.mark.parametrize("case", UNEXCUSED.values(), ids=UNEXCUSED)
def test_an_outage_does_not_make_other_failures_count_as_converged(case):
    assert not verdict.Watch("shop").evaluate(snapshot(**case))["web"].converged


@pytest.mark.parametrize(
    ("replicas", "expected"), [(4, ("warning", "place-away")), (5, ("error", "place-room"))]
)
def test_preflight_rejects_only_replicas_that_do_not_fit_with_all_nodes_up(replicas, expected):
    swarm = {**ACTIVE, "node_id": "m1", "nodes": [summarise_node(one) for one in NODES]}
    hosts = [seen("m1", swarm=swarm), seen("w1", cpus=1), host("w2")]
    web = body(replicas, 0.4, constraints=["node.role == worker"])
    found = capacity.check_capacity(compose.parse({"services": {"web": web}}), hosts, ["shop"], {})
    assert [(one.level, one.rule) for one in lint.judge(found, {"strict": True})] == [expected]
