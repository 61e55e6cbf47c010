"""Labels that the bundled stacks never act on."""

import re
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import labels
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, routes

EDGE_FILE = Path(__file__).resolve().parents[3] / "stacks/edge/docker-stack.yml"
BOTH = ("edge", "monitoring")
ON = {"traefik.enable": "true"}
ROUTER, TCP = "traefik.http.routers.a", "traefik.tcp.routers.a"
HTTP = {**ON, f"{ROUTER}.rule": "Host(`a.test`)", f"{ROUTER}.entrypoints": "websecure"}
SNI = {**ON, f"{TCP}.rule": "HostSNI(`a.test`)"}
BALANCER = "traefik.http.services.a.loadbalancer"
# Each row: the labels of a service in both networks, and a word of each finding.
CASES = {
    "gRPC": ({**HTTP, f"{BALANCER}.server.scheme": "h2c"}, []),
    "TCP at an unknown entry point": ({**SNI, f"{TCP}.entryPoints": "mqtt"}, ["`ports`"]),
    "TCP by name at websecure": ({**SNI, f"{TCP}.entrypoints": "websecure"}, []),
    "TCP, not enabled": ({f"{TCP}.rule": "HostSNI(`a.test`)"}, ["traefik.enable"]),
    "UDP": (
        {**ON, "traefik.udp.routers.a.entrypoints": "dns", "traefik.udp.routers.a.service": "a"},
        ["`ports`"],
    ),
    "switched off": ({"traefik.enable": "false", f"{TCP}.entrypoints": "mqtt"}, []),
    "a resolver": ({**HTTP, f"{ROUTER}.tls.certresolver": "le"}, ["resolver"]),
    "TLS options": ({**HTTP, f"{ROUTER}.tls.options": "modern@file"}, ["modern@file"]),
    "the default TLS options": ({**HTTP, f"{ROUTER}.tls.options": "default"}, []),
    "a transport": ({**HTTP, f"{BALANCER}.serversTransport": "insecure"}, ["insecure"]),
    "a middleware of a file": (
        {**HTTP, f"{ROUTER}.middlewares": "edge-limit@file, auth@file"},
        ["auth@file"],
    ),
    "middlewares of this and another stack": (
        {
            **HTTP,
            f"{ROUTER}.middlewares": "Zip,sso@swarm",
            "traefik.http.middlewares.Zip.compress": "true",
        },
        [],
    ),
    "an undefined middleware": ({**HTTP, f"{ROUTER}.middlewares": "ssso"}, ["mean sso?"]),
    "another network": ({**HTTP, "traefik.docker.network": "proxy"}, ["proxy"]),
    "Traefik 1": ({**ON, "traefik.frontend.rule": "Host:a.test"}, ["frontend"]),
    "a misspelt section": ({**ON, "traefik.http.router.a.rule": "Path(`/`)"}, ["mean routers?"]),
    "a misspelt key": ({**HTTP, f"{ROUTER}.middleware": "sso"}, ["mean middlewares?"]),
    "scraped": ({"prometheus.port": "9100", "prometheus.path": "/m"}, []),
    "a port by name": ({"prometheus.port": "metrics"}, ["number"]),
    "a path alone": ({"prometheus.path": "/m"}, ["prometheus.port"]),
    "Kubernetes' labels": ({"prometheus.io/scrape": "true"}, ["prometheus.port"]),
    "not to be scraped": ({"prometheus.io/scrape": "false"}, []),
    "a scheme": ({"prometheus.port": "9100", "prometheus.scheme": "https"}, ["HTTP"]),
}


def found(service, bundled=BOTH, middlewares=("sso",), **others):
    document = {
        "services": {"web": {"image": "web:1", **service}, **others},
        "networks": {"edge": {"external": True}, "seen": {"external": True, "name": "monitoring"}},
    }
    return list(labels.check_labels(compose.parse(document), bundled, middlewares))


def joined(given):
    return {"networks": ["edge", "seen"], "deploy": {"labels": given}}


@pytest.mark.parametrize(("given", "words"), CASES.values(), ids=CASES)
def test_unusable_traefik_and_prometheus_labels_are_reported(given, words):
    findings = found(joined(given), bundled=())
    assert [(one.rule, one.where) for one in findings] == [("label-unused", "service web")] * len(
        words
    )
    assert all(word in str(one) for word, one in zip(words, findings, strict=True))


@pytest.mark.parametrize(
    ("given", "bundled", "count"),
    [
        (HTTP, BOTH, 1),
        (HTTP, ["monitoring"], 0),
        ({**HTTP, "traefik.swarm.network": "proxy"}, BOTH, 0),
        ({"prometheus.port": "9100"}, BOTH, 1),
        ({"prometheus.port": "9100"}, ["edge"], 0),
    ],
)
def test_labels_outside_the_network_of_a_bundled_stack_are_reported(given, bundled, count):
    assert len(found({"deploy": {"labels": given}}, bundled)) == count


@pytest.mark.parametrize("given", [SNI, {"prometheus.port": "9100"}], ids=BOTH)
def test_container_labels_get_the_advice_to_move_under_deploy(given):
    (finding,) = found({"networks": ["edge", "seen"], "labels": given})
    assert "deploy" in finding.remedy


def test_a_stack_with_its_own_traefik_has_its_own_entry_points():
    assert found(joined({**SNI, f"{TCP}.entrypoints": "mqtt"}), proxy={"image": "traefik:3"}) == []


def test_middlewares_of_other_stacks_are_unknown_offline():
    assert found(joined({**HTTP, f"{ROUTER}.middlewares": "sso"}), middlewares=None) == []


def test_the_labels_of_routes_have_no_finding():
    route = {"host": "a.test", "service": "web", "port": 80, "sticky": True}
    more = {"path": "/api", "strip_path": True, "allow": ["192.0.2.0/24"]}
    made = routes.labels_of("shop", [route, {**route, **more}])
    assert found(joined(made["web"]), middlewares=()) == []


def test_the_lint_tables_match_the_stack_file_of_the_edge():
    text = EDGE_FILE.read_text("utf-8")
    assert set(re.findall(r"--entrypoints\.(\w+)\.address", text)) == {
        *labels.ENTRY_POINTS,
        "health",
    }
    assert "certificatesresolvers" not in text
    rules = yaml.safe_load(
        re.sub(r"\$\{[^}]*\}", "1", yaml.safe_load(text)["configs"]["rules"]["content"])
    )
    assert {kind: set(names) for kind, names in labels.IN_FILE.items()} == {
        "middlewares": set(rules["http"]["middlewares"]),
        "service": set(rules["http"]["services"]),
        "serverstransport": set(rules["http"]["serversTransports"]),
        "tls.options": set(rules.get("tls", {}).get("options", ())),
    }


LOGIN = {
    f"{ROUTER}.middlewares": "staff",
    "traefik.http.middlewares.staff.basicauth.users": "ann:x",
}
OPEN, GUARDED = (
    routes.labels_of("shop", [{"host": "a.test", "service": "web", "port": 80, **more}])["web"]
    for more in ({}, {"users": ["ann:x"]})
)
ZIP = {"traefik.http.middlewares.zip.compress": "true"}
# Each row: the labels of the containers, those of the service, and the rules that they break.
WITHOUT_EFFECT = {
    "a login of containers": ({**HTTP, **LOGIN}, OPEN, ["route-access"]),
    "a login of a file": ({f"{ROUTER}.middlewares": "authelia@file"}, OPEN, ["route-access"]),
    "a login that the route has too": ({**HTTP, **LOGIN}, GUARDED, ["label-unused"]),
    "a router of containers": (HTTP, OPEN, ["label-unused"]),
    "containers that are switched off": ({"traefik.enable": "false"}, OPEN, []),
    "a login that no router uses": (
        {},
        {**HTTP, **LOGIN, f"{ROUTER}.middlewares": ""},
        ["route-access"],
    ),
    "a login of another entry point": (
        {},
        {**OPEN, **HTTP, **LOGIN, f"{ROUTER}.entrypoints": "https"},
        ["route-access"],
    ),
    "a login that works": ({}, {**HTTP, **LOGIN}, []),
    "an unused middleware": ({}, {**HTTP, **ZIP}, ["label-unused"]),
}


@pytest.mark.parametrize(("inside", "given", "rules"), WITHOUT_EFFECT.values(), ids=WITHOUT_EFFECT)
def test_labels_without_effect_are_reported(inside, given, rules):
    assert [one.rule for one in found({**joined(given), "labels": inside})] == rules


@pytest.mark.parametrize(("provider", "rules"), [("docker", []), ("swarm", ["route-access"])])
def test_the_stacks_own_traefik_reads_containers_only_with_that_provider(provider, rules):
    proxy = {"image": "traefik:3", "command": [f"--providers.{provider}=true"]}
    assert [one.rule for one in found({"labels": {**HTTP, **LOGIN}}, proxy=proxy)] == rules
