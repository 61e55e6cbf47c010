"""What an inventory says of the edge, and what it cannot mean."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import Finding
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.edge import (
    check_edge_nodes,
    check_edge_values,
    check_led,
    check_shared_address,
)

M1 = InventoryHost(name="m1", group="managers", address="192.0.2.11")
W1 = InventoryHost(name="w1", group="workers", address="192.0.2.21", labels={"edge": "true"})
HOSTS = [M1, W1]


def hold(found: list[Finding], wrong: list[str]) -> None:
    """Each finding has its problem, and there is no other one."""
    assert len(found) == len(wrong)
    for finding, text in zip(found, wrong, strict=True):
        assert text in finding.problem


# Each row: the addresses, whether there is an edge, and what is wrong.
ADDRESSES = {
    "none": ([], False, []),
    "one": (["192.0.2.10/24"], True, []),
    "both kinds": (["192.0.2.10/24", "2001:db8::10/64"], True, []),
    "nobody there": (["192.0.2.10/24"], False, ["no node takes the virtual IP"]),
    "a node's own": (["192.0.2.11/24"], True, ["192.0.2.11 is the address of m1"]),
    "no length": (["192.0.2.10"], True, ["192.0.2.10 has no prefix length"]),
    "the network": (["192.0.2.0/24"], True, ["192.0.2.0 is the network"]),
    "IPv6 alone": (["2001:db8::10/64"], True, ["by IPv4, but no virtual IP"]),
    "the loopback": (["127.0.0.1/8"], True, ["not an address that clients can reach"]),
    "a netmask": (["192.0.2.10/255.255.255.0"], True, ["has no prefix length"]),
    "twice": (["192.0.2.10/24"] * 2, True, ["192.0.2.10/24 twice"]),
    "no address": (["shop.example.com"], True, ["shop.example.com is not an address"]),
}


@pytest.mark.parametrize(("given", "edge", "wrong"), ADDRESSES.values(), ids=ADDRESSES)
def test_an_unusable_virtual_ip_is_reported(given: list[str], edge: bool, wrong: list[str]) -> None:
    hold(check_shared_address(given, HOSTS, edge), wrong)


# Each row: the group, the constraint of the proxies, and what is wrong.
NODES = {
    "no group": ([], "", []),
    "the stack's own constraint": (["w1"], "", ["edge_env has no NODES"]),
    "labelled": (["w1"], "node.labels.edge == true", []),
    "not labelled": (["w1", "m1"], "node.labels.edge == true", ["m1: clients connect there"]),
    # keepalived ran on the managers, which had no proxy, and no node ever took the address.
    "labelled, and no group": ([], "node.labels.edge == true", ["m1: clients connect there"]),
    "what only the hosts know": (["m1"], "engine.labels.a == b", []),
}


@pytest.mark.parametrize(("group", "constraint", "wrong"), NODES.values(), ids=NODES)
def test_edge_nodes_must_match_the_placement_of_the_proxies(
    group: list[str], constraint: str, wrong: list[str]
) -> None:
    found = check_edge_nodes(group, constraint, HOSTS)
    hold(found, wrong)
    # Without the group nobody said who takes visitors: labels may have been given by hand.
    assert {one.level for one in found} <= {"error" if group else "warning"}


OWN = {
    "TRUSTED_PROXIES": "",
    "FORWARDER_SUBNET": "10.255.254.0/24",
    "HSTS_SECONDS": "0",
    "READ_TIMEOUT": "10m",
    "DRAIN": "25s",
    "FRAME_OPTIONS": "SAMEORIGIN",
    "PROXY_CPUS": "1.0",
    "PROXY_MEMORY": "256M",
    "ACCESS_LOG": "true",
    "PAGE_TITLE": "We will be right back",
    "ACME_EMAIL": "",
}
# Each row: what the inventory gives, and what is wrong with it.
VALUES: dict[str, tuple[dict[str, Any], list[str]]] = {
    "right ones": (
        {
            "HSTS_SECONDS": 31536000,
            "READ_TIMEOUT": "1h30m",
            "FRAME_OPTIONS": "DENY",
            "PROXY_CPUS": 2,
            "PROXY_MEMORY": "1G",
            "ACCESS_LOG": False,
            "PAGE_TITLE": 'Back "soon"',
            "ACME_EMAIL": "ops@example.com",
        },
        [],
    ),
    "no number": ({"HSTS_SECONDS": "1 year"}, ["HSTS_SECONDS: it is not a whole number"]),
    "no time": ({"READ_TIMEOUT": "10 minutes"}, ["READ_TIMEOUT: it is not a time"]),
    "longer than Docker waits": ({"DRAIN": "5m"}, ["DRAIN: Docker kills a proxy 40 s after"]),
    "as long as it waits": ({"DRAIN": 30}, []),
    "quotes": ({"FRAME_OPTIONS": 'ALLOW-FROM "x"'}, ["FRAME_OPTIONS: it is not a plain text"]),
    "proxies": ({"TRUSTED_PROXIES": "192.0.2.7, 198.51.100.0/24,2001:db8::/32"}, []),
    "a proxy by name": ({"TRUSTED_PROXIES": "192.0.2.7,lb.example"}, ["'lb.example' is not an"]),
    "proxies without commas": ({"TRUSTED_PROXIES": "192.0.2.7 192.0.2.8"}, ["is not an address"]),
    "everybody as a proxy": ({"TRUSTED_PROXIES": "0.0.0.0/0,::/0"}, ["0.0.0.0/0", "::/0"]),
    "a list of proxies": ({"TRUSTED_PROXIES": ["192.0.2.7"]}, ["TRUSTED_PROXIES: it is not"]),
    "no subnet": (
        {"TRUSTED_PROXIES": "192.0.2.7", "FORWARDER_SUBNET": "10.1.2.3"},
        ["FORWARDER_SUBNET: it is not"],
    ),
    "misspelt": ({"READTIMEOUT": "1h"}, ["no such value. Did you mean READ_TIMEOUT?"]),
}


@pytest.mark.parametrize(("given", "wrong"), VALUES.values(), ids=VALUES)
def test_edge_values_that_would_break_the_proxies_are_reported(
    given: dict[str, Any], wrong: list[str]
) -> None:
    found = check_edge_values(given, OWN)
    assert len(found) == len(wrong)
    for finding, text in zip(found, wrong, strict=True):
        assert text in str(finding)


@pytest.mark.parametrize(
    ("listed", "runs", "said"),
    [(["shop"], True, True), (["shop", "edge"], True, False), (["shop"], False, False)],
    ids=["forgotten", "listed", "no edge"],
)
def test_a_running_edge_missing_from_the_stack_list_gets_a_warning(
    listed: list[str], runs: bool, said: bool
) -> None:
    """Removing the edge from the inventory's list can take a site offline, so it gets a warning."""
    info: dict[str, Any] = {"stacks": {"edge": {"services": {}}} if runs else {}}
    hosts = [InventoryHost("m1", "managers", "192.0.2.1", info=info)]
    found = check_led(["shop.example.com"], "shop", listed, hosts)
    assert [one.level for one in found] == ["warning"] * said
