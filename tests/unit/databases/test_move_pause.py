"""A move pauses the site as late as it can, and returns only while the copy is unchanged."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.reopening import (
    Readiness,
    readiness,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.replaced import LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.history import (
    running_state,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import database_move
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.database_move import (
    Move,
    Writes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.convergence import (
    Result,
    Verdict,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    RouteResult,
    State,
)
from ansible_collections.monsterstack.swarm.plugins.modules._database_move import handed_over
from tests.unit.function_stand_ins import DEPLOY, WAIT
from tests.unit.release.test_role import GOOD, JOB, STEP, released
from tests.unit.stand_ins import OURS

CLIENT = {"image": "web:2", "secrets": [{"source": "main_url"}]}
PROXY = {"image": "proxy", "deploy": {"labels": {f"{LABEL}db": "main"}}}
SERVICES = {"web": CLIENT, "worker": CLIENT, "postgres-proxy": PROXY}
MOVE = Move("db", "shop_main", ["web", "worker"])


def step(name, body, kind=STEP):
    return {**kind, "services": [name], "text": json.dumps({"services": {name: body}})}


STARTS_PROXY, MIGRATES = step("postgres-proxy", PROXY), step("migrate", CLIENT, JOB)
PLACES = {
    "no step": ([], {}, 1),
    "only the proxy": ([STARTS_PROXY], {}, 2),
    "a migration": ([STARTS_PROXY, MIGRATES], {}, 2),
    "a job without the database": ([step("assets", {}, JOB), STARTS_PROXY, MIGRATES], {}, 3),
    "a client that another waits for": ([STARTS_PROXY, step("web", CLIENT), MIGRATES], {}, 2),
    "a client that starts beside the proxy": ([STARTS_PROXY | {"text": MIGRATES["text"]}], {}, 1),
    "a step that only waits": ([STEP | {"text": ""}, MIGRATES], {}, 2),
    "a failed rollback": ([STARTS_PROXY, MIGRATES], {"web": {"mounts": ["shop_main_url_1"]}}, 1),
}


@pytest.mark.parametrize(("steps", "running", "before"), PLACES.values(), ids=PLACES)
def test_the_copy_precedes_the_first_client(steps, running, before):
    assert database_move.ordered(MOVE, {"services": SERVICES}, steps, [], running).before == before


BACKGROUND = {
    "a worker": ({}, ["web"], ["worker"]),
    "a published port": ({"worker": CLIENT | {"ports": ["81:80"]}}, ["web"], []),
    "a dependency": ({"web": CLIENT | {"depends_on": ["worker"]}}, ["web"], []),
    "two routes": ({}, ["web", "worker"], []),
    "a proxy in front": ({"nginx": {}}, ["nginx"], []),
}


@pytest.mark.parametrize(("changes", "routed", "early"), BACKGROUND.values(), ids=BACKGROUND)
def test_only_workers_stop_before_the_page(changes, routed, early):
    move = database_move.ordered(MOVE, {"services": SERVICES | changes}, [], routed, {})
    assert move.background == early


def by_hand(spec):
    return {**spec, "Mode": {"Replicated": {"Replicas": 1}}}


def started_by_an_older_version(spec):
    return by_hand({**spec, "Labels": {stopped.COPIED: spec["Labels"][stopped.COPIED]}})


AFTER_THE_HANDOVER = {
    "nothing": ([], "17:a"),
    "a stop": ([stopped.stopped], "17:a"),
    "a start": ([stopped.started], ""),
    "a start and a stop": ([stopped.started, stopped.stopped], ""),
    "an older start and a stop": ([started_by_an_older_version, stopped.stopped], ""),
    "docker service scale": ([by_hand], ""),
}


@pytest.mark.parametrize(("acts", "kept"), AFTER_THE_HANDOVER.values(), ids=AFTER_THE_HANDOVER)
def test_a_copy_counts_only_while_the_old_database_has_not_run(acts, kept):
    spec = handed_over("17:a", by_hand({"Name": "shop_db", "TaskTemplate": {}}))
    for act in acts:
        spec = act(spec)
    proxy = {"Name": "shop_postgres-proxy", "TaskTemplate": {}, "Labels": {f"{LABEL}db": "main"}}
    services = [{"Spec": one, "Version": {"Index": 1}} for one in (spec, proxy)]
    (move,) = database_move.due("shop", {"services": SERVICES}, running_state(services, "shop"))
    assert (move.is_switched, move.fingerprint) == (bool(kept), kept)


ANSWERS = {
    "before the handover": (True, [], Writes.NONE),
    "an unchanged copy": (False, ["none"], Writes.NONE),
    "a write": (False, ["some"], Writes.SOME),
    "no primary, or a move of version 1.1": (False, [], Writes.UNKNOWN),
    "a session that does not end": (False, ["unknown"], Writes.UNKNOWN),
    "a failover between two answers": (False, ["none", "some"], Writes.SOME),
}


@pytest.mark.parametrize(("is_copying", "answers", "writes"), ANSWERS.values(), ids=ANSWERS)
def test_only_the_primary_shows_that_a_copy_is_unchanged(is_copying, answers, writes):
    assert Writes.of(is_copying, answers) is writes


RUNS, STARTS = Result(Verdict.PENDING, False, 1, 1, ""), Result(Verdict.PENDING, False, 1, 0, "")
CRASHED = Result(Verdict.PENDING, False, 1, 1, "", last_error="exit 1")
MOMENTS = {
    "all respond before their verdict": ([RUNS, RUNS], [(State.OK, 200)], Readiness.READY),
    "no checked route": ([RUNS], [], Readiness.READY),
    "a task starts": ([RUNS, STARTS], [(State.OK, 200)], Readiness.WAITING),
    "a route is not there yet": ([RUNS], [(State.UNREACHABLE, 0)], Readiness.WAITING),
    "a proxy waits for the application": ([RUNS], [(State.SERVER_ERROR, 502)], Readiness.WAITING),
    "an error": ([RUNS], [(State.OK, 200), (State.SERVER_ERROR, 500)], Readiness.DOUBTFUL),
    "no way to the service": ([RUNS], [(State.UNCHECKED, 503)], Readiness.DOUBTFUL),
    "a worker has crashed": ([STARTS, CRASHED], [(State.OK, 200)], Readiness.DOUBTFUL),
    "a missing service": ([Result(Verdict.FAILED, True, 0, 0, "")], [], Readiness.DOUBTFUL),
}


@pytest.mark.parametrize(("services", "responses", "expected"), MOMENTS.values(), ids=MOMENTS)
def test_the_site_reopens_once_it_responds(services, responses, expected):
    routes = [RouteResult("shop", "web", "https://shop.test/", *one) for one in responses]
    assert readiness(services, lambda: routes) is expected


FAILED = {**GOOD, "verdict": "failed"}
BAD_JOB = {WAIT: [({"job": True}, FAILED), ({}, GOOD)]}
BAD_RELEASE = {"stack_verdict": [({"fail": False}, FAILED), ({}, GOOD)]}
SOME = {"_database_writes": [({}, {"writes": "some"})]}
HANDED_OVER = {"stopped": True, "image": "a:1", "copied": "17:a"}
COPIES = "stop page stop copy handover"
RUNS_OF_A_MOVE = {
    "a good move": ({}, {}, 0, f"{COPIES} reopen page-off"),
    "a failed copy": (
        {"_database_copy": [({}, {"database": {}}), ({}, {"failed": True, "msg": "it differs"})]},
        {},
        2,
        "stop page stop copy start rollback reopen page-off",
    ),
    "a failed job": (BAD_JOB, {}, 2, f"{COPIES} writes page start rollback reopen page-off"),
    "a job that has written": (BAD_JOB | SOME, {}, 2, f"{COPIES} writes stop"),
    "a client that has written": (
        BAD_RELEASE | SOME,
        {},
        2,
        f"{COPIES} reopen writes stop page-off",
    ),
    "no primary": (
        BAD_RELEASE | {"_database_writes": [({}, {})]},
        {},
        2,
        f"{COPIES} reopen writes stop page-off",
    ),
    "a resumed move": ({}, HANDED_OVER, 0, "reopen page-off"),
    "a resumed move that fails": (
        BAD_JOB,
        HANDED_OVER,
        2,
        "writes page start rollback reopen page-off",
    ),
}


def event(call):
    name, args = call["module"].rpartition(".")[2], call["args"]
    return {
        "_service_spread:stop": "stop",
        "_service_spread:start": "start",
        "docker_swarm_service": "page" if args.get("name") == "shop-maintenance" else "",
        "_database_copy": "copy",
        "_database_move:hand_over": "handover",
        "_database_writes": "writes",
        "_database_reopen": "reopen" if "services" in args else "page-off",
        "_stack_release": "rollback" if args.get("release") == 1 else "",
    }.get(name, "")


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=() if "written" in name else pytest.mark.extended)
        for name in RUNS_OF_A_MOVE
    ],
)
def test_a_run_returns_only_to_current_data(tmp_path, name):
    faults, old, code, expected = RUNS_OF_A_MOVE[name]
    quiet = (
        "_pgcluster",
        "_service_spread:stop",
        "_service_spread:start",
        "_database_move:hand_over",
        "_database_reopen",
        "_database_move:record",
    )
    answers = {name: [({}, {})] for name in quiet} | {
        "_database_copy": [({}, {"database": {}, "fingerprint": "17:a"})],
        "_database_writes": [({"fingerprint": "17:a"}, {"writes": "none"})],
    }
    answers = {n if n == WAIT else f"{OURS}.{n}": rows for n, rows in (answers | faults).items()}
    answers["community.docker.docker_swarm_service_info"] = [({}, {"exists": False})]
    answers["community.docker.docker_swarm_service"] = [({}, {"changed": True})]
    running = {name: {"stopped": bool(old), "image": "a:1"} for name in ("db", "web", "worker")}
    running |= {"db": old, "postgres-proxy": {"replaced": {"db": "main"}}} if old else {}
    done = released(
        tmp_path,
        answers,
        plan={"compose": {"services": SERVICES}, "steps": [STARTS_PROXY, MIGRATES]},
        stack_running={"current": {"number": 1, "tag": "1"}, "secrets": [], "running": running},
        stack_resolved_config={"databases": {"main": {"services": ["web", "worker"]}}},
        stack_cluster={"routes": {"web": {}}, "postgres": ["m1"], "edge": {"refresh_seconds": 1}},
        stack_nodes={"m1": "m1"},
        stack_smoke={},
    )
    events = [one for one in map(event, done.calls) if one]
    checks = [] if old else ["copy"]  # a dry run, while the site is up
    assert (done.code, events) == (code, checks + expected.split()), done.output
    order = done.order(DEPLOY, "docker_stack", "_service_spread:stop", "_service_spread:start")
    assert order[0] == DEPLOY, "the proxy starts before anything stops"
