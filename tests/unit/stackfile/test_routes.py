"""Routes of definition.yml as labels, and labels of people's own."""

from ipaddress import ip_address, ip_network
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_evaluated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import conversion
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.route_claims import (
    claims,
    owner_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.route_labels import (
    hosts_of,
    misread,
    rules_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import (
    balanced,
    beside,
    closed,
    labels_of,
    open_host,
)

WEB = {"service": "web", "host": "shop.example.com", "port": 8080}
ROUTER = "traefik.http.routers.shop-web"
SERVICE = "traefik.http.services.shop-web.loadbalancer"
ALWAYS = {
    "traefik.enable": "true",
    "traefik.swarm.network": "edge",
    f"{ROUTER}.service": "shop-web",
    f"{SERVICE}.server.port": "8080",
}
API = "(PathPrefix(`/api/`) || Path(`/api`))"
# Each row: what a route says beside host, service and port, and the labels beside those of ALWAYS.
ROUTES: dict[str, tuple[dict[str, Any], dict[str, str]]] = {
    "a host": ({}, {f"{ROUTER}.rule": "Host(`shop.example.com`)", "traefik.swarm.lbswarm": "true"}),
    "a path": (
        {"path": "/api", "strip_path": True},
        {
            f"{ROUTER}.rule": f"Host(`shop.example.com`) && {API}",
            f"{ROUTER}.priority": str(len("Host(`shop.example.com`) && PathPrefix(`/api`)")),
            f"{ROUTER}.middlewares": "shop-web-strip",
            "traefik.http.middlewares.shop-web-strip.stripprefix.prefixes": "/api",
            "traefik.swarm.lbswarm": "true",
        },
    ),
    "all names with one part more": (
        {"host": "*.Shop.example.com", "path": "/api"},
        {
            f"{ROUTER}.rule": rf"HostRegexp(`^[^.]+\.shop\.example\.com$`) && {API}",
            f"{ROUTER}.priority": "4",
            "traefik.swarm.lbswarm": "true",
        },
    ),
    # Swarm's balancer knows no cookies, so Traefik keeps the list of tasks itself.
    "one task for a visitor": (
        {"sticky": True},
        {
            f"{ROUTER}.rule": "Host(`shop.example.com`)",
            f"{SERVICE}.sticky.cookie": "true",
            f"{SERVICE}.sticky.cookie.name": "shop-web-task",
            f"{SERVICE}.sticky.cookie.secure": "true",
            f"{SERVICE}.sticky.cookie.httponly": "true",
        },
    ),
}


@pytest.mark.parametrize(("more", "labels"), ROUTES.values(), ids=ROUTES)
def test_a_route_is_translated_into_traefik_labels(
    more: dict[str, Any], labels: dict[str, str]
) -> None:
    assert labels_of("shop", [{**WEB, **more}]) == {"web": {**ALWAYS, **labels}}


# Each row: what Traefik would pass over or never match, and then the next route answers.
UNFIT: dict[str, tuple[dict[str, Any], str]] = {
    "a netmask": ({"allow": ["192.0.2.0/255.255.255.0"]}, "allow[0]: it is not a network"),
    "a zone": ({"allow": ["fe80::1%eth0"]}, "allow[0]: it is not a network"),
    "nobody named": ({"allow": []}, "allow: it is empty"),
    "no list": ({"allow": "192.0.2.0/24"}, "allow: it is a text, not a list"),
    "a password in clear": ({"users": ["ann:secret"]}, "users[0]: it is not a line as"),
    "doubled dollars": ({"users": ["ann:$$apr1$$a$$b"]}, "users[0]: it is not a line as"),
    "a whole file": ({"users": ["ann:$apr1$a$b\nbob:$apr1$a$b"]}, "users[0]: it is not a line as"),
    "no port": ({"port": 0}, "port: it is not a port"),
    "a query": ({"path": "/a?b=1"}, "path: it is not a path"),
    "a scheme": ({"host": "https://shop.example.com"}, "host: it is not a name"),
    "a wait that the edge lacks": ({"answer_within": "3s"}, "answer_within: it is not one of"),
    "a truth that is none": ({"sticky": "maybe"}, "sticky: it is a text, not true or false"),
    "a dot in a header": ({"headers": {"X.Y": "1"}}, "headers: it is not"),
    "a header twice": ({"headers": {"Vary": "A", "vary": ""}}, "headers: it is not"),
    "a header for framing": ({"headers": {"Content-Length": "1"}}, "headers: it is not"),
    "a line break in a header": ({"headers": {"X-A": "1\nX-B: 2"}}, "headers.X-A: it is not"),
}


@pytest.mark.parametrize(("more", "wrong"), UNFIT.values(), ids=UNFIT)
def test_an_invalid_route_value_is_rejected_after_templating(
    more: dict[str, Any], wrong: str
) -> None:
    (found,) = check_evaluated("f", {"routes": [{**WEB, **more}]})["routes"]
    assert wrong in str(found)


def test_valid_routes_pass_and_a_duplicate_host_and_path_is_rejected() -> None:
    routes: list[dict[str, Any]] = [
        {**WEB, "port": "80", "sticky": "true", "headers": {"Server": "", "X-A": "$1, 'b'"}},
        {**WEB, "path": "/a", "users": ["ann:$2y$05$x"], "allow": ["192.0.2.7", "2001:db8::/32"]},
    ]
    assert check_evaluated("f", {"routes": routes}) == {}
    twice = [*routes, {**WEB, "host": "Shop.example.com"}]
    (found,) = check_evaluated("f", {"routes": twice})["routes"]
    assert "routes[2]: routes[0] has the same host and path" in str(found)
    assert check_evaluated("f", {}) == {}


def test_only_a_redirect_can_be_permanent() -> None:
    route = {**WEB, "permanent": True}
    assert check_evaluated("f", {"routes": [{**route, "redirect": "example.com"}]}) == {}
    (found,) = check_evaluated("f", {"routes": [route]})["routes"]
    assert (found.level, found.where) == ("error", "f: stack_definition.routes[0].permanent")


def test_open_host_returns_only_a_host_with_an_unrestricted_root_route() -> None:
    shut: list[dict[str, Any]] = [
        {"path": "/api"},
        {"users": ["ann:x"]},
        {"allow": ["10.0.0.0/8"]},
        {"redirect": "x"},
        {"grpc": True},
        {"host": "*.example"},
    ]
    routes = [{**WEB, "host": f"{number}.example", **one} for number, one in enumerate(shut)]
    assert open_host(routes) == ""
    assert open_host([*routes, {**WEB, "path": "/"}]) == "shop.example.com"


def test_router_names_are_unique_per_route_and_stack_instance() -> None:
    routes = [WEB, {**WEB, "host": "www.shop.example.com", "redirect": "shop.example.com"}]
    first = set(rules_of(labels_of("shop", routes)["web"]))
    other = set(rules_of(labels_of("shop_pr.12", routes)["web"]))
    assert first == {"shop-web", "shop-web-2"}
    assert other == {"shop-pr-12-web", "shop-pr-12-web-2"}


OWN = {"traefik.enable": "true", "traefik.http.routers.a.rule": "Host(`a.example`)"}
# What people write themselves, and the label that it gets.
BALANCED: dict[str, tuple[dict[str, str], dict[str, str]]] = {
    "a router": (OWN, {"traefik.swarm.lbswarm": "true"}),
    # Traefik refuses a service that has labels of both kinds.
    "the former names": (
        {**OWN, "traefik.docker.network": "edge"},
        {"traefik.docker.lbswarm": "true"},
    ),
    "a word of their own": ({**OWN, "traefik.swarm.lbswarm": "false"}, {}),
    "cookies": ({**OWN, "traefik.http.services.a.loadBalancer.sticky": "true"}, {}),
    "nothing for Traefik": ({"com.example": "x"}, {}),
}


@pytest.mark.parametrize(("own", "more"), BALANCED.values(), ids=BALANCED)
def test_custom_routers_use_swarms_load_balancer_by_default(
    own: dict[str, str], more: dict[str, str]
) -> None:
    assert balanced(own) == {**own, **more}


def test_hosts_of_returns_the_unique_lowercase_hosts_of_the_rules() -> None:
    rules = [
        "Host(`a.example`, `B.example`) && Path(`/x`)",
        "HostRegexp(`^c`)",
        'Host("a.example")',
    ]
    assert hosts_of(rules) == ["a.example", "b.example"]


DOCUMENT = {"services": {"web": {"image": "shop/web:1"}, "db": {"image": "postgres:17"}}}


def test_a_routed_service_joins_the_edge_and_stays_in_its_own_network() -> None:
    routes = labels_of("shop", [WEB])
    made = conversion.completed(DOCUMENT, {}, {}, {}, {}, routes)
    assert made["networks"] == {"edge": {"external": True, "name": "edge"}}
    assert made["services"]["web"]["networks"] == {"default": None, "edge": None}
    assert made["services"]["web"]["deploy"]["labels"] == routes["web"]
    assert made["services"]["db"] == DOCUMENT["services"]["db"]


def test_custom_labels_are_completed_only_for_services_on_the_edge_network() -> None:
    service = {
        "image": "shop/web:1",
        "networks": ["front"],
        "deploy": {"labels": [*map("=".join, OWN.items())]},
    }
    document: dict[str, Any] = {
        "services": {"web": service, "elsewhere": {**service, "networks": ["other"]}},
        "networks": {"front": {"external": True, "name": "edge"}, "other": {}},
    }
    made = conversion.completed(document, {}, {}, {}, {}, {})["services"]
    assert made["web"]["deploy"]["labels"]["traefik.swarm.lbswarm"] == "true"
    assert made["elsewhere"] == document["services"]["elsewhere"]
    # Without an edge of ours the labels are for somebody else's Traefik.
    assert conversion.completed(document, {}, {}, {}, {}) == document


def test_labels_that_would_break_traefik_routing_are_left_out() -> None:
    """Traefik drops a service that is labelled lbswarm but has no virtual IP. It also picks an
    arbitrary network if the service is not on the named one."""
    network = {"traefik.docker.network": "traefik-public"}
    service = {
        "image": "shop/web:1",
        "networks": ["edge", "backend"],
        "deploy": {"endpoint_mode": "dnsrr", "labels": {**OWN, **network}},
    }
    networks: dict[str, Any] = {"edge": {"external": True}, "backend": {}}
    document = {"services": {"web": service}, "networks": networks}
    made = conversion.completed(document, {}, {}, {}, {}, {})["services"]["web"]
    assert made["deploy"]["labels"] == OWN
    right = {**service, "deploy": {"labels": {**OWN, "traefik.docker.network": "edge"}}}
    made = conversion.completed({**document, "services": {"web": right}}, {}, {}, {}, {}, {})
    assert "traefik.docker.network" in made["services"]["web"]["deploy"]["labels"]


def test_one_rule_at_two_entry_points_is_no_conflict() -> None:
    rule = {"traefik.http.routers.a.rule": "Host(`mon.example`)"}
    point = "traefik.http.routers.a.entrypoints"
    said = [claims({**rule, point: name})[1] for name in ("grafana", "prom", "websecure")]
    assert said == [f"rule Host(`mon.example`){one}" for one in (" at grafana", " at prom", "")]


def test_clients_outside_the_allow_list_are_routed_to_the_maintenance_page() -> None:
    routes = labels_of("shop", [WEB, {**WEB, "path": "/api"}])
    labels = closed("shop", routes, "Zurück um 15:00 <3", ["192.0.2.0/24", "2001:db8::7"])
    router = "traefik.http.routers.shop-maintenance-page"
    but = " && !ClientIP(`192.0.2.0/24`) && !ClientIP(`2001:db8::7/128`)"
    assert labels[f"{router}.rule"] == f"(Host(`shop.example.com`)){but}"
    assert labels[f"{router}-2.rule"] == f"(Host(`shop.example.com`) && {API}){but}"
    assert labels[f"{router}.service"] == labels[f"{router}-2.service"] == "pages@file"
    header = (
        "traefik.http.middlewares.shop-maintenance-page.headers.customrequestheaders.X-Edge-Message"
    )
    assert labels[header] == "Zur&#252;ck um 15:00 &lt;3"
    # Without a message the page says what the edge has for it.
    assert f"{router}.middlewares" not in closed("shop", routes)
    with pytest.raises(ValueError, match="office"):
        closed("shop", routes, allow=["office"])


def test_a_wildcard_maintenance_page_leaves_other_stacks_reachable() -> None:
    """The page for *.example.com needs a lower Traefik priority than the routes of other stacks
    under that domain."""
    labels = closed("shop", labels_of("shop", [{**WEB, "host": "*.example.com"}]))
    page = int(labels["traefik.http.routers.shop-maintenance-page.priority"])
    # The stack itself can still be released: nobody else has its rule.
    taken = dict.fromkeys(claims(labels), "shop-maintenance")
    own = labels_of("shop", [{**WEB, "host": "*.example.com"}])["web"]
    assert not [claim for claim in claims(own) if owner_of(claim, taken)]
    assert page < len("Host(`a.example.com`)")
    deeper = labels_of("blog", [{**WEB, "host": "*.example.com", "path": "/blog"}])["web"]
    assert page < int(deeper["traefik.http.routers.blog-web.priority"])


def test_a_path_with_a_trailing_slash_also_matches_without_the_slash() -> None:
    """A password on /admin/ must also protect /admin, which can serve the same page."""
    labels = labels_of("shop", [{**WEB, "path": "/admin/", "strip_path": True}])["web"]
    rule = "Host(`shop.example.com`) && (Path(`/admin`) || PathPrefix(`/admin/`))"
    assert labels[f"{ROUTER}.rule"] == rule
    assert labels["traefik.http.middlewares.shop-web-strip.stripprefix.prefixes"] == "/admin"


@pytest.mark.parametrize(
    ("allow", "admitted", "rejected"),
    [
        (["10.0.0.0/8", "172.16.0.0/12"], ["10.0.0.1", "172.18.0.2"], ["172.18.0.1", "172.19.0.1"]),
        (["172.18.0.0/24"], ["172.18.0.0", "172.18.0.255"], ["172.18.0.1", "172.18.1.0"]),
        (["172.16.0.0/12", "172.18.0.1"], ["172.18.0.1", "172.31.255.255"], ["172.31.0.1"]),
        (["0.0.0.0/0", "2001:db8::/32"], ["172.18.0.1", "2001:db8::1"], []),
    ],
)
def test_a_range_does_not_admit_the_gateway_of_ipv6_clients(allow, admitted, rejected) -> None:
    labels = labels_of("shop", [{**WEB, "allow": allow}])["web"]
    ranges = labels["traefik.http.middlewares.shop-web-allow.ipallowlist.sourcerange"].split(",")
    for client in (*admitted, *rejected):
        is_admitted = any(ip_address(client) in ip_network(text) for text in ranges)
        assert is_admitted == (client in admitted), client


def test_stacks_conflict_over_a_traefik_name_unless_a_middleware_is_identical() -> None:
    def named(kind: str, options: str) -> list[str]:
        return claims({f"traefik.http.{kind}": options})

    port = "services.app.loadbalancer.server.port"
    (app,) = named(port, "80")
    assert owner_of(named(port, "3000")[0], {app: "shop_web"}) == "shop_web"
    (auth,) = named("middlewares.auth.basicauth.users", "ann:x")
    assert owner_of(named("middlewares.Auth.basicauth.users", "bob:x")[0], {auth: "a"}) == "a"
    # The same redirect stands in many files, and does the same for all.
    assert owner_of(auth, {auth: "shop_web"}) is None


def test_a_route_with_a_timeout_claims_its_rule_like_any_other_route() -> None:
    limited = claims(labels_of("shop", [{**WEB, "answer_within": "1s"}])["web"])
    rules = [claim for claim in limited if claim.startswith("rule ")]
    assert rules == ["rule Host(`shop.example.com`)"]


def test_the_maintenance_page_outranks_a_route_with_a_non_ascii_path() -> None:
    """Traefik counts the bytes of a rule."""
    routes = labels_of("shop", [{**WEB, "path": "/gr\u00fc\u00dfe", "allow": ["10.0.0.1"]}])
    page = closed("shop", routes)["traefik.http.routers.shop-maintenance-page.priority"]
    assert int(page) > len(routes["web"][f"{ROUTER}.rule"].encode())


def test_no_two_routes_of_a_stack_have_one_name() -> None:
    """Traefik drops both routers if they share a name, which takes both sites offline."""
    routes = [WEB, {**WEB, "path": "/a"}, {**WEB, "service": "web-2"}, {**WEB, "service": "web_2"}]
    names = [name for labels in labels_of("shop", routes).values() for name in rules_of(labels)]
    assert names == ["shop-web", "shop-web-3", "shop-web-2", "shop-web-2-2"]


def test_generated_route_labels_are_merged_with_custom_labels() -> None:
    port = "traefik.http.services.old.loadbalancer.server.port"
    own = {
        "traefik.docker.network": "edge",
        "traefik.http.routers.old.rule": "Host(`old.example.com`)",
        port: "80",
    }
    labels = beside(own, labels_of("shop", [WEB])["web"])
    assert labels["traefik.http.routers.old.service"] == "old"
    assert labels["traefik.docker.lbswarm"] == "true"
    assert not [name for name in labels if name.startswith("traefik.swarm.")]


PORT = {"traefik.enable": "true", "traefik.http.services.a.loadbalancer.server.port": "80"}
RULE = {"traefik.http.routers.a.rule": "Host(`a.example`)"}
# Each row: labels of a service, and what is said of them.
MISREAD: dict[str, tuple[dict[str, str], list[str]]] = {
    "right": ({**PORT, **RULE, "traefik.http.routers.a.entrypoints": "websecure"}, []),
    "an expression": (
        {**PORT, "traefik.http.routers.a.rule": "HostRegexp(`^[a-z]{1,3}\\.example$`)"},
        [],
    ),
    "HTTP alone": (
        {**PORT, **RULE, "traefik.http.routers.a.entrypoints": "web"},
        ["serves only websecure"],
    ),
    "another entry point": (
        {**PORT, **RULE, "traefik.http.routers.a.entryPoints": "web,https"},
        ["serves only websecure"],
    ),
    "another provider": (
        {**PORT, **RULE, "traefik.http.routers.a.middlewares": "auth@docker"},
        ["another provider"],
    ),
    "a rule of Traefik 2": (
        {**PORT, "traefik.http.routers.a.rule": "Host(`a.example`, `b.example`)"},
        ["several names in one Host"],
    ),
    "several paths, as Traefik 2 had them": (
        {**PORT, "traefik.http.routers.a.rule": "PathPrefix(`/api`, `/doc`)"},
        ["several names in one PathPrefix"],
    ),
    "an expression of Traefik 2": (
        {**PORT, "traefik.http.routers.a.rule": "HostRegexp(`{sub:[a-z]+}.example`)"},
        ["a regular expression as Traefik 2 had it"],
    ),
    "a header has a value": (
        {**PORT, "traefik.http.routers.a.rule": "Host(`a`) && Header(`X-A`, `b`)"},
        [],
    ),
    "switched on with 1": ({**PORT, **RULE, "traefik.enable": "1"}, []),
    "neither switched on nor a port": (RULE, ["switches them on", "sets the port"]),
}


@pytest.mark.parametrize(("labels", "said"), MISREAD.values(), ids=MISREAD)
def test_labels_that_traefik_would_misread_are_reported(
    labels: dict[str, str], said: list[str]
) -> None:
    found = [text for text, _remedy in misread(labels)]
    assert len(found) == len(said)
    assert all(one in text for one, text in zip(said, found, strict=True))
