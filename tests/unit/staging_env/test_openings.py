"""Production's data goes only into an instance that, as it runs, no stranger gets it from."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import openings
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.openings import OPEN, OUTSIDE
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host import STACK_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import read_stacks
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    gate,
    relay,
    routes,
)

OWN = {STACK_LABEL: "try"}
NETWORKS = [
    {"Id": f"id-{name}", "Name": name, "Driver": driver, "Internal": is_internal, "Labels": labels}
    for name, driver, is_internal, labels in (
        ("closed", "overlay", True, OWN),
        ("open", "overlay", False, OWN),
        ("lan", "macvlan", False, OWN),
        ("vault", "overlay", True, None),
        ("edge", "overlay", False, None),
        ("postgres", "overlay", False, None),
    )
]
ROUTER, MIDDLEWARE = "traefik.http.routers.try-web", "traefik.http.middlewares"


def attached(*names):
    return {"Networks": [{"Target": f"id-{name}"} for name in names]}


def service(labels=(), networks=("closed",), port="", name="web", stack="try"):
    ports = [{"PublishedPort": 8000, "PublishMode": port}] if port else []
    spec = {"Name": f"{stack}_{name}", "Labels": {STACK_LABEL: stack, **dict(labels)}}
    spec["TaskTemplate"] = attached(*networks)
    return {"ID": name, "Spec": spec, "Endpoint": {"Ports": ports}}


def routed(*options):
    listed = [{"service": "web", "host": "try.test", "port": 80, **one} for one in options or [{}]]
    return routes.labels_of("try", listed)["web"]


def private(allow=""):
    document = {
        "services": {"web": {"networks": {"edge": None}, "deploy": {"labels": routed()}}},
        "networks": {"edge": {"external": True}},
    }
    gated = gate.applied("try", document, gate.Gate(gate.Privacy.PRIVATE, allow))
    return relay.labels_of(gated["services"]["web"])


def findings(*services, may_reach=False, tasks=()):
    members = openings.running_members("try", services, tasks, NETWORKS)
    return openings.before_load("try", may_reach, members, services)


def using(middlewares, **defined):
    more = {f"{MIDDLEWARE}.{key.replace('_', '.')}": text for key, text in defined.items()}
    return {**routed(), f"{ROUTER}.middlewares": middlewares, **more}


USERS = {"users": ["ann:hash"]}
TCP = {"traefik.enable": "true", "traefik.tcp.routers.db.rule": "HostSNI(`db.test`)"}
ROUTES = {
    "no route": ({}, False),
    "a plain route": (routed(), True),
    "a private site": (private(), False),
    "a private site with an office": (private("192.0.2.0/24"), False),
    "a private site for all of IPv4": (private("0.0.0.0/0"), True),
    "a login": (routed(USERS), False),
    "a login with a time limit": (routed({**USERS, "answer_within": "5s"}), False),
    "a login for one path": (routed({}, {**USERS, "path": "/admin"}), True),
    "an open path beside a login": (routed(USERS, {"path": "/api"}), True),
    "a redirect beside a login": (routed(USERS, {"host": "a.test", "redirect": "try.test"}), False),
    "an allow list": (routed({"allow": ["10.0.0.0/8", "2001:db8::/32"]}), False),
    "an allow list in two halves": (routed({"allow": ["0.0.0.0/1", "128.0.0.0/1"]}), True),
    "an allow list for all of IPv6": (routed({"allow": ["192.0.2.1", "::/0"]}), True),
    "a login that no router uses": (using("", login_basicauth_users="a:b"), True),
    "a middleware that only sounds like one": (using("auth", auth_compress="true"), True),
    "a chain": (using("a", a_chain_middlewares="a,b", b_basicauth_users="a:b"), False),
    "a chain without end": (using("a", a_chain_middlewares="a"), True),
    "another stack's login": (using("sso@swarm"), False),
    "Traefik's own router": ({"traefik.enable": "true"}, True),
    "labels that Traefik does not read": ({**routed(), "traefik.enable": "false"}, False),
    "a TCP router of a private site": ({**private(), **TCP}, True),
}


@pytest.mark.parametrize(("labels", "is_open"), ROUTES.values(), ids=ROUTES)
@pytest.mark.parametrize("may_reach", [False, True])
def test_a_route_that_everybody_can_open_rejects_the_load(labels, is_open, may_reach):
    login = {"traefik.enable": "true", f"{MIDDLEWARE}.sso.forwardauth.address": "http://sso"}
    found = findings(service(labels), service(login, stack="sso"), may_reach=may_reach)
    assert [(one.where, one.rule) for one in found] == [("service web", OPEN)] * is_open


RELAY = {"name": relay.RELAY, "labels": {relay.LISTENERS: "{}"}}
WAYS = {
    "closed": ({}, [], ""),
    "another stack's internal network": ({"networks": ["closed", "vault"]}, [], ""),
    "not deployed since the key": ({"networks": ["open", "edge"]}, [OUTSIDE], "Close them"),
    "the edge's network": ({"networks": ["closed", "edge"]}, [OUTSIDE], "network edge"),
    "PostgreSQL's network": ({"networks": ["closed", "postgres"]}, [OUTSIDE], "network postgres"),
    "another driver": ({"networks": ["lan"]}, [OUTSIDE], "network lan"),
    "the node's network": ({"networks": ["predefined"]}, [OPEN, OUTSIDE], "network host"),
    "a port of the mesh": ({"port": "ingress"}, [OPEN, OUTSIDE], "port 8000"),
    "a node's port without a gateway": ({"port": "host"}, [], ""),
    "a node's port": ({"port": "host", "networks": ["open"]}, [OPEN, OUTSIDE], "Close them"),
    "the relay": ({**RELAY, "networks": ["closed", "edge"]}, [], ""),
    "a namesake of the relay": ({"name": relay.RELAY, "networks": ["edge"]}, [OUTSIDE], "edge"),
    "PostgreSQL's proxy": ({"name": "postgres-proxy", "networks": ["vault", "postgres"]}, [], ""),
}


@pytest.mark.parametrize(("given", "rules", "text"), WAYS.values(), ids=WAYS)
def test_each_service_that_a_port_or_a_network_leaves_open_is_named(given, rules, text):
    found = findings(service(**given), service(name="worker"))
    assert [one.rule for one in found] == rules
    assert all(given.get("name", "web") in str(one) and "worker" not in str(one) for one in found)
    assert text in " ".join(map(str, found))
    allowed = findings(service(**given), may_reach=True)
    assert [one.rule for one in allowed] == [rule for rule in rules if rule == OPEN]


@pytest.mark.parametrize(("state", "rules"), [("running", [OUTSIDE]), ("shutdown", [])])
def test_a_task_from_before_an_update_counts_while_it_runs(state, rules):
    task = {"ServiceID": "web", "Spec": attached("edge"), "Status": {"State": state}}
    assert [one.rule for one in findings(service(), tasks=[task])] == rules


def test_an_instance_that_does_not_run_is_rejected_for_good():
    assert [one.rule for one in findings(service(stack="shop"), may_reach=True)] == [""]


def test_a_release_warns_that_a_closed_services_port_on_the_node_is_dead():
    (found,) = openings.in_release("try", [openings.Member("web", {}, node_ports=[80, 443])])
    assert "ports 80, 443 in mode host cannot respond" in found.problem


@pytest.mark.parametrize("value", ["false", "no", 0, None, ["smtp.example.org"]])
def test_the_key_takes_only_true_or_false(value):
    stacks, found = read_stacks([{"name": "try", "from": "shop", "outside": value}])
    assert (stacks, [one.where for one in found]) == ([], ["stacks[0].outside"])
