"""When a service is live without a watch, and which verdict it gets afterwards."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.workers import FAILS_ON_CRASH
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.late_verdict import (
    LateWatch,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import (
    Snapshot,
    Watch,
)
from tests.unit.rollout.test_verdict import GOOD, NODES, NOW, OLD, at, service, task

UPDATING = service("updating", health=True)
YOUNG = [task("a", age=3), task("b", slot=2, age=3)]
CRASHED = task("x", "failed", slot=2, age=4, created=6, err="exit (1)")


def snapshot(one, tasks, old=()):
    current = frozenset(entry["ID"] for entry in tasks)
    return Snapshot([one] if one else [], [*tasks, *old], current, NODES, NOW)


# Each row has the snapshot, whether the wait ends well, and whether that is due to the option.
LIVE = {
    "all tasks are new and healthy": (snapshot(UPDATING, YOUNG), True, True),
    "there is no health check": (snapshot(service("updating"), YOUNG), True, True),
    "the service is new": (snapshot(service(), YOUNG), True, True),
    "Swarm has completed the update": (snapshot(service("completed"), GOOD), True, False),
    "the update has not begun": (snapshot(service(), [], OLD), False, False),
    "one replica is old": (snapshot(UPDATING, YOUNG[:1], OLD[1:]), False, False),
    "an old task is not yet told to stop": (snapshot(UPDATING, YOUNG, OLD[1:]), False, False),
    "one replica is not healthy yet": (
        snapshot(UPDATING, [YOUNG[0], task("b", "starting", slot=2)]),
        False,
        False,
    ),
    "an old task may still get requests": (
        snapshot(UPDATING, [YOUNG[0], task("b", slot=2, age=1)]),
        False,
        False,
    ),
    "a new task has crashed": (snapshot(UPDATING, [*YOUNG, CRASHED]), False, False),
    "Swarm rolls back": (snapshot(service("rollback_started"), GOOD), False, False),
}


@pytest.mark.parametrize(("seen", "converged", "unwatched"), LIVE.values(), ids=LIVE)
def test_a_service_is_live_once_only_healthy_new_tasks_serve(seen, converged, unwatched):
    result = Watch("shop", {"web": 3}, started=NOW - 20, watches=False).evaluate(seen)["web"]
    assert (result.converged, result.unwatched) == (converged, unwatched)
    assert Watch("shop", {"web": 3}).evaluate(seen)["web"].converged is (converged > unwatched)


WORKER = {**UPDATING, "Spec": {**UPDATING["Spec"], "Labels": {FAILS_ON_CRASH: "true"}}}
NEXT = {**UPDATING, "UpdateStatus": {"State": "rollback_started", "StartedAt": at(1)}}
LATE = {
    "Swarm still monitors": (snapshot(UPDATING, YOUNG), None),
    "Swarm has completed": (snapshot(service("completed", health=True), GOOD), "converged"),
    "Swarm begins a rollback": (snapshot(service("rollback_started"), []), "rolled_back"),
    "Swarm pauses": (snapshot(service("paused"), [YOUNG[0], CRASHED]), "paused"),
    "a worker crashes": (snapshot(WORKER, [YOUNG[0], CRASHED]), "failed"),
    "the next release fails": (snapshot(NEXT, []), "pending"),
    "the next release rewrites it": (snapshot(service(), GOOD), "pending"),
    "the stack is removed": (snapshot(None, []), "pending"),
}


@pytest.mark.parametrize(("seen", "verdict"), LATE.values(), ids=LATE)
def test_the_late_verdict_is_only_about_the_release_s_own_update(seen, verdict):
    assert LateWatch("shop", ["web"], snapshot(UPDATING, YOUNG)).verdict(seen) == verdict
