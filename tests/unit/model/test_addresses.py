"""By which addresses a node is known: hosts as host_info reports them."""

import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host, host_parsers
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import addresses


def interface(name: str, *found: str) -> dict[str, Any]:
    """An interface as `ip -j addr` prints it; its addresses with their prefixes."""
    infos = []
    for text in found:
        address, _slash, prefix = text.partition("/")
        family = "inet6" if ":" in address else "inet"
        info = {"family": family, "local": address, "prefixlen": int(prefix), "scope": "global"}
        infos.append(info)
    return {"ifname": name, "addr_info": infos}


def info(*interfaces: dict[str, Any], swarm: dict[str, Any] | None = None) -> dict[str, Any]:
    """The part of host_info's result that is about addresses, made by its own functions."""
    found = host_parsers.parse_addresses(json.dumps(list(interfaces)))
    return {"addresses": found, "swarm": host.summarise_swarm({"Swarm": swarm or {}}, {}, "")}


DOCKERS = (
    interface("docker0", "172.17.0.1/16"),
    interface("docker_gwbridge", "172.18.0.1/16"),
    interface("br-0123456789ab", "172.19.0.1/16"),
)
TWO = (interface("eth0", "192.0.2.11/24", "2001:db8::11/64"), interface("eth1", "10.66.0.11/24"))
ONE = (interface("eth0", "192.0.2.11/24"),)


def test_own_addresses_exclude_docker_bridges_and_temporary_addresses() -> None:
    temporary = interface("eth0", "2001:db8::dead/64")
    temporary["addr_info"][0]["temporary"] = True
    found = info(*TWO, *DOCKERS, temporary)
    assert addresses.own_addresses(found) == ["192.0.2.11", "10.66.0.11", "2001:db8::11"]


SWARM_ADDRESS: dict[str, tuple[dict[str, Any], Any, str | None]] = {
    "ansible_host": ({"ansible_host": "192.0.2.11"}, info(*ONE), "192.0.2.11"),
    "the wish": (
        {"ansible_host": "192.0.2.11", "swarm_advertise_address": "10.66.0.11"},
        info(*TWO),
        "10.66.0.11",
    ),
    "the wish is an interface": (
        {"ansible_host": "192.0.2.11", "swarm_advertise_address": "eth1"},
        info(*TWO),
        "10.66.0.11",
    ),
    "known to the swarm": (
        {"ansible_host": "m1.example.org"},
        info(*TWO, swarm={"LocalNodeState": "active", "NodeAddr": "10.66.0.11"}),
        "10.66.0.11",
    ),
    "a name, one address": ({"ansible_host": "m1.example.org"}, info(*ONE, *DOCKERS), "192.0.2.11"),
    "a name, two addresses": ({"ansible_host": "m1.example.org"}, info(*TWO), None),
    "a name, nothing known": ({"ansible_host": "m1.example.org"}, None, None),
    "IPv6 alone": ({}, info(interface("eth0", "2001:db8::11/64")), "2001:db8::11"),
}


@pytest.mark.parametrize(
    ("variables", "seen", "expected"), SWARM_ADDRESS.values(), ids=SWARM_ADDRESS
)
def test_the_swarm_address_comes_from_the_inventory_or_the_host_facts(
    variables: dict[str, Any], seen: Any, expected: str | None
) -> None:
    assert addresses.swarm_address("m1", variables, seen) == expected


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("192.0.2.1", "192.0.2.1:2377"),
        ("2001:db8::1", "[2001:db8::1]:2377"),
        ("[2001:db8::1]", "[2001:db8::1]:2377"),
    ],
)
def test_with_port_appends_the_port_and_brackets_ipv6_addresses(
    address: str, expected: str
) -> None:
    assert addresses.with_port(address, 2377) == expected


LOCAL = {
    "its own": (info(*TWO), "192.0.2.11", "192.0.2.11"),
    "NAT, in a swarm": (
        info(*TWO, swarm={"LocalNodeState": "active", "NodeAddr": "10.66.0.11"}),
        "203.0.113.7",
        "10.66.0.11",
    ),
    "NAT, in no swarm": (info(*ONE, *DOCKERS), "203.0.113.7", "192.0.2.11"),
    "a name": (info(*ONE), "m1.example.org", "192.0.2.11"),
    "nothing known": (info(), "203.0.113.7", "203.0.113.7"),
}


@pytest.mark.parametrize(("seen", "given", "expected"), LOCAL.values(), ids=LOCAL)
def test_the_local_address_is_one_of_the_host_even_behind_nat(
    seen: dict[str, Any], given: str, expected: str
) -> None:
    assert addresses.local_address(seen, given) == expected


def test_the_node_set_has_every_literal_address_and_no_name() -> None:
    swarm = {
        "LocalNodeState": "active",
        "NodeAddr": "10.66.0.11",
        "RemoteManagers": [{"NodeID": "a", "Addr": "10.66.0.11:2377"}],
    }
    manager = info(*TWO, *DOCKERS, swarm=swarm)
    listed = {"ID": "w9", "Status": {"State": "down", "Addr": "10.66.0.29"}}
    unset = {"ID": "m9", "Status": {"State": "unknown", "Addr": "0.0.0.0"}}
    manager["swarm"]["nodes"] = [host.summarise_node(node) for node in (listed, unset)]
    hostvars: dict[str, dict[str, Any]] = {
        "m1": {"ansible_host": "203.0.113.7", "preflight_host": manager},
        "w1": {"ansible_host": "w1.example.org", "preflight_host": info(*ONE)},
        "w2": {"ansible_host": "198.51.100.2", "swarm_advertise_address": "10.66.0.22"},
        "w9": {"ansible_host": "w9.example.org"},
    }
    assert addresses.node_set(hostvars, hostvars) == [
        "10.66.0.11",
        "10.66.0.22",
        "10.66.0.29",
        "192.0.2.11",
        "198.51.100.2",
        "203.0.113.7",
        "2001:db8::11",
    ]


def entry(name, address, prefix):
    return {"interface": name, "address": address, "prefix": prefix}


TWO_NETWORKS = [entry("eth0", "192.0.2.5", 24), entry("eth1", "10.0.0.5", 24)]


@pytest.mark.parametrize(
    ("virtual", "more", "expected"),
    [
        pytest.param("10.0.0.9/24", [], "10.0.0.9/24", id="in the cluster's network"),
        pytest.param("192.0.2.9/24", [], "192.0.2.9/24 dev eth0", id="in the public network"),
        pytest.param("192.0.2.9", [], "192.0.2.9 dev eth0", id="without a prefix"),
        pytest.param("203.0.113.9/32", [], "203.0.113.9/32", id="in no network"),
        pytest.param("2001:db8::9/64", [], "2001:db8::9/64", id="another family"),
        pytest.param(
            "192.0.2.9/24",
            [entry("eth1", "192.0.2.9", 24)],
            "192.0.2.9/24 dev eth0",
            id="held on the wrong interface now",
        ),
        pytest.param(
            "172.17.0.9", [entry("docker0", "172.17.0.1", 16)], "172.17.0.9", id="a bridge"
        ),
    ],
)
def test_a_virtual_ip_goes_on_the_interface_of_its_network(virtual, more, expected):
    info = {"addresses": TWO_NETWORKS + more}
    assert addresses.on_interfaces([virtual], info, "eth1") == [expected]
