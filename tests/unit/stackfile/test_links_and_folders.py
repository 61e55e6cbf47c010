"""The keys of definition.yml for stacks with a web interface: links, edge_only, config_folders."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import (
    without_edge,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    definition_of,
    links_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.summary import link_lines
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    conversion,
    private_ports,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.summary import summary
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.selection import (
    shared_networks,
)

ROUTE = {"host": "ui.example.com", "service": "ui", "port": 80}
LINK = {"name": "UI", "service": "ui", "user": "admin", "secret": "login"}
DEFINITION = {"links": [LINK], "routes": [ROUTE], "published": {"ui": 8080}}
LINKS = {
    "edge": ({}, True, ("https://ui.example.com/", 0)),
    "no edge": ({}, False, ("http://localhost:8080/", 8080)),
    "no route": ({"routes": []}, True, ("http://localhost:8080/", 8080)),
    "path of the route": (
        {"routes": [{**ROUTE, "path": "/a"}]},
        True,
        ("https://ui.example.com/a", 0),
    ),
    "own path": ({"links": [{**LINK, "path": "/b"}]}, False, ("http://localhost:8080/b", 8080)),
    "redirect first": (
        {"routes": [{**ROUTE, "host": "www.example.com", "redirect": "x"}, ROUTE]},
        True,
        ("https://ui.example.com/", 0),
    ),
    "template": (
        {"published": None, "settings": {"port": 81}},
        False,
        ("http://localhost:81/", 81),
    ),
    "unreachable": ({"published": {}}, False, None),
}


@pytest.mark.parametrize(("more", "edge", "expected"), LINKS.values(), ids=LINKS)
def test_a_link_uses_the_edge_route_or_else_a_tunnel(more, edge, expected):
    found = links_of(Definition.of(DEFINITION | more), edge)
    assert [(one["url"], one["tunnel"]) for one in found] == ([expected] if expected else [])


def lines(folder, edge, **more):
    return summary(
        {"verdict": "converged", "services": {}},
        stack="shop",
        tag="1",
        asked=False,
        running={},
        hostvars={"m1": {"ansible_host": "192.0.2.1", "ansible_user": "ops", "ansible_port": 2222}},
        nodes=["m1"],
        port=0,
        cluster={"workers": True, "zones": True},
        files={"links": links_of(Definition.of(DEFINITION), edge)},
        credentials=str(folder),
        **more,
    )[1:]


def test_the_summary_names_the_place_of_a_password_and_never_its_value(tmp_path):
    (tmp_path / "shop.login").write_text("hunter2")
    assert lines(tmp_path, edge=True) == [
        f"UI: https://ui.example.com/  user admin, password in {tmp_path}/shop.login"
    ]
    assert "shop_secrets.login" in lines(tmp_path, edge=True, given=["login"])[0]


def test_without_the_edge_the_summary_has_a_tunnel(tmp_path):
    assert lines(tmp_path, edge=False)[1].endswith(
        "ssh -N -L 8080:127.0.0.1:8080 -p 2222 ops@192.0.2.1"
    )


def test_the_summary_names_the_command_that_reaches_a_closed_port():
    document = {"services": {"ui": {"image": "ui", "ports": ["8090:80"]}}}
    document = private_ports.declaring(document, {"ui": []})
    closed = private_ports.applied(document, private_ports.find(document, {}))
    definition = Definition.of(DEFINITION | definition_of(closed, {}, "shop", "."))
    assert link_lines(links_of(definition, False), {}, "m1", {}, "shop") == [
        "UI: http://localhost:8090/  user admin",
        "  its port is closed, so first run: monsterstack forward --stack shop ui 8090:80",
    ]


@pytest.mark.parametrize("port", ["8080:80", "8080:80/tcp", 80, {"target": 80, "published": 8080}])
def test_edge_only_closes_its_port_and_no_other(port):
    ports = [port, "80:81", "8080:80/udp"]
    document = {"services": {"ui": {"image": "ui", "ports": ports}}}

    def published(labels):
        return conversion.completed(document, {}, {}, {}, {}, labels)["services"]["ui"]["ports"]

    assert published(routes.labels_of("shop", [{**ROUTE, "edge_only": True}])) == ports[1:]
    assert published(routes.labels_of("shop", [ROUTE])) == ports
    assert published(None) == ports


def with_folder(tmp_path, folder="rules"):
    (tmp_path / "docker-stack.yml").write_text("services: {a: {image: a}, b: {image: b}}")
    wanted = {"folder": folder, "endings": [".yml"], "services": ["a", "off"], "target": "/etc/r/"}
    return plain_stacks.read(tmp_path, Definition.of({"config_folders": [wanted]}), {}).read


def test_each_file_of_a_folder_becomes_a_config(tmp_path):
    (tmp_path / "rules/sub.yml").mkdir(parents=True)
    files = {"a b.yml": "$1", "a_b.yml": "2", ".hidden.yml": "3", "x.txt": "4", "empty.yml": ""}
    for name, text in files.items():
        (tmp_path / "rules" / name).write_text(text)
    read = with_folder(tmp_path)
    mounted = read.document["services"]["a"]["configs"]
    assert read.findings == []
    assert {one["target"]: read.configs[one["source"]] for one in mounted} == {
        "/etc/r/a b.yml": "$1",
        "/etc/r/a_b.yml": "2",
    }
    assert "configs" not in read.document["services"]["b"]


@pytest.mark.parametrize(
    "content", [b"\xff", b"x" * conversion.CONFIG_LIMIT], ids=["binary", "big"]
)
def test_a_file_that_cannot_be_a_config_is_named(tmp_path, content):
    (tmp_path / "rules").mkdir()
    (tmp_path / "rules/bad.yml").write_bytes(content)
    assert [one.where for one in with_folder(tmp_path).findings] == [f"{tmp_path}/rules/bad.yml"]


def test_a_missing_folder_is_an_error_and_an_empty_name_is_ignored(tmp_path):
    assert [one.where for one in with_folder(tmp_path).findings] == [f"{tmp_path}/rules"]
    assert with_folder(tmp_path, "").findings == []


def test_networks_are_shared_by_listed_stacks_and_the_users_own_stack_wins(tmp_path):
    for folder in ("playbooks", "stacks/watch", "mine/watch"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "stacks/watch/definition.yml").write_text(
        "stack_definition: {shared_networks: [n]}"
    )

    def shared(**variables):
        variables["playbook_dir"] = str(tmp_path / "playbooks")
        return shared_networks(DataLoader(), variables, Templar(variables=variables))

    assert shared(stacks=["shop", "watch"]) == {"n"}
    assert shared(stacks=["shop"]) == set()
    assert shared(stacks=["watch"], stacks_dir=str(tmp_path / "mine")) == set()


@pytest.mark.parametrize(
    ("listed", "meant"),
    [
        (["monitoring", "shop", "edge", "map", "portainer"], ["shop"]),
        (["edge", "monitoring"], ["monitoring"]),
        (["edge"], ["edge"]),
    ],
)
def test_a_run_without_a_stack_name_prefers_the_application_stack(listed, meant):
    assert without_edge(listed) == meant
