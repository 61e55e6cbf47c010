"""A route that served a page, and now has none, rolls its release back."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_requests
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import unjudged
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import route_verdict
from tests.unit.edge.test_route_check import OK, ROUTE, routed


def response(status, route=ROUTE):
    def send(_url, _headers):
        return route_requests.Response(status)

    start = replace(OK, url=route.url)
    return route_requests._followed(send, lambda result, *_: result, route, [route], start)


def judged(now, before, **more):
    return route_verdict.judged(now, route_verdict.worked_before(now, before), True, **more)


@pytest.mark.parametrize(
    ("before", "now", "effect"),
    [
        *((200, status, "fails_release") for status in (404, 405, 410)),
        (302, 404, "fails_release"),
        *((200, status, "none") for status in (204, 401, 429)),
        *((status, 404, "none") for status in (404, 401, 500)),
        (None, 404, "none"),
    ],
)
def test_only_a_lost_page_fails_the_release(before, now, effect):
    result = judged(response(now), [response(before)] if before else [])
    assert (result.effect, f"`expect: {now}`" in result.message) == (effect, effect != "none")


def test_an_expected_404_passes():
    assert judged(response(404, replace(ROUTE, expected=404)), [OK]).effect == "none"


def test_a_further_name_without_a_page_passes():
    assert judged(response(404, replace(ROUTE, host="api.example.com")), [OK]).effect == "none"


def test_a_rollback_to_a_404_only_warns():
    assert judged(response(404), [OK], is_return=True).effect == "warning"


@pytest.mark.parametrize(
    ("recorded", "effect"), [([200], "fails_release"), ([404], "none"), ([], "none")]
)
def test_the_record_tells_whether_an_interrupted_release_has_lost_a_page(recorded, effect):
    pages = unjudged.pages(map(response, recorded))
    record = {"stack": "shop", "compose": routed(), **({unjudged.PAGES: pages} if pages else {})}
    assert judged(response(404), unjudged.responses(record)).effect == effect
