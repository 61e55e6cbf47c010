"""The route check finds the addresses in a response that clients cannot use."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import (
    route_page,
    route_verdict,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    Effect,
    RouteResult,
    State,
)

URL = "https://shop.test/"


@pytest.mark.parametrize(
    ("page", "origin"),
    [
        ('<a href="http://ann:secret@localhost:3000/?key=secret">', "http://localhost:3000"),
        ("<SCRIPT SRC=//127.0.0.1/a.js></SCRIPT>", "https://127.0.0.1"),
        ('<link href="http://[::1]:80/a.css">', "http://[::1]:80"),
        ('<form action="https://shop.test:8000/">', "https://shop.test:8000"),
        ('<meta property="og:url" content="http://localhost:3000/">', "http://localhost:3000"),
        ('<meta name="description" content="http://localhost">', ""),
        ('<img src="http://web:8000/a.png">', "http://web:8000"),
        ('<a href="http://SHOP.test/a">', "http://shop.test"),
        ('<a href="/a"><a href="https://shop.test:443/"><a href="mailto:a@localhost">', ""),
        ('<a href="http://other.test:8000/"><a href="https://shop.test:8443/">', ""),
        ('Open http://localhost. <!-- <a href="http://localhost"> -->', ""),
        ('<a href="http://[x/"><a href="http://\x1b.localhost/"><a href><![x', ""),
    ],
)
def test_only_an_origin_that_clients_cannot_use_is_reported_from_a_page(page, origin):
    assert route_page.wrong_in_page(page.encode(), URL, 8000, ["web"])[0] == origin


@pytest.mark.parametrize(
    ("origin", "names"),
    [
        ("http://localhost:3000", ["ORIGINS", "ROOT_URL"]),
        ("http://localhost:8000", ["DOMAIN"]),
        ("http://shop.test", ["SITE"]),
        ("https://shop.test:8000", []),
    ],
)
def test_the_variables_with_the_wrong_value_are_named(origin, names):
    environment = [
        "ROOT_URL=http://localhost:3000/",
        "ORIGINS=a.test,localhost:3000",
        "DATABASE_URL=postgres://localhost:3000/shop",
        "OTHER=http://localhost:30001",
        "DOMAIN=localhost",
        "SITE=http://shop.test/",
        "HOSTS=shop.test",
    ]
    assert route_page.variables_with(origin, "shop.test", environment) == names


@pytest.mark.parametrize(
    ("more", "word"),
    [
        ({"wrong_origin": "http://localhost", "variables": ["ROOT_URL"]}, "ROOT_URL"),
        ({"wrong_origin": "http://localhost"}, "https://shop.test."),
        ({"wrong_origin": "http://shop.test", "trust_setting": "trustProxies"}, "trustProxies"),
    ],
)
def test_a_wrong_origin_warns_and_never_fails_the_release(more, word):
    result = route_verdict.judged(
        RouteResult("shop", "web", URL, State.OK, 200, **more), True, True
    )
    assert result.effect is Effect.WARNING
    assert word in result.message
