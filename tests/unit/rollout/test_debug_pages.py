"""A debug page gets a remedy that ends it, and leaves the edge in a first release."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.finishing import (
    FinishCall,
    finish,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import (
    route_marks,
    route_verdict,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    DebugPage,
    RouteResult,
    State,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import routes


@pytest.mark.parametrize(
    ("page", "advised", "allows_host"),
    [
        (DebugPage.DJANGO, "DEBUG", True),
        (DebugPage.RAILS, "RAILS_ENV=production", False),
        (DebugPage.VITE, "vite build", False),
        (None, "expect: 403", True),
    ],
)
def test_a_filtered_host_is_advised_only_if_production_filters_it_too(page, advised, allows_host):
    url = "https://shop.test/"
    seen = RouteResult("shop", "web", url, State.FORBIDDEN, 403, debug_page=page, filters_host=True)
    message = route_verdict.judged(seen, worked=False, changed=True).message
    assert advised in message
    assert ("Add shop.test" in message) == allows_host
    assert ("route-debugger" in message) == bool(page)


@pytest.mark.parametrize(
    ("for_domain", "for_localhost", "filters"),
    [
        (400, 404, True),
        (403, 302, True),
        (404, 200, True),
        (403, 403, False),
        (403, 400, False),
        (403, 500, False),
        (404, 301, False),
        (302, 200, False),
    ],
)
def test_a_host_filter_needs_a_better_response_for_localhost(for_domain, for_localhost, filters):
    assert route_marks.filters_host(for_domain, for_localhost) == filters


def test_a_withheld_service_has_no_route_and_keeps_its_tasks():
    labels = routes.labels_of("shop", [{"host": "shop.test", "service": "web", "port": 80}])["web"]
    spec, written = {"Labels": labels, "TaskTemplate": {"ForceUpdate": 1}}, {}
    engine = SimpleNamespace(
        get=lambda _path: {"Spec": spec, "Version": {"Index": 7}},
        post=lambda path, body, **_query: written.update({path: body}),
    )
    assert finish(engine, FinishCall("shop", "/", withheld=["web"]), dry=False)["changed"]
    after = written["/services/shop_web/update"]
    assert routes_of("shop", "web", labels)
    assert not routes_of("shop", "web", after["Labels"])
    assert after["TaskTemplate"] == spec["TaskTemplate"]
