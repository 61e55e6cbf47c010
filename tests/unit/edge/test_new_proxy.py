"""When a new node's proxy counts as able to serve clients."""

import time
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import new_proxy
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    Certificate,
    RouteResult,
    State,
)
from tests.unit.nodes.dead_swarm import node

URL = "https://shop.example/"
GOOD = RouteResult("shop", "web", URL, State.OK, 200, certificate=Certificate.VERIFIED)
NO_ROUTE = replace(GOOD, state=State.NO_ROUTE, status=503)
DEAD = replace(GOOD, state=State.UNREACHABLE, detail="clients get 504")
PENDING = replace(GOOD, certificate=Certificate.PENDING)
OLD, NEW = ("10.0.0.2", 443), ("10.0.0.1", 443)
COMPARISONS = {
    "the same": (GOOD, GOOD, ""),
    "no routes yet": (GOOD, NO_ROUTE, "(503)"),
    "no path to the tasks": (GOOD, DEAD, "(clients get 504)"),
    "no connection": (GOOD, replace(GOOD, state=State.UNCHECKED, detail="refused"), "(refused)"),
    "no certificate yet": (GOOD, PENDING, f"certificate for {URL}"),
    "no node has a certificate": (PENDING, PENDING, ""),
    "a better certificate": (PENDING, GOOD, ""),
    "a service that is down everywhere": (DEAD, DEAD, ""),
}


@pytest.mark.parametrize(("other", "own", "end"), COMPARISONS.values(), ids=COMPARISONS)
def test_only_what_the_other_proxies_do_better_is_a_shortfall(other, own, end):
    text = new_proxy.shortfall([other], [own])
    assert text.endswith(end)
    assert bool(text) == bool(end)


def waited(monkeypatch, proxies, responses=(), tasks=(), timeout=60):
    """Return the problem, and the responses of the new proxy that were not asked for."""
    left = list(responses)
    site = Site([SimpleNamespace(url=URL)], proxies)
    monkeypatch.setattr(Site, "read", lambda _engine: site)
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    listed = {"/nodes": [node("m1"), node("m2")], "/tasks": list(tasks)}
    engine = SimpleNamespace(get=lambda path, **_query: listed[path])
    client = SimpleNamespace(
        request_all=lambda site, _routes: [left.pop(0) if site.proxies == [NEW] else GOOD]
    )
    return new_proxy.wait(engine, client, "m1", timeout), left


def test_the_wait_ends_after_three_good_responses_in_a_row(monkeypatch):
    responses = [NO_ROUTE, GOOD, GOOD, DEAD, GOOD, GOOD, GOOD, DEAD]
    assert waited(monkeypatch, [NEW, OLD], responses) == ("", [DEAD])


@pytest.mark.parametrize(
    ("task", "problem"),
    [
        ({"NodeID": "id-m2"}, ""),
        ({}, "its proxy does not run"),
        ({"DesiredState": "shutdown", "Status": {"Err": "no image"}}, "(no image)"),
    ],
    ids=["none is wanted", "it starts", "it has failed"],
)
def test_a_proxy_that_does_not_run_is_waited_for_if_swarm_wants_it(monkeypatch, task, problem):
    task = {"NodeID": "id-m1", "DesiredState": "running", "Status": {}, **task}
    text, _left = waited(monkeypatch, [OLD], tasks=[task], timeout=0)
    assert text.endswith(problem)
    assert bool(text) == bool(problem)
