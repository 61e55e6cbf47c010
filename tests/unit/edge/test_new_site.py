"""What a release makes of a browser's look, and of a 502 from the stack's own proxy."""

import itertools
from concurrent.futures import Future
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_watch, upstreams
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import warning
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.outcome import (
    ReleaseOutcome,
    TaskResults,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.convergence import (
    Result,
    Verdict,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.task_logs import Log
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose import WITHHELD
from tests.unit.edge.test_route_check import (
    COMPARISON,
    OK,
    RESPONSES,
    ROUTE,
    planned,
    routed,
    swarm_service,
)

FINDING = warning(OK.url, "its form refuses a browser", "Trust the edge.").to_json()
API = replace(ROUTE, path="/api")
PRIVATE = replace(ROUTE, cookie="a=b")
NOT_FOUND, BAD_GATEWAY = replace(OK, status=404), replace(RESPONSES[500], status=502)


def client_of(responses, **more):
    def start(_site, route):
        future = Future()
        future.set_result(replace(responses[route], url=route.url, **more))
        return future

    return SimpleNamespace(start=start)


def stack(**states):
    """Return a snapshot with one task for each service. Their virtual IPs are 10.0.0.1 and on."""
    services, tasks = [], []
    for number, (name, state) in enumerate(states.items(), 1):
        endpoint = {"VirtualIPs": [{"Addr": f"10.0.0.{number}/24"}]}
        services.append({**swarm_service(f"shop_{name}"), "Endpoint": endpoint})
        place = {"ServiceID": f"shop_{name}", "NodeID": "n", "DesiredState": "running"}
        tasks.append({"ID": name, **place, "Status": {"State": state}})
    nodes = [{"ID": "n", "Status": {"State": "ready"}}]
    return Snapshot(services, tasks, frozenset(states), nodes, 0)


@pytest.fixture
def release(monkeypatch):
    """Return a function that follows a converged release to its end, and returns the watch."""
    clock = itertools.count(1000)
    monkeypatch.setattr(route_watch, "time", SimpleNamespace(monotonic=lambda: next(clock)))

    def run(responses, seen=None, snapshot=None, **about):
        snapshot = snapshot or stack(web="running")
        monkeypatch.setattr(Site, "read", lambda _engine: Site(list(responses)))
        client = client_of(responses)
        watch = route_watch.RouteWatch(
            None, client, client, route_watch.Release("shop", ["web"], **about)
        )
        results = dict.fromkeys(snapshot.current, Result(Verdict.CONVERGED, True, 1, 1, ""))
        assert any(watch.step(results, snapshot, True) or watch.blamed for _step in range(200))
        watch.browse(client_of(seen or responses, findings=[FINDING]), lambda: None)
        return watch

    return run


@pytest.mark.parametrize(
    ("route", "about", "looks"),
    [
        (ROUTE, {"is_first": True}, True),
        (ROUTE, {"is_first": True, "before": [RESPONSES[400]]}, True),
        (PRIVATE, {"before": [OK]}, True),
        (ROUTE, {"before": [OK]}, False),
        (ROUTE, {"is_first": True, "before": [OK]}, False),
        (ROUTE, {"is_first": True, "is_return": True}, False),
    ],
)
def test_only_a_new_or_private_site_is_browsed(release, route, about, looks):
    (result,) = release({route: OK}, **about).results
    assert (result.findings, result.effect) == ([FINDING] * looks, "none")


@pytest.mark.parametrize(
    ("responses", "about", "effects"),
    [
        ({ROUTE: RESPONSES[400]}, {"is_first": True}, ["fails_release"]),
        ({ROUTE: OK, API: RESPONSES[400]}, {"is_first": True}, ["none", "warning"]),
        ({replace(ROUTE, expected=400): replace(OK, status=400)}, {"is_first": True}, ["none"]),
        ({PRIVATE: RESPONSES[400]}, {"is_first": True, "is_return": True}, ["warning"]),
    ],
)
def test_a_first_release_fails_if_it_gets_only_400(release, responses, about, effects):
    assert [result.effect for result in release(responses, **about).results] == effects


@pytest.mark.parametrize(
    ("responses", "says"),
    [
        ({ROUTE: NOT_FOUND}, True),
        ({ROUTE: OK, API: NOT_FOUND}, False),
        ({replace(ROUTE, expected=404): NOT_FOUND}, False),
    ],
)
def test_a_first_release_that_gets_only_404_says_that_it_saw_no_page(release, responses, says):
    assert ("saw no page" in str(release(responses, is_first=True).results)) == says


def test_a_debug_page_that_only_the_look_finds_fails_the_release(release):
    (result,) = release({ROUTE: OK}, {ROUTE: RESPONSES["debug"]}, is_first=True).results
    assert result.effect == "fails_release"


def test_a_look_without_a_response_has_not_passed(release):
    (result,) = release({ROUTE: OK}, {ROUTE: RESPONSES[502]}, is_first=True).results
    assert "not all checked" in result.findings[0]["problem"]


@pytest.mark.parametrize(("response", "fails"), [(200, False), ("debug", True), ("filter", True)])
def test_the_findings_are_one_list_and_fail_no_run(release, response, fails):
    results = release({ROUTE: RESPONSES[response], API: OK}, is_first=True).results
    routes = list(map(encode, results))
    report = {"verdict": "converged", "report": [], "ill_before": [], "routes": routes}
    plan = planned({"state": {}}, {"compose": routed()})
    outcome = ReleaseOutcome.of(plan, COMPARISON, TaskResults(convergence=report))
    assert (len(results), bool(outcome.failure)) == (2, fails)
    assert [*outcome.failure, *outcome.remarks].count("  Trust the edge.") == 1


def test_the_plan_has_the_ports_that_a_release_withholds():
    document = {**routed(), WITHHELD: {"api": ["127.0.0.1:7000:80/tcp", "53:53/udp"]}}
    assert planned({}, {"compose": document}).verify.laptop_ports == {"7000": "api:80"}


REFUSED = 'connect() failed (111: Connection refused), upstream: "http://10.0.0.2:8000/"'
DNS = (4711, "127.0.0.11")


@pytest.mark.parametrize(
    ("log", "sockets", "unready"),
    [
        (REFUSED, [DNS], {"api": "it listens on no port"}),
        ("dial tcp api:8000: refused", [], {"api": "it listens on no port"}),
        ("", [], dict.fromkeys(["api", "worker"], "it listens on no port")),
        (REFUSED, [(8000, "127.0.0.1")], {"api": "it listens only on 127.0.0.1, port 8000"}),
        (REFUSED, [(80, "0.0.0.0")], {"api": "it does not listen on port 8000, but on 80"}),
        (REFUSED, None, {"api": "the proxy's log has a request to its port 8000"}),
        (REFUSED, [(8000, "0.0.0.0")], {}),
    ],
)
def test_a_502_names_the_service_that_is_not_ready_and_asks_for_its_log(
    release, monkeypatch, log, sockets, unready
):
    listening = {"api": sockets, "worker": [DNS], "db": [(5432, "0.0.0.0")]}
    monkeypatch.setattr(upstreams, "sockets_of", lambda _engine, tasks: listening[tasks[0]["ID"]])
    monkeypatch.setattr(upstreams, "read_log", lambda *_args: Log([log]))
    snapshot = stack(web="running", api="running", worker="running", db="running")
    watch = release({ROUTE: BAD_GATEWAY}, snapshot=snapshot, is_first=True)
    (result,) = watch.results
    assert (result.unready, result.effect) == (unready, "fails_run")
    assert {task["ID"] for task in watch.failing.values()} == {"web", *unready}
    assert f"-e service={'api' if unready else 'web'}" in result.message
    assert "missing" not in result.message
