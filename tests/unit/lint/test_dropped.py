"""A key that Docker's client would drop is translated, or a release that adds it is rejected."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import dropped, runner
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.facts import Swarm
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import Level
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from tests.unit.stackfile.test_stack_folders import MAIN, read, services, web

RUNNING = {"web": {"TaskTemplate": {}}}


def findings(plain):
    assert plain.read.findings == []
    return plain.read.remarks + runner.lint(compose.parse(plain.read.document), "shop", Swarm())


def errors(found):
    return [finding.rule for finding in found if finding.level is Level.ERROR]


def test_a_plain_stack_file_gets_its_tmpfs_shared_memory_and_no_network(tmp_path):
    volumes = [{"type": "tmpfs", "target": "/run/old"}, "/etc/a:/etc/a:ro"]
    body = web(network_mode="none", tmpfs=["/run/keys", "/run/old"], shm_size="1m", volumes=volumes)
    plain = read(tmp_path, {MAIN: body})
    assert services(plain)["web"] == {
        "image": "nginx",
        "networks": ["web-none"],
        "volumes": [
            *volumes,
            {"type": "tmpfs", "target": "/run/keys"},
            {"type": "tmpfs", "target": "/dev/shm", "tmpfs": {"size": 2**20}},
        ],
    }
    assert plain.read.document["networks"] == {"web-none": {"internal": True}}
    assert errors(findings(plain)) == []


@pytest.mark.parametrize(
    ("tagged", "ports"), [("!reset []", None), ("!override ['81:80']", ["81:80"])]
)
def test_a_later_plain_file_replaces_the_ports(tmp_path, tagged, ports):
    shared = "services:\n  web: &a {image: a, ports: ['9000:9000']}\n  other: *a\n"
    files = {MAIN: shared, "production.yml": f"services:\n  web:\n    ports: {tagged}\n"}
    plain = read(tmp_path, files, files=list(files))
    assert services(plain)["web"].get("ports") == ports
    assert services(plain)["other"]["ports"] == ["9000:9000"]
    assert plain.read.remarks == []


KEYS = {
    "privileged": ({"privileged": True}, ["ignored-privileged"]),
    "devices": ({"devices": ["/dev/dri"]}, ["ignored-devices"]),
    "pid": ({"pid": "host"}, ["ignored-pid"]),
    "another's network": ({"network_mode": "service:vpn"}, ["ignored-network-mode"]),
    "two networks": ({"network_mode": "none", "networks": ["default"]}, ["ignored-network-mode"]),
    "a profile": ({"security_opt": ["apparmor=strict"]}, ["ignored-security-opt"]),
    "the engines' default": ({"security_opt": ["no-new-privileges:true"]}, []),
    "fewer restrictions": ({"security_opt": ["seccomp:unconfined", "label=disable"]}, []),
    "harmless keys": ({"mac_address": "02:42:ac:11:00:02", "cgroup_parent": "a"}, []),
}


@pytest.mark.parametrize(("body", "rules"), KEYS.values(), ids=KEYS)
def test_a_dropped_key_is_rejected_unless_the_last_release_had_it(tmp_path, body, rules):
    plain = read(tmp_path, {MAIN: web(**body)})
    found, document = findings(plain), plain.read.document
    assert errors(dropped.compared(found, document, {}, {})) == rules
    assert errors(dropped.compared(found, document, RUNNING, web())) == rules
    assert errors(dropped.compared(found, document, RUNNING, document)) == []
    assert errors(runner.judge(found, {}, returns=True)) == []


@pytest.mark.parametrize("option", ["apparmor=strict", "seccomp:strict.json"])
def test_the_compose_dialect_rejects_a_restriction_too(tmp_path, option):
    plain = read(tmp_path, {MAIN: web(security_opt=[option])}, dialect="compose")
    assert errors(findings(plain)) == ["ignored-security-opt"]


def test_dns_behind_the_mesh_is_rejected_unless_it_runs_there(tmp_path):
    plain = read(tmp_path, {MAIN: web(ports=["5353:53/udp"])}, dialect="swarm")
    (finding,) = [one for one in findings(plain) if one.rule == "port-mesh"]
    for mode, rules in (("ingress", []), ("host", ["port-mesh"])):
        ports = {"Ports": [{"TargetPort": 53, "PublishMode": mode}]}
        specs = {"web": {**RUNNING["web"], "EndpointSpec": ports}}
        assert errors(dropped.compared([finding], plain.read.document, specs, {})) == rules
    entry = finding.remedy[finding.remedy.index("{") : -1]
    advised = f"services:\n  web:\n    image: nginx\n    ports: [{entry}]\n"
    assert errors(findings(read(tmp_path, {MAIN: advised}, dialect="swarm"))) == []
