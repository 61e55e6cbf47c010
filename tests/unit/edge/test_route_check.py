"""Which routes get requests, and what their responses do to a release and to the doctor."""

from concurrent.futures import Future
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    route_status,
    route_watch,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import STACK, Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_sockets import (
    socket_problem,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    Route,
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.outcome import (
    ReleaseOutcome,
    TaskResults,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import Release
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.convergence import (
    Result,
    Verdict,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    Certificate,
    DebugPage,
    RouteResult,
    State,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    relay,
    route_labels,
    routes,
)
from ansible_collections.monsterstack.swarm.tests.unit.release.test_outcome import (
    COMPARISON,
    planned,
)

HOST = "shop.example.com"
WEB = {"host": HOST, "service": "web", "port": 8000}
ROUTE = Route("shop", "web", HOST, "/", 8000, "http://shop_web:8000")
OK = RouteResult("shop", "web", ROUTE.url, State.OK, 200, certificate=Certificate.VERIFIED)
RESPONSES = {
    "debug": replace(OK, debug_page=DebugPage.DJANGO),
    "filter": replace(OK, state=State.FORBIDDEN, status=403, filters_host=True),
    200: OK,
    400: replace(OK, state=State.BAD_REQUEST, status=400),
    403: replace(OK, state=State.FORBIDDEN, status=403),
    500: replace(OK, state=State.SERVER_ERROR, status=500),
    503: replace(OK, state=State.SERVER_ERROR, status=503),
    502: replace(OK, state=State.UNREACHABLE, status=502),
    404: replace(OK, state=State.NO_ROUTE, status=404),
    "loop": replace(OK, state=State.REDIRECT_LOOP, status=301),
    "local": replace(OK, state=State.LOCAL_REDIRECT, status=302),
    "down": replace(OK, state=State.EDGE_DOWN, status=0),
    "unchecked": replace(OK, state=State.UNCHECKED, status=0),
    **{kind.value: replace(OK, certificate=kind) for kind in Certificate},
}


def routed(**more):
    labels = routes.labels_of("shop", [{**WEB, **more}])["web"]
    body = {"image": "web:2", "networks": {"edge": None}, "deploy": {"labels": labels}}
    return {"services": {"web": body}, "networks": {"edge": {"external": True}}}


@pytest.mark.parametrize(
    ("given", "wanted"),
    [
        ({}, {}),
        ({"host": "Shop.Example.com"}, {}),
        ({"host": "2001:DB8::1"}, {"host": "2001:db8::1"}),
        ({"host": "*.pre-view.example.com"}, {"host": "route-check.pre-view.example.com"}),
        ({"path": "/api"}, {"path": "/api"}),
        ({"path": "/a!/", "strip_path": True}, {"path": "/a!/", "stripped": "/a!"}),
        ({"answer_within": "5s", "users": ["a:b"], "sticky": True}, {"is_guarded": True}),
        ({"allow": ["192.0.2.0/24"]}, {"is_guarded": True}),
        ({"expect": 403}, {"expected": 403}),
        ({"grpc": True}, {"backend": "h2c://shop_web:8000"}),
        ({"check": True}, {}),
        ({"check": "False", "answer_within": "5s"}, {"is_checked": False}),
    ],
)
def test_a_route_is_read_from_its_labels(given, wanted):
    labels = relay.labels_of(routed(**given)["services"]["web"])
    assert routes_of("shop", "web", labels) == [replace(ROUTE, **wanted)]


def test_a_relayed_route_keeps_its_container_port():
    body = relay.relabelled("shop", routed(), {relay.Listener("shop_web", 8000): 10001})["web"]
    wanted = replace(ROUTE, backend="http://shop_edge-relay:10001")
    assert routes_of("shop", "web", relay.labels_of(body)) == [wanted]


@pytest.mark.parametrize(
    ("more", "wanted"),
    [
        ({}, [ROUTE]),
        ({"rule": f'Host("{HOST}") || Host("www.{HOST}")'}, [ROUTE]),
        ({"middlewares": "sso@file"}, [replace(ROUTE, has_login=True)]),
        ({"rule": f"Host(`{HOST}`) && Header(`X-A`, `1`)"}, []),
        ({"rule": f"Host(`{HOST}`) && !PathPrefix(`/a`)"}, []),
        ({"rule": f"Host(`{HOST}`) && Method(`POST`)"}, []),
        ({"rule": "PathPrefix(`/a`)"}, []),
        ({"entrypoints": "web"}, []),
        ({"service": "api@internal"}, []),
    ],
)
def test_a_users_own_router_is_requested_if_a_get_matches_it(more, wanted):
    router = {"rule": f"Host(`{HOST}`)", **more}
    labels = {f"traefik.http.routers.Own.{key}": value for key, value in router.items()}
    labels |= {
        route_labels.ENABLE: "true",
        "traefik.http.services.own.loadBalancer.server.port": "8000",
    }
    assert routes_of("shop", "web", labels) == wanted


def swarm_service(name, network="edge-id", labels=(), args=()):
    template = {"Networks": [{"Target": network}], "ContainerSpec": {"Args": list(args)}}
    labels = {STACK: name.partition("_")[0], **dict(labels)}
    return {"ID": name, "Spec": {"Name": name, "Labels": labels, "TaskTemplate": template}}


def test_the_site_lists_the_running_proxies_and_the_routes_that_they_reach():
    labels = routes.labels_of("shop", [WEB])["web"]
    services = [
        swarm_service("edge_proxy", args=["--providers.swarm.refreshseconds=9"]),
        swarm_service("shop_web", labels=labels),
        swarm_service("blog_web", "own-traefik", labels),
    ]
    states = {"a": ("ready", "running"), "b": ("down", "running"), "c": ("ready", "starting")}
    nodes = [{"ID": n, "Status": {"State": one[0], "Addr": n}} for n, one in states.items()]
    tasks = [
        {"ServiceID": "edge_proxy", "NodeID": n, "Status": {"State": one[1]}}
        for n, one in states.items()
    ]
    wanted = Site([ROUTE], [("a", 443)], is_starting=True, refresh_seconds=9)
    assert Site.of(services, tasks, nodes) == wanted
    assert Site.of(services[1:], [], []) == Site([], has_edge=False)


@pytest.mark.parametrize(
    ("now", "before", "changed", "effect"),
    [
        (200, None, True, "none"),
        (500, 200, True, "fails_release"),
        (500, 200, False, "fails_release"),
        (500, 400, True, "fails_release"),
        (500, None, True, "fails_run"),
        (500, 503, True, "fails_run"),
        (500, 502, True, "fails_run"),
        (502, None, True, "fails_release"),
        (502, 502, True, "fails_release"),
        (502, 200, False, "fails_release"),
        (502, 502, False, "fails_run"),
        (404, 200, True, "fails_release"),
        *((now, 200, True, "fails_release") for now in (400, 403, "loop", "local")),
        *((now, None, True, "warning") for now in (400, "local")),
        ("loop", None, True, "fails_run"),
        ("loop", "loop", True, "fails_run"),
        (400, 400, True, "warning"),
        (400, 500, True, "warning"),
        (403, None, True, "none"),
        (403, 403, True, "none"),
        ("down", 200, True, "fails_run"),
        ("unchecked", 200, True, "warning"),
        ("invalid", 200, True, "fails_run"),
        ("other_ca", 200, True, "warning"),
        ("pending", 200, True, "none"),
        ("unknown_issuer", 200, True, "none"),
    ],
)
def test_a_route_response_decides_between_warning_failure_and_rollback(
    now, before, changed, effect
):
    worked = route_verdict.worked_before(RESPONSES[now], [RESPONSES[before]] if before else [])
    result = route_verdict.judged(RESPONSES[now], worked, changed)
    assert (result.effect, bool(result.message)) == (effect, effect != "none")

    plan = planned(compared={"compose": routed()})
    report = {"verdict": "converged", "report": [], "ill_before": [], "routes": [encode(result)]}
    outcome = ReleaseOutcome.of(plan, COMPARISON, TaskResults(convergence=report))
    assert outcome.rolls_back(plan) == (effect == "fails_release")
    assert bool(outcome.failure) == effect.startswith("fails")
    assert bool(outcome.remarks) == (effect == "warning")
    assert [route["effect"] for route in Release.of(outcome, {}, {}).routes] == [effect]


@pytest.mark.parametrize(("now", "worked"), [(400, True), (403, True), (500, False)])
def test_a_rollback_or_recovery_only_warns_of_these_responses(now, worked):
    assert route_verdict.judged(RESPONSES[now], worked, True, is_return=True).effect == "warning"


def test_a_first_release_with_5xx_is_not_recorded_as_good_and_stays():
    plan = planned({"state": {}}, {"compose": routed()})
    result = route_verdict.judged(RESPONSES[500], False, True)
    report = {"verdict": "converged", "report": [], "ill_before": [], "routes": [encode(result)]}
    outcome = ReleaseOutcome.of(plan, COMPARISON, TaskResults(convergence=report))
    assert (outcome.verdict, outcome.rolls_back(plan)) == (Verdict.FAILED, False)
    assert "web responds with 500" in outcome.failure[1]


def test_an_invalid_certificate_behind_another_proxy_is_only_a_warning():
    assert route_verdict.judged(RESPONSES["invalid"], True, True, True).effect == "warning"


def test_a_new_domain_is_compared_with_the_old_one_but_a_new_path_is_not():
    assert route_verdict.worked_before(replace(OK, url="https://new.example.com/"), [OK])
    assert not route_verdict.worked_before(replace(OK, url=f"{OK.url}new"), [OK])


@pytest.mark.parametrize(
    ("asked", "document", "requests"),
    [
        ({}, routed(), True),
        ({"recorded": 1}, routed(), True),
        ({}, COMPARISON.compose, False),
        ({"dry": True}, routed(), False),
        ({"purpose": "evaluate"}, routed(), False),
        ({"name": "edge"}, routed(), False),
    ],
)
def test_only_a_real_release_with_a_route_sends_requests(asked, document, requests):
    assert planned(asked, {"compose": document}).verify.requests_routes is requests


@pytest.mark.parametrize(
    ("response", "levels"),
    [
        *((one, ["error"]) for one in (500, 502, 404, "down", "loop")),
        *((one, ["warning"]) for one in (400, "local", "unchecked", "other_ca")),
        ("unknown_issuer", ["notice"]),
        (200, []),
        (403, []),
    ],
)
def test_the_doctor_reports_each_route_response_at_the_right_level(response, levels):
    found = route_status.findings({"routes": [encode(RESPONSES[response])]})
    assert [str(finding.level) for finding in found] == levels


@pytest.mark.parametrize(
    ("sockets", "words"),
    [
        ([(80, "0.0.0.0")], ""),
        ([(80, "127.0.0.1"), (80, "::")], ""),
        ([(80, "127.0.0.1"), (80, "::1")], "it listens only on 127.0.0.1 and ::1, port 80"),
        ([(81, "0.0.0.0"), (4711, "127.0.0.11")], "it does not listen on port 80, but on 81"),
    ],
)
def test_the_sockets_explain_an_unreachable_port(sockets, words):
    assert socket_problem(sockets, 80) == words


def rollout(
    monkeypatch,
    respond,
    replicas=1,
    checked=True,
    edge_from=0,
    db_from=0,
    loopback=False,
    before=(OK,),
    accepts=False,
    stops_at=0,
):
    """Follow a release on a clock that needs no waiting, and return its last second and results.

    A new task runs every 20 s from second 10 on, and the release converges 15 s after the last.
    `respond` gets the second, and whether the request has reached a new task. An old task that
    Swarm has told to stop runs until the second `stops_at`.
    """
    clock, sent = SimpleNamespace(now=0), []
    monkeypatch.setattr(route_watch, "time", SimpleNamespace(monotonic=lambda: 1000 + clock.now))

    def read(_engine):
        return Site([ROUTE], is_starting=clock.now < edge_from)

    monkeypatch.setattr(Site, "read", read)
    problem = socket_problem([(8000, "127.0.0.1" if loopback else "0.0.0.0")], 8000)
    monkeypatch.setattr(route_watch, "listening_problem", lambda *_args: problem)

    def new_tasks():
        return 0 if loopback else min(replicas, (clock.now + 10) // 20)

    def start(_site, _route):
        sent.append(Future())
        sent[-1].set_result(RESPONSES[respond(clock.now, len(sent) % replicas < new_tasks())])
        return sent[-1]

    release = route_watch.Release("shop", ["web"], before, accepts_debug_page=accepts)
    client = SimpleNamespace(start=start)
    watch = route_watch.RouteWatch(None, client, client, release)
    service = swarm_service("shop_web")
    if checked:
        service["Spec"]["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = {"Test": ["CMD", "a"]}
    task = {"ServiceID": "shop_web", "NodeID": "n", "DesiredState": "running"}
    tasks = [{**task, "ID": str(n), "Status": {"State": "running"}} for n in range(replicas)]
    nodes = [{"ID": "n", "Status": {"State": "ready"}}]
    for clock.now in range(600):
        converged = clock.now >= max(20 * replicas + 5, db_from) and not loopback
        stopping = [{**tasks[0], "ID": "old", "DesiredState": "shutdown"}] * (clock.now < stops_at)
        current = frozenset(map(str, range(new_tasks())))
        snapshot = Snapshot([service], tasks + stopping, current, nodes, 0)
        counts = {"web": (replicas, new_tasks()), "db": (1, int(clock.now >= db_from))}
        verdict = Verdict.CONVERGED if converged else Verdict.PENDING
        results = {name: Result(verdict, converged, *one, "") for name, one in counts.items()}
        if (watch.step(results, snapshot, converged) and converged) or watch.blamed:
            return clock.now, [result.effect for result in watch.results]
    raise AssertionError("the watch never ends")


def until(second, response):
    return lambda now, _is_new: response if now < second else 200


def new_tasks_give(response):
    return lambda _now, is_new: response if is_new else 200


# Each row: the responses, the rollout, the second of the end, and the effect.
ROLLOUTS = {
    "a good release waits for one request": (new_tasks_give(200), {}, 26, "none"),
    "a warning does not wait either": (new_tasks_give(400), {"before": ()}, 26, "warning"),
    "400 ends it before it converges": (new_tasks_give(400), {}, 20, "fails_release"),
    "a first release keeps giving 500": (new_tasks_give(500), {"before": ()}, 100, "fails_run"),
    "a first release waits for its database": (until(70, 500), {"before": ()}, 72, "none"),
    "a debug page ends it at once": (new_tasks_give("debug"), {"db_from": 60}, 11, "fails_release"),
    "an accepted debug page": (new_tasks_give("debug"), {"accepts": True}, 26, "none"),
    "only the old tasks have a debug page": (
        lambda _now, is_new: 200 if is_new else "debug",
        {"replicas": 3},
        66,
        "none",
    ),
    "a stopping task has a debug page": (until(13, "debug"), {"stops_at": 15}, 26, "none"),
    "a debug page outlives the stopping task": (
        new_tasks_give("debug"),
        {"stops_at": 15},
        16,
        "fails_release",
    ),
    "a first release filters the host": (
        new_tasks_give("filter"),
        {"before": ()},
        20,
        "fails_release",
    ),
    "500 ends it before it converges": (new_tasks_give(500), {}, 20, "fails_release"),
    "500 ends it at the first of 3 tasks": (
        new_tasks_give(500),
        {"replicas": 3},
        24,
        "fails_release",
    ),
    "unreachable": (new_tasks_give(502), {}, 40, "fails_release"),
    "unreachable, unchecked": (new_tasks_give(502), {"checked": False}, 100, "fails_release"),
    "a slow start without a health check": (until(80, 502), {"checked": False}, 82, "none"),
    "503 while it warms up": (until(35, 503), {}, 37, "none"),
    "500 while its database restarts": (until(62, 500), {"db_from": 60}, 64, "none"),
    "no route while the edge starts": (until(125, 404), {"edge_from": 120}, 127, "none"),
    "a certificate that this run brings": (until(65, "invalid"), {"edge_from": 60}, 66, "none"),
    "a certificate that stays invalid": (until(999, "invalid"), {}, 26, "fails_run"),
    "an edge that never starts": (until(999, "down"), {"edge_from": 999}, 214, "fails_run"),
    "one lost request for each task": (
        lambda now, _is_new: 502 if now % 20 == 11 else 200,
        {"replicas": 3},
        66,
        "none",
    ),
    "a migration has broken the old tasks": (
        lambda _now, is_new: 200 if is_new else 500,
        {"replicas": 3},
        66,
        "none",
    ),
    "a task that stays on loopback": (new_tasks_give(200), {"loopback": True}, 30, "fails_release"),
}


@pytest.mark.parametrize(("respond", "more", "end", "effect"), ROLLOUTS.values(), ids=ROLLOUTS)
def test_the_route_watch_ends_at_the_expected_time_with_the_expected_effect(
    monkeypatch, respond, more, end, effect
):
    assert rollout(monkeypatch, respond, **more) == (end, [effect])
