"""The inventory's list of stacks: what it may say, which of them a run is about, what clashes."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import (
    Listed,
    check_asked,
    check_pins,
    check_routes,
    check_together,
    check_unlisted,
    read_stacks,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary import (
    of_all_stacks,
)
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import (
    seen,
    service,
    stack,
    texts,
)


def test_the_stack_list_accepts_names_and_instances() -> None:
    preview = {"name": "shop-pr-12", "from": "shop", "env": {"PORT": 8012}}
    stacks, findings = read_stacks(["shop", preview, {"name": "blog", "env": None}])
    assert not findings
    assert stacks == [
        Listed("shop", "shop"),
        Listed("shop-pr-12", "shop", {"PORT": 8012}),
        Listed("blog", "blog"),
    ]
    assert read_stacks(None) == ([], [])


# Each row: the list, what is said.
WRONG: dict[str, tuple[Any, str]] = {
    "a text": ("shop", "stacks: it is not a list. "),
    "a name with a slash": (["../shop"], "stacks[0].name: it is not a name. "),
    "a number": ([12], "stacks[0].name: it is not a name. "),
    "no name": ([{"from": "shop"}], "stacks[0].name: it is not a name. "),
    "a misspelt key": (
        [{"name": "shop", "form": "x"}],
        "stacks[0].form: nothing here reads this key. Did you mean from?",
    ),
    "variables as a list": (
        [{"name": "shop", "env": ["PORT=1"]}],
        "stacks[0].env: it is not a dictionary. ",
    ),
    "twice": (["shop", "shop"], "stacks[1]: shop is in the list already. "),
}


@pytest.mark.parametrize(("given", "said"), WRONG.values(), ids=WRONG)
def test_an_invalid_stack_list_is_rejected(given: Any, said: str) -> None:
    _stacks, findings = read_stacks(given)
    (text,) = texts(findings)
    assert text.startswith(f"error {said}")


# Each row: the stacks, the words, the playbook, what is said.
ASKED: dict[str, tuple[list[str], list[str], str, str]] = {
    "no list": ([], [], "rolling_update.yml", ""),
    "one stack": (["shop"], ["tag"], "rolling_update.yml", ""),
    "all of them": (["shop", "blog"], [], "site.yml", ""),
    "none of them": (["shop", "blog"], [], "maintenance.yml", ""),
    "one of several": (
        ["shop", "blog"],
        [],
        "rolling_update.yml",
        "stack: this inventory has several (shop, blog), and rolling_update.yml is about one of "
        "them. Name one: -e stack=NAME",
    ),
    "one and the edge": (["edge", "shop"], ["tag"], "rolling_update.yml", ""),
    "a tag for one and the edge": (
        ["edge", "shop"],
        ["tag"],
        "site.yml",
        "tag: it applies to one stack, and this inventory has several (edge, shop). Name one: -e "
        "stack=shop",
    ),
    "the one that is named": (["shop", "blog"], ["stack", "tag"], "rolling_update.yml", ""),
    "a tag for all": (["shop", "blog"], ["tag"], "site.yml", "tag: it applies to one stack"),
}


@pytest.mark.parametrize(("stacks", "typed", "playbook", "said"), ASKED.values(), ids=ASKED)
def test_a_single_stack_run_must_name_its_stack_if_there_are_several(
    stacks: list[str], typed: list[str], playbook: str, said: str
) -> None:
    found = texts(check_asked(stacks, typed, [playbook], of_all_stacks()))
    assert len(found) == bool(said)
    assert "".join(found).startswith(f"error {said}" if said else "")


def test_limit_with_several_stacks_is_rejected_unless_one_is_named() -> None:
    (text,) = texts(check_asked(["shop", "blog"], [], ["site.yml"], of_all_stacks(), limited=True))
    assert text.startswith("error --limit: a host that the run makes itself stands for each stack")
    assert not check_asked(["shop", "blog"], ["stack"], ["site.yml"], of_all_stacks(), limited=True)


def test_a_default_stack_together_with_a_stack_list_is_rejected() -> None:
    (text,) = texts(check_asked(["shop"], [], ["site.yml"], of_all_stacks(), inherited=True))
    assert text.startswith("error stack: the inventory has a list of stacks too")


@pytest.mark.parametrize(
    ("own", "playbook", "is_rejected"),
    [
        (["shop"], "site.yml", True),
        (["shop"], "lint.yml", True),
        (["shop"], "maintenance.yml", False),
        (["shop", "monsterstack"], "site.yml", False),
        ([], "rolling_update.yml", False),
    ],
)
def test_the_example_never_takes_the_place_of_a_projects_stacks(own, playbook, is_rejected):
    assert bool(check_unlisted(own, "monsterstack", [playbook])) == is_rejected


def test_two_stacks_cannot_publish_the_same_port() -> None:
    shop, blog = stack(web={"ports": ["80:80"]}), stack(front={"ports": ["80:8080"]})
    (text,) = texts(check_together({"shop": shop, "blog": blog}, [seen("m1")], {}))
    assert text == (
        "error stack blog: service front: publishes port 80/tcp, as does the stack shop. "
        "Give one of them another port."
    )
    other = stack(front={"ports": ["81:8080", "80:53/udp"]})
    assert not check_together({"shop": shop, "blog": other}, [seen("m1")], {})


def test_two_stacks_can_share_a_host_port_only_with_enough_nodes() -> None:
    port = {"target": 80, "published": 9100, "mode": "host"}
    agents = stack(agent={"ports": [port], "deploy": {"mode": "global"}})
    one = stack(web={"ports": [port]})
    hosts = [seen("m1"), seen("m2")]
    (text,) = texts(check_together({"shop": agents, "blog": one}, hosts, {}))
    assert "service blog_web: publishes port 9100/tcp of its node, as does the service" in text
    assert "2 nodes are too few for both" in text
    assert not check_together({"shop": one, "blog": one}, hosts, {})


def test_stacks_that_fit_alone_but_not_together_are_rejected() -> None:
    """m1 has one processor."""
    shop, blog = (stack(web=service(1, "0.6", "1M")) for _stack in range(2))
    hosts = [seen("m1")]
    assert not check_together({"shop": shop}, hosts, {})
    (text,) = texts(check_together({"shop": shop, "blog": blog}, hosts, {}))
    assert "shop_web" in text or "blog_web" in text


def routed(stack_name: str, *names: str, host: str = "") -> Any:
    """A stack whose services are in the edge's network, each with a route."""
    host = host or f"{stack_name}.example"
    routes = [{"service": n, "host": host, "path": f"/{n}", "port": 80} for n in names]
    document = {"services": {name: {"image": "x:1"} for name in names}}
    return compose.parse(
        conversion.completed(document, {}, {}, {}, {}, labels_of(stack_name, routes))
    )


def test_two_stacks_cannot_pin_one_label_to_different_hosts() -> None:
    """One node has it, and the hosts of the last stack would count for both."""
    pins = {"shop": {"ssd": ["w1", "w2"]}, "blog": {"ssd": ["w3"]}, "wiki": {"ssd": ["w2", "w1"]}}
    found = check_pins(pins)
    assert list(found) == ["blog"]
    said = "stack blog: pins.ssd: it is for one of w3, in shop for one of w1, w2."
    assert said in str(found["blog"][0])


def test_two_stacks_cannot_claim_the_same_route() -> None:
    stacks = {"shop": routed("shop", "web"), "blog": routed("blog", "web", host="shop.example")}
    assert not check_routes(stacks), "no Traefik reads them"
    stacks["edge"] = compose.parse({"services": {"proxy": {"image": "traefik:v3.7"}}})
    (text,) = texts(check_routes(stacks))
    assert "its rule Host(`shop.example`) && PathPrefix(`/web`) is shop_web's too" in text
    assert not check_routes({"shop": routed("shop", "web"), "blog": routed("blog", "web")})
    # Names are the same in any spelling, paths are not.
    stacks["blog"] = routed("blog", "web", host="Shop.Example")
    assert len(check_routes(stacks)) == 1
    stacks["blog"] = routed("blog", "Web", host="shop.example")
    assert not check_routes(stacks)


def test_a_traefik_service_can_be_shared_within_a_stack_but_not_across_stacks() -> None:
    port = "traefik.http.services.web.loadbalancer.server.port=80"
    both = {name: {"image": "nginx", "deploy": {"labels": [port]}} for name in ("blue", "green")}
    stacks = {
        "edge": compose.parse({"services": {"proxy": {"image": "traefik:v3.7"}}}),
        "shop": compose.parse({"services": both}),
    }
    assert not check_routes(stacks)
    stacks["blog"] = compose.parse({"services": {"web": both["blue"]}})
    (text,) = texts(check_routes(stacks))
    assert "its service web is shop_blue's too" in text


def test_two_stacks_may_have_the_same_service_names() -> None:
    """Each has a relay and a network of its own: test_isolation.py."""
    assert not check_routes({"shop": routed("shop", "web", "api"), "blog": routed("blog", "api")})
