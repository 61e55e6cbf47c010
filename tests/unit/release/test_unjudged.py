"""What a release is compared with after an interrupted one."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_requests
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import unjudged
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from tests.unit.edge.test_route_check import OK, RESPONSES, ROUTE, routed

WEB = {"image": "web:2", "replicas": 1, "spec_hash": "a"}


def record(*responses, number=1):
    given = {"tag": "2", "verdict": "converged", "who": "", "when": "", "secrets": []}
    faults = unjudged.route_faults(RESPONSES[response] for response in responses)
    return history.make_record(
        number, "shop", {"web": WEB}, routed(), None, route_faults=faults, **given
    )


RUNNING = {
    "as recorded": ({"web": WEB}, []),
    "another image": ({"web": {**WEB, "image": "web:3"}}, ["web"]),
    "another setting": ({"web": {**WEB, "spec_hash": "b"}}, ["web"]),
    "a further service": ({"web": WEB, "proxy": WEB}, ["proxy"]),
    "a renamed service": ({"site": WEB}, ["site", "web"]),
    "a removed stack": ({}, []),
}


@pytest.mark.parametrize(("running", "names"), RUNNING.values(), ids=RUNNING)
def test_a_service_that_differs_from_the_record_is_unjudged(running, names):
    assert unjudged.services(record(), running) == names


@pytest.mark.parametrize(
    ("recorded", "now", "effect"),
    [
        ((), 500, "fails_release"),  # also a record of version 1.2, which has no faults
        ((200,), 400, "fails_release"),
        (("unchecked",), 500, "fails_release"),
        ((400,), 400, "warning"),
        ((403,), 403, "none"),
        ((403,), 500, "fails_release"),
        ((500,), 500, "fails_run"),
    ],
)
def test_a_response_is_judged_against_the_record(recorded, now, effect):
    worked = route_verdict.worked_before(RESPONSES[now], unjudged.responses(record(*recorded)))
    assert route_verdict.judged(RESPONSES[now], worked, True).effect == effect


def test_a_recorded_5xx_is_requested_until_a_new_record_is_without_it():
    failing, healed = record(500), record(200, number=2)
    assert unjudged.failing_urls(failing) == [ROUTE.url]
    assert history.known_as(record(500, number=2), [failing]) == failing
    assert history.known_as(healed, [failing]) is None
    assert unjudged.failing_urls(healed) == unjudged.failing_urls(record(400)) == []


@pytest.mark.parametrize(
    ("minutes", "changed", "names"),
    [([6, 7], ["db"], ["worker"]), ([4, 7], ["db"], []), ([], ["db"], []), ([6], [], [])],
)
def test_only_failures_that_began_after_the_unjudged_change_count(minutes, changed, names):
    services = [
        {"ID": name, "Spec": {"Name": f"shop_{name}"}, "UpdatedAt": "2026-01-01T00:05:00Z"}
        for name in ("db", "worker")
    ]
    ends = [{"State": "failed", "Timestamp": f"2026-01-01T00:0{at}:00Z"} for at in minutes]
    tasks = [{"ServiceID": "worker", "Status": status} for status in ends]
    snapshot = Snapshot(services, tasks, frozenset(), [], 0)
    assert unjudged.failing_since("shop", changed, snapshot) == names


ADMIN = replace(ROUTE, path="/admin", is_guarded=True)
STATES = {
    "403": ({}, {"/": (403, "")}, "forbidden"),
    "403 with an allow list or users": ({"is_guarded": True}, {"/": (403, "")}, "ok"),
    "403 of a guarded redirect target": ({}, {"/": (302, "/admin"), "/admin": (403, "")}, "ok"),
    "an expected 400": ({"expected": 400}, {"/": (400, "")}, "ok"),
    "another status than expected": ({"expected": 403}, {"/": (400, "")}, "bad_request"),
    "an expected redirect": ({"expected": 302}, {"/": (302, "http://localhost:3000/")}, "ok"),
}


@pytest.mark.parametrize(("settings", "pages", "state"), STATES.values(), ids=STATES)
def test_a_response_that_its_route_expects_is_ok(settings, pages, state):
    def send(url, _headers):
        status, location = pages[url.removeprefix(ROUTE.url[:-1])]
        return route_requests.Response(status, {"location": location})

    route = replace(ROUTE, **settings)
    result = route_requests._followed(send, lambda seen, *_: seen, route, [route, ADMIN], OK)
    assert result.state == state
