"""A release withholds private ports, and no port opens or closes unnoticed."""

import re
import shutil
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import public_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import definition_names
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_evaluated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    dialect,
    private_ports,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion import (
    completed,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    lint as application_lint,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.unit.playing import PROJECT

ROUTE = {"host": "shop.example.com", "service": "web", "port": 80}
SITE = {"routes": [ROUTE], "is_compose": True}


def stack(*ports, image="shop:1", name="web", routes=(), is_compose=False, public=None, **others):
    document = {"services": {name: {"image": image, "ports": list(ports)}, **others}}
    document |= {dialect.KEY: {}} if is_compose else {}
    document = completed(document, {}, {}, {}, {}, labels_of("shop", routes))
    return private_ports.declaring(document, public)


def release(document, before=None):
    """Return the released file, and the errors of a release after the released file `before`."""
    services = compose.parse(before).services.values() if before else ()
    running = {service.name: {"ports": list(map(vars, service.ports))} for service in services}
    ports = private_ports.find(document, running)
    findings = public_ports.check(document, ports, before or {})
    errors = [finding for finding in findings if finding.level == "error"]
    return private_ports.applied(document, ports), errors


def published(document):
    services = compose.parse(document).services.values()
    return sorted(port.published for service in services for port in service.ports)


def advised(finding):
    """Return each `public_ports` that a remedy prints."""
    lines = re.findall(r"`(public_ports: .*?)`", finding.remedy)
    return [yaml.safe_load(line)["public_ports"] for line in lines]


FIRST_RELEASES = {
    "an ordinary port": (stack("5000:5000"), [5000]),
    "a stack file's routed port": (stack("5000:80", routes=[ROUTE]), [5000]),
    "a database's port": (stack("15432:5432", "80:80"), [80]),
    "a database on another port": (stack("7000:7000", image="bitnami/redis:8"), []),
    "a broker's devices": (stack("1883:1883", "15672:15672", image="rabbitmq:4"), [1883]),
    "a console": (stack("8080:8080", image="adminer"), []),
    "a tool": (stack("3000:3000", image="grafana/grafana:12"), []),
    "a debugger in a range": (stack("9228-9231:9228-9231"), [9228, 9231]),
    "a proxy's dashboard": (stack("8080:8080", "80:80", image="traefik:3"), [80]),
    "a proxy without root": (stack("80:8080", image="traefik:3"), [80]),
    "mode host": (stack({"target": 6379, "published": 6379, "mode": "host"}), []),
    "one address": (stack("100.64.0.5:9000:9000", "0.0.0.0:81:81", "[::]:82:82"), [81, 82]),
    "past a login": (stack("81:80", "82:82", routes=[ROUTE | {"users": ["a:b"]}]), [82]),
    "past an allow list": (stack("81:80", routes=[ROUTE | {"allow": ["10.0.0.0/8"]}]), []),
    "a site": (stack("81:80", "3000:3000", "2222:22", "5:5/udp", **SITE), []),
    "beside a site": (stack(**SITE, minio={"image": "minio/minio", "ports": ["9000:9000"]}), []),
    "edge_only: false": (
        stack("81:80", routes=[ROUTE | {"edge_only": False}], is_compose=True),
        [81],
    ),
    "Compose without a route": (stack("3000:3000", is_compose=True), []),
    "Compose with SSH, mail, DNS, MQTT and TLS": (
        stack("2222:22", "25:25", "53:53/udp", "1883:1883", "8443:443", is_compose=True),
        [],
    ),
    "Compose with a declared port": (
        stack("2222:22", "81:81", is_compose=True, public={"web": [22]}),
        [2222],
    ),
    "declared": (stack("15432:5432", public={"web": [5432]}), [15432]),
    "declared for loopback": (stack("127.0.0.1:81:80", public={"web": [80]}), [81]),
    "a declared range": (stack("71-73:71-73", public={"web": ["71-72"]}, **SITE), [71, 72]),
    "a listed service's other port": (stack("81:80", public={"web": []}), []),
}


@pytest.mark.parametrize(("document", "expected"), FIRST_RELEASES.values(), ids=FIRST_RELEASES)
def test_a_release_publishes_only_public_ports_and_can_be_repeated(document, expected):
    first, errors = release(document)
    assert (published(first), errors) == (expected, [])
    assert release(document, first) == (first, [])


def released_case(folder, **keys):
    definition = Definition(**keys)
    document = plain_stacks.read(Path(__file__).parents[1] / folder, definition, {}).read.document
    return release(private_ports.declaring(document, definition.public_ports))[0]


def test_a_plain_stack_file_publishes_no_database():
    assert published(released_case("compose_cases/database-ports")) == []


def test_the_password_of_a_database_with_a_public_port_is_reported():
    file = Path(__file__).parents[1] / "compose_cases/database-ports/docker-stack.yml"
    assert application_lint.check([file], Definition(), {}) == []
    (finding,) = application_lint.check([file], Definition(public_ports={"db": [5432]}), {})
    assert (finding.rule, "POSTGRES_PASSWORD" in finding.problem) == ("secret-known", True)


def test_a_later_stack_file_closes_a_port_with_reset(tmp_path):
    case = Path(__file__).parents[1] / "compose_cases/reset-ports"
    folder = shutil.copytree(case, tmp_path / "shop")
    (folder / "production.yml").write_text("services:\n  admin:\n    ports: !reset []\n")
    files = ["docker-stack.yml", "production.yml"]
    assert published(released_case(folder, files=files[:1])) == [9000]
    assert published(released_case(folder, files=files)) == []


def test_a_mail_server_is_closed_until_it_is_declared_and_then_bypasses_the_mesh():
    folder, public = "init_cases/mail-behind-mesh", {"mail": [25, 587], "web": [8000]}
    assert published(released_case(folder, dialect="compose")) == []
    services = compose.parse(released_case(folder, dialect="compose", public_ports=public)).services
    modes = {port.published: port.mode for service in services.values() for port in service.ports}
    assert modes == {25: "host", 587: "host", 8080: "ingress"}


def test_the_tutorials_stack_file_keeps_its_port():
    folder, files = PROJECT / "molecule/release/stacks/tutorial", ["docker-compose.swarm.yml"]
    assert published(released_case(folder, files=files)) == [5000]


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("edge", [80, 443]),
        ("map", []),
        ("monitoring", []),
        ("portainer", []),
    ],
)
def test_of_the_bundled_stacks_only_the_edge_publishes_ports(name, expected):
    folder = PROJECT / "stacks" / name
    written = yaml.safe_load((folder / "definition.yml").read_text())["stack_definition"]
    document = plain_stacks.read(folder, Definition(profiles=["grafana"]), {}).read.document
    document = private_ports.declaring(document, written.get("public_ports"))
    assert published(release(document)[0]) == expected


def test_an_open_database_is_rejected_until_either_printed_line_is_written():
    other = {"db": {"image": "postgres:17", "ports": ["5432:5432"]}}
    before = stack("6379:6379", image="redis:8", **other)
    kept, errors = release(before, before)
    assert (published(kept), len(errors)) == ([5432, 6379], 2)
    for public, expected in zip(advised(errors[0]), ([5432, 6379], []), strict=True):
        after, errors = release(stack("6379:6379", image="redis:8", public=public, **other), before)
        assert (published(after), errors) == (expected, [])


def test_the_printed_line_keeps_the_other_ports_and_entries():
    ports, other = ("80:80", "9229:9229"), {"db": {"image": "redis:8", "ports": ["6379:6379"]}}
    document = stack(*ports, public={"db": [6379]}, **other)
    (error,) = release(document, document)[1]
    assert advised(error) == [{"db": [6379], "web": [80, 9229]}]


def test_listing_one_port_does_not_close_another_unnoticed():
    before = stack("80:80")
    after, (error,) = release(stack("80:80", "9229:9229", public={"web": [9229]}), before)
    assert (published(after), advised(error)) == ([80, 9229], [{"web": [9229, 80]}])


PROXY = {"proxy": {"image": "nginx:1"}}
OPENINGS = {
    "the dialect is deleted": (stack("81:80", is_compose=True), {}),
    "edge_only is deleted": (stack("81:80", routes=[ROUTE | {"edge_only": True}]), {}),
    "a login is deleted": (stack("81:80", routes=[ROUTE | {"users": ["a:b"]}]), {}),
    "an address is deleted": (stack("127.0.0.1:81:80"), {}),
}


@pytest.mark.parametrize(("before", "keys"), OPENINGS.values(), ids=OPENINGS)
def test_a_closed_port_opens_only_with_the_printed_line(before, keys):
    before = release(before)[0]
    (error,) = release(stack("81:80", **keys), before)[1]
    after, errors = release(stack("81:80", public=advised(error)[0], **keys), before)
    assert (published(after), errors) == ([81], [])
    after, errors = release(stack("127.0.0.1:81:80", **keys), before)
    assert (published(after), errors) == ([], [])


@pytest.mark.parametrize("name", ["web", "renamed"])
def test_a_deleted_route_opens_no_port(name):
    before = release(stack("81:80", **SITE))[0]
    after, errors = release(stack("81:80", name=name, is_compose=True), before)
    assert (published(after), errors) == ([], [])


@pytest.mark.parametrize("mode", ["ingress", "host"])
def test_an_open_port_of_a_compose_file_does_not_close_unnoticed(mode):
    before = stack({"target": 22, "published": 2222, "mode": mode})
    after, (error,) = release(stack("2222:22", is_compose=True), before)
    assert (published(after), advised(error)) == ([2222], [{"web": [22]}, {"web": []}])


def test_a_route_that_moves_to_a_proxy_opens_no_port():
    before = release(stack("81:80", **SITE))[0]
    moved = stack("81:80", routes=[ROUTE | {"service": "proxy"}], is_compose=True, **PROXY)
    after, errors = release(moved, before)
    assert (published(after), errors) == ([], [])


DATABASE = {"services": {"db": {"image": "redis:8", "ports": ["6379:6379"]}}}


@pytest.mark.parametrize("text", [yaml.safe_dump(DATABASE), compose.dump(DATABASE)])
def test_a_rendered_file_carries_the_declaration(text):
    document = compose.load(private_ports.declaring_text(text, {"db": [6379]}))
    assert published(release(document)[0]) == [6379]


@pytest.mark.parametrize("entries", [["80:80"], [0], ["9-1"], [70000], [True], 80])
def test_an_invalid_declaration_is_rejected(entries):
    assert list(check_evaluated("file", {"public_ports": {"web": entries}})) == ["public_ports"]


@pytest.mark.parametrize(("port", "count"), [(80, 0), (8080, 1)])
def test_a_declaration_that_opens_nothing_is_reported(port, count):
    definition = Definition(public_ports={"web": [port]})
    assert len(list(definition_names.unknown_ports(definition, stack("8080:80")))) == count
