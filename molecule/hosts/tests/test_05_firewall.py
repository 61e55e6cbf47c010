"""The collection's own firewall, on w1 and w2."""

import json
import subprocess

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.walls import (
    PAGE,
    REGISTRY,
    SSH,
    controller,
    exposed,
    private,
    scan,
    variables,
)

pytestmark = pytest.mark.machines

RULES = "/etc/monsterstack-swarm-firewall.nft"
UNIT = "monsterstack-swarm-firewall.service"
TABLE = "nft --stateless list table inet monsterstack_swarm"
GUARDED = ("w1", "w2")


def apply(**settings):
    return cluster().playbook("site.yml", "--tags", "docker_engine", "-e", json.dumps(settings))


def publish_to(*networks):
    run = apply(docker_engine_published_from=networks)
    assert run.code == 0, run.output
    return run


def test_the_nodes_reach_the_registry_by_either_network():
    m1, w1 = cluster().node("m1"), cluster().node("w1")
    for node, address in ((m1, w1.address), (m1, private("w1")), (w1, private("m1"))):
        node.run(f"timeout 6 bash -c '</dev/tcp/{address}/{REGISTRY}'")


def test_over_ipv6_only_ssh_is_open(undo):
    """The addresses are given by hand: the lab's machines have none of their own."""
    w1, there = cluster().node("w1"), "fd00:111::21"
    here = ["fd00:111::254/64", "dev", f"lab-{cluster().machines.name}"]
    w1.run(f"ip address replace {there}/64 dev eth0 nodad")
    undo(w1.run, f"ip address delete {there}/64 dev eth0")
    subprocess.run(["ip", "address", "replace", *here, "nodad"], check=True)
    undo(subprocess.run, ["ip", "address", "delete", *here], check=True)
    until(lambda: scan(there, {22}) == {22}, 20, "SSH answers over IPv6")
    assert exposed("w1", there) == {22}


def test_rules_that_cut_the_controller_off_revert_themselves_and_the_run_says_so():
    state = f"sha256sum {RULES} && systemctl is-enabled {UNIT} && {TABLE}"
    before = [cluster().node(name).run(state) for name in GUARDED]
    assert all("policy drop" in one for one in before)
    run = apply(docker_engine_firewall_rules=[f"ip saddr {controller()} drop"])
    assert run.code != 0
    errors = run.errors
    for name in GUARDED:
        assert f"{name}: the new firewall would have locked the controller out" in errors, (
            run.output
        )
    assert [cluster().node(name).run(state) for name in GUARDED] == before


def test_published_ports_open_only_to_the_listed_networks(undo):
    inside = variables("m1")["lab_private_subnet"]
    undo(publish_to, "0.0.0.0/0", "::/0")
    run = publish_to(inside)
    assert f"leave out the controller, which the host knows as {controller()}" in run.text
    assert [exposed(name) for name in GUARDED] == [SSH[name] for name in GUARDED]
    cluster().node("m1").run(f"timeout 6 bash -c '</dev/tcp/{private('w1')}/{PAGE}'")
    run = publish_to(inside, f"{controller()}/32")
    assert "leave out the controller" not in run.text
    assert exposed("w1") == {*SSH["w1"], PAGE}  # the registry stays closed


def test_the_registrys_name_survives_what_cloud_init_does_at_boot():
    """The template stays, so test_09_bastion's site.yml shows that it needs no second change."""
    w1, name = cluster().node("w1"), "registry.swarm.internal"
    template = "/etc/cloud/templates/hosts.debian.tmpl"
    before = w1.run(f"getent hosts {name}")
    w1.run(f"mkdir -p $(dirname {template}) && grep -v {name} /etc/hosts > {template}")
    run = cluster().playbook("site.yml", "--tags", "registry")
    assert run.code == 0, run.output
    w1.run(f"cp {template} /etc/hosts")  # manage_etc_hosts: true
    assert w1.run(f"getent hosts {name}") == before
