"""A stack's relay, and when its services leave the network edge."""

import copy
import shutil
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import isolation
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.isolation import Current, Move
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import deployable
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    relay,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.relay import (
    RELAY,
    Listener,
)

EDGE = relay.Edge("haproxy:3.2", "node.role == manager", 5, 0.5, 65536, True)
NOTHING = Current({"services": {}}, {})
BALANCER = "traefik.http.services.shop-web.loadbalancer"
SHARED, BOTH, OWN = ({"edge"}, {"edge", RELAY}, {RELAY})


def routed(name, image="app:1", networks=("default", "edge"), order=None, labels=(), **route):
    given = routes.labels_of("shop", [{"service": name, "host": name, "port": 80, **route}])
    deploy = {"labels": {**given[name], **dict(labels)}}
    deploy |= {"update_config": {"order": order}} if order else {}
    return {"image": image, "networks": dict.fromkeys(networks), "deploy": deploy}


def stack(**services):
    networks = {"edge": {"name": "edge", "external": True}}
    return {"version": "3.13", "services": services, "networks": networks}


def running(document, **more):
    state = {
        name: {"image": body["image"], "replicas": 3, "stopped": False}
        for name, body in document["services"].items()
    }
    ports = relay.ports_in(relay.labels_of(document["services"].get(RELAY, {})))
    return replace(Current(document, state, ports), **more)


def isolate(document, current=NOTHING, move=Move.SAFE, edge=EDGE):
    before = copy.deepcopy(document)
    found = isolation.isolate("shop", document, edge, current, move)
    assert document == before
    return found


def places(document):
    services = document["services"].items()
    return {name: set(relay.networks_of(body)) - {"default"} for name, body in services}


def listening(document):
    return relay.ports_in(relay.labels_of(document["services"][RELAY]))


SHOP = stack(web=routed("web"), api=routed("api"), db={"image": "db:1"})


def test_a_new_stack_has_only_its_relay_in_the_shared_network():
    found = isolate(SHOP)
    assert places(found.document) == {"web": OWN, "api": OWN, "db": set(), RELAY: BOTH}
    assert (found.steps, found.lines) == ([], [])
    port = listening(found.document)[Listener("shop_web", 80)]
    labels = relay.labels_of(found.document["services"]["web"])
    assert labels[f"{BALANCER}.server.url"] == f"http://shop_edge-relay:{port}"
    assert f"{BALANCER}.server.port" not in labels
    network = found.document["networks"][RELAY]
    assert "encrypted" in network["driver_opts"]
    assert network["name"] < "edge", "the resolver must find the stack's own services first"


FILES = {
    "routes": SHOP,
    "gRPC": stack(web=routed("web", grpc=True)),
    "sticky": stack(web=routed("web", sticky=True)),
    "a time limit": stack(web=routed("web", answer_within="1s", users=["a:$2y$05$x"])),
    "only in edge": stack(web=routed("web", networks=["edge"])),
}


@pytest.mark.parametrize("document", FILES.values(), ids=FILES)
def test_the_relay_can_be_taken_out_and_a_second_run_changes_nothing(document):
    first = isolate(document).document
    assert relay.without_relay(first) == document
    for given in (document, first):
        again = isolate(given, running(first), edge=replace(EDGE, image="haproxy:4"))
        assert again == isolation.Isolation(first)


@pytest.mark.skipif(not shutil.which("docker"), reason="Docker's client is not installed.")
def test_docker_reads_the_file_as_it_is_recorded_and_the_relay_is_linted():
    made = isolate(FILES["a time limit"]).document
    text = compose.dump(deployable.redeployable(made))
    read = stack_client.normalised(shutil.which("docker"), text)[0]
    assert compose.without_version(read) == compose.without_version(made)
    found = lint.lint(compose.parse(made), "shop", lint.Swarm(free=[]))
    found += swarmkit.check("shop", made, [], {}, False, None)
    rules = {one.rule for one in found if RELAY in one.where and "place" not in one.rule}
    assert not rules


LISTENERS = {
    "a virtual IP": (routed("web"), Listener("shop_web", 80)),
    "tasks": (
        routed("web", labels={"traefik.swarm.lbswarm": "false"}),
        Listener("shop_web", 80, True),
    ),
    "sticky": (
        routed("web", sticky=True),
        Listener("shop_web", 80, True, "shop-web-task Secure HttpOnly Path=/"),
    ),
    "sticky, by own labels": (
        routed("web", labels={f"{BALANCER}.sticky.cookie.sameSite": "lax"}),
        Listener("shop_web", 80, True, "shop-web-task SameSite=lax Path=/"),
    ),
}


@pytest.mark.parametrize(("web", "listener"), LISTENERS.values(), ids=LISTENERS)
def test_the_relay_balances_as_the_labels_ask(web, listener):
    made = isolate(stack(web=web)).document
    assert set(listening(made)) == {listener}
    labels = relay.labels_of(made["services"]["web"])
    assert not [key for key in labels if "sticky" in key]


STAYING = {
    "asked": {relay.SHARED: "true"},
    "TCP": {"traefik.tcp.routers.a.rule": "HostSNI(`a`)"},
    "another port": {f"{BALANCER}.healthcheck.port": "81"},
    "forwardAuth": {"traefik.http.middlewares.a.forwardauth.address": "http://web:80/verify"},
    "a cookie that is no word": {f"{BALANCER}.sticky.cookie.name": "a\nlisten b"},
}


@pytest.mark.parametrize("labels", STAYING.values(), ids=STAYING)
def test_a_service_that_needs_the_shared_network_keeps_it_and_its_labels(labels):
    web = routed("web", labels=labels)
    made = isolate(stack(web=web, api=routed("api"))).document
    assert places(made) == {"web": BOTH, "api": OWN, RELAY: BOTH}
    assert made["services"]["web"]["deploy"] == web["deploy"]


def test_a_stack_without_a_route_or_with_the_relays_name_stays_as_it_is():
    for document in (
        stack(web={"image": "app:1", "networks": {"edge": None}}),
        stack(web=routed("web"), **{RELAY: {"image": "mine:1"}}),
    ):
        assert isolate(document) == isolation.Isolation(document)


def test_two_listeners_never_get_one_port():
    one, other = Listener("a", 1), Listener("b", 1)
    port = relay.numbered([one], {})[one]
    assert relay.numbered([one, other], {other: port}) == {one: port + 1, other: port}


OLD = stack(web=routed("web"), api=routed("api"), admin=routed("admin", order="start-first"))
NEW = stack(**{**OLD["services"], "web": routed("web", image="app:2")})
MOVES = {
    "a takeover": (OLD, Move.SAFE, set()),
    "only labels": (
        stack(**{**OLD["services"], "web": routed("web", path="/a")}),
        Move.SAFE,
        set(),
    ),
    "a release": (NEW, Move.SAFE, {"web", "admin"}),
    "a canary or a rollback": (NEW, Move.NONE, set()),
    "an update of all": (OLD, Move.ALL, {"web", "api", "admin"}),
}


@pytest.mark.parametrize(("document", "move", "moved"), MOVES.values(), ids=MOVES)
def test_a_running_service_leaves_the_shared_network_only_when_safe(document, move, moved):
    found = isolate(document, running(OLD), move)
    assert {name for name, joined in places(found.document).items() if joined == OWN} == moved
    assert moved or (found.document, found.steps) == (document, [])
    waiting = ", ".join(sorted(OLD["services"].keys() - moved))
    assert found.lines[-1].startswith(f"{waiting}: in the shared") is bool(waiting)


def test_the_relay_and_the_routes_come_before_any_task_is_replaced():
    first, second = isolate(NEW, running(OLD)).steps
    assert (first["services"], second["services"]) == ([RELAY], ["admin", "api", "web"])
    web = compose.load(second["text"])["services"]["web"]
    assert (web["image"], web["deploy"]["replicas"]) == ("app:1", 3)
    assert set(web["networks"]) == {"default", "edge"}
    assert f"{BALANCER}.server.url" in web["deploy"]["labels"]
    assert second["pause"] > EDGE.refresh_seconds


def test_after_a_failed_move_the_routes_keep_leading_to_the_relay():
    ports = listening(isolate(NEW, running(OLD)).document)
    restored = isolation.for_rollback("shop", OLD, ports)
    later = isolate(OLD, running(OLD, ports=ports)).document
    assert restored == {name: later["services"][name] for name in OLD["services"]}
    assert places(later)["web"] == SHARED


def test_services_that_have_only_the_shared_network_move_in_two_releases():
    old = stack(web=routed("web", networks=["edge"]), api=routed("api", networks=["edge"]))
    first = isolate(old, running(old), Move.ALL).document
    assert places(first) == dict.fromkeys(("web", "api", RELAY), BOTH)
    second = isolate(old, running(first), Move.ALL).document
    assert places(second) == {"web": OWN, "api": OWN, RELAY: BOTH}


def test_a_service_that_another_stack_calls_stays_in_the_shared_network():
    found = isolate(NEW, running(OLD, linked={"web": "blog_web"}))
    assert places(found.document)["web"] == BOTH
    assert any("blog_web" in line for line in found.lines)


def test_a_rollback_to_a_release_without_a_relay_keeps_the_isolation():
    moved = isolate(NEW, running(OLD), Move.ALL).document
    found = isolate(OLD, running(moved), Move.NONE)
    assert places(found.document) == places(moved)
    assert found.document["services"][RELAY] == moved["services"][RELAY]


def test_a_renamed_service_is_served_until_the_release_has_converged():
    before = isolate(stack(web=routed("web"))).document
    found = isolate(stack(app=routed("app")), running(before))
    assert [step["services"] for step in found.steps] == [[RELAY]]
    assert {one.service for one in listening(found.document)} == {"shop_web", "shop_app"}
    later = isolate(stack(app=routed("app", image="app:2")), running(found.document))
    assert {one.service for one in listening(later.document)} == {"shop_app"}


def test_the_relay_follows_the_edges_nodes():
    before = isolate(SHOP).document
    after = isolate(SHOP, running(before), edge=replace(EDGE, nodes="node.labels.edge == true"))
    assert relay.placed_on(after.document) == "node.labels.edge == true"


def test_the_relay_gets_the_same_image_whether_or_not_the_edge_runs():
    edge = replace(EDGE, image="docker.io/library/haproxy:3.2")
    task = {"ContainerSpec": {"Image": "haproxy:3.2@sha256:1"}}
    pages = {"Spec": {"Name": "edge_pages", "TaskTemplate": task}}
    first = isolation.with_running_image(edge, [], {edge.image: "sha256:1"}.get)
    assert first == isolation.with_running_image(edge, [pages], lambda _image: "") != edge
    assert isolation.with_running_image(edge, [], lambda _image: "") == edge


@pytest.mark.parametrize(
    ("networks", "wanted"),
    [
        ({"db": ["shop_default"]}, OWN),
        ({"postgres-proxy": ["postgres", "shop_postgres-proxy"]}, OWN),
        ({"web": ["behind-edge-shop", "shop_default"]}, OWN),
        ({"web": ["edge", "shop_default"]}, SHARED),
    ],
    ids=["a database", "its proxy", "the service before its relay", "a service in edge"],
)
def test_without_a_record_only_a_service_in_the_shared_network_stays_there(networks, wanted):
    services = {"web": routed("web"), "db": {"image": "app:1"}}
    document = stack(**services, **{"postgres-proxy": {"image": "app:1", "networks": {"pg": None}}})
    state = {name: {"image": "app:1", "replicas": 1, "stopped": False} for name in networks}
    found = isolate(document, replace(NOTHING, running=state, networks=networks))
    assert places(found.document)["web"] == wanted
