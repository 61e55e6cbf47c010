"""A worker that ends with 0, and that Swarm starts again, is not failing."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.workers import FAILS_ON_CRASH
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import problems
from tests.unit.rollout.test_verdict import NODES, NOW, look, service, task

RUNS = [task(f"run{n}", "complete", age=1 + 3 * n, created=3 + 3 * n, exit=0) for n in range(6)]
WAITS, STARTED = (
    task("next", "ready", desired="ready", age=0, created=1),
    task("next", age=0, created=1),
)


def worker(update=None, **spec):
    found = service(update, replicas=1)
    found["Spec"]["TaskTemplate"]["ContainerSpec"] |= spec.pop("container", {})
    return {**found, "Spec": found["Spec"] | spec}


@pytest.mark.parametrize("update", [None, "completed", "paused"])
@pytest.mark.parametrize("last", [WAITS, STARTED], ids=["in its pause", "in its next run"])
def test_a_poller_converges(update, last):
    result = look([*RUNS, last], services=[worker(update)])["web"]
    assert (result.verdict, result.final, result.running) == ("converged", True, 1)


def test_a_poller_is_neither_unhealthy_nor_down():
    tasks = [*RUNS, WAITS]
    snapshot = verdict.Snapshot(
        [worker()], tasks, frozenset(one["ID"] for one in tasks), NODES, NOW
    )
    assert verdict.unhealthy_services("shop", ["web"], snapshot) == {}
    assert problems.of_services([worker()], tasks, NODES, (), NOW).problems == {}


SERVERS = {
    "a route": {"Labels": {"traefik.http.routers.web.rule": "Host(`a`)"}},
    "a port": {"EndpointSpec": {"Ports": [{"TargetPort": 80}]}},
    "a health check": {"container": {"Healthcheck": {"Test": ["CMD", "true"]}}},
    "its image's health check": {"container": {"Healthcheck": {"StartPeriod": 10**9}}},
    "an end that Swarm rolls back": {"UpdateConfig": {"FailureAction": "rollback"}},
}


@pytest.mark.parametrize("spec", SERVERS.values(), ids=SERVERS)
def test_a_server_that_keeps_ending_with_0_fails(spec):
    result = look([*RUNS, WAITS], services=[worker(**spec)])["web"]
    assert (result.verdict, result.final) == ("failed", True)


UNPROVEN = {
    "a crash after the runs": [task("crash", "failed", age=1, created=2, exit=1), WAITS],
    "no further attempt": [],
    "no node": [task("next", "pending", age=0, created=1, err="no suitable node")],
}


@pytest.mark.parametrize("later", UNPROVEN.values(), ids=UNPROVEN)
def test_earlier_runs_excuse_no_missing_task(later):
    assert not look([*RUNS, *later], services=[worker()])["web"].converged


MARKED, CRASH = {FAILS_ON_CRASH: "true"}, task("crash", "failed", age=1, created=2, exit=1)
CRASHES = {
    "in an update": ("updating", MARKED, CRASH, True),
    "after Swarm has completed it": ("completed", MARKED, CRASH, True),
    "in a first release": (None, MARKED, CRASH, False),
    "with the file's own continue": ("updating", {}, CRASH, False),
    "after the monitor": ("completed", MARKED, task("late", "failed", age=1, created=40), False),
    "before the update": ("updating", MARKED, task("old", "failed", age=70, created=71), False),
}


@pytest.mark.parametrize(("update", "labels", "ended", "fails"), CRASHES.values(), ids=CRASHES)
def test_a_workers_first_crash_ends_its_update_as_under_swarm(update, labels, ended, fails):
    result = look([ended, WAITS], services=[worker(update, Labels=labels)])["web"]
    assert (result.verdict == "failed" and result.final) == fails
