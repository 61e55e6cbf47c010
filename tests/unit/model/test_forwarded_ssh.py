"""Nodes that SSH reaches through a forwarded port, as with Vagrant or a tunnel."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import addresses, hosts
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts import (
    _check_swarm_address,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.inventory import (
    check_addresses,
)

TUNNEL = {"ansible_host": "127.0.0.1", "ansible_port": 2222}
ROUTER = {"ansible_host": "192.0.2.1", "ansible_port": 2222}
INVENTORIES = {
    "one": ([TUNNEL], 0),
    "two ports": ([TUNNEL, {**TUNNEL, "ansible_port": "2200"}], 0),
    "by name": ([{"ansible_host": "localhost", "ansible_port": n} for n in (2222, 2200)], 0),
    "one port twice": ([TUNNEL, TUNNEL], 1),
    "the controller itself": ([{**TUNNEL, "ansible_port": 22}], 1),
    "unspecified": ([{**TUNNEL, "ansible_host": "::"}], 1),
    "a router": ([ROUTER, {**ROUTER, "ansible_port": 2200}], 1),
    "a router, with own addresses": (
        [{**ROUTER, "ansible_port": n, "swarm_advertise_address": "eth1"} for n in (2222, 2200)],
        0,
    ),
}


@pytest.mark.parametrize(("nodes", "errors"), INVENTORIES.values(), ids=INVENTORIES)
def test_forwarded_ports_are_valid_addresses(nodes, errors):
    found = [hosts.inventory_host(f"m{n}", "managers", node) for n, node in enumerate(nodes)]
    assert len(check_addresses(found)) == errors


@pytest.mark.parametrize(
    ("own", "expected"), [(["10.0.2.15"], "10.0.2.15"), (["10.0.2.15", "192.0.2.7"], None)]
)
def test_swarm_gets_the_only_address_of_the_node(own, expected):
    info = {"swarm": {}, "addresses": [{"interface": "eth0", "address": ip} for ip in own]}
    assert addresses.swarm_address("m1", TUNNEL, info) == expected
    host = hosts.inventory_host("m1", "managers", {**TUNNEL, addresses.HOST_INFO: info})
    assert len(_check_swarm_address(host, alone=True)) == (expected is None)


def test_the_forwarded_port_is_free_on_the_node():
    assert hosts.inventory_host("m1", "managers", TUNNEL).ssh_port == 22
    assert hosts.inventory_host("m1", "managers", ROUTER).ssh_port == 2222


def test_a_manager_probes_by_default_when_ssh_is_tunnelled():
    given = (TUNNEL, {**TUNNEL, "probe_from": "controller"}, ROUTER)
    assert list(map(hosts.probe_origin, given)) == ["manager", "controller", ""]
