# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the inventory's settings for the stack `edge`: values, nodes and virtual IPs."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..lint.capacity import inventory_nodes
from ..model.addresses import is_ip, network_of
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..model.placement import eligible, read_constraints
from ..model.text import did_you_mean
from ..stackfile.compose_values import seconds
from ..stackfile.routes import EDGE

ADDRESS = "virtual_address"
TRUSTED, SUBNET = "TRUSTED_PROXIES", "FORWARDER_SUBNET"
# The longest DRAIN in seconds. The proxies' stop_grace_period is 10 s longer.
MOST_DRAIN = 30


# (pattern of the default in `.env`, pattern of allowed values, description). A proxy that starts
# with an invalid value loads none of its rules, so every route fails.
KINDS = (
    (r"\d+", r"\d+", "a whole number"),
    (r"\d+\.\d+", r"\d+(\.\d+)?", "a number"),
    (r"\d+(ms|s|m|h)", r"\d+|(\d+(ms|s|m|h))+", "a time, such as 10s"),
    (r"\d+[KMG]", r"\d+(\.\d+)?[kmgKMG]?[bB]?", "a size, such as 256M"),
    (r"true|false", r"true|false", "true or false"),
    # Values such as headers must have no character that ends a YAML string.
    (r"[\w-]+", r"[\w ./:;=,-]*", "a plain text without quotes"),
)


def check_edge_values(given: Mapping[str, Any], own: Mapping[str, str]) -> list[Finding]:
    """Report unknown names and invalid values in the inventory's edge_env.

    `own` has the stack's defaults. Findings omit the user's values, because some are secret.
    """
    findings: list[Finding] = []
    for name, value in given.items():
        where = f"edge_env.{name}"
        if name not in own:
            remedy = did_you_mean(name, own) or "Take it out."
            findings.append(error(where, "the edge has no such value", remedy))
            continue
        text = str(value).lower() if isinstance(value, bool) else str(value)
        like = next((one for one in KINDS if re.fullmatch(one[0], own[name])), None)
        if like and not re.fullmatch(like[1], text):
            findings.append(error(where, f"it is not {like[2]}", "Correct it."))
        elif name == "DRAIN" and seconds(int(text) if text.isdecimal() else text) > MOST_DRAIN:
            problem = f"Docker kills a proxy {MOST_DRAIN + 10} s after the stop signal"
            findings.append(error(where, problem, f"Write {MOST_DRAIN}s or less."))
    values = {**own, **given}
    return findings + _check_proxies(values.get(TRUSTED), values.get(SUBNET))


def _check_proxies(trusted: Any, subnet: Any) -> list[Finding]:
    """Return errors for TRUSTED_PROXIES and FORWARDER_SUBNET; Traefik would not start with them."""
    where = f"edge_env.{TRUSTED}"
    remedy = (
        "Write addresses or networks in one string, separated by commas: 192.0.2.7,198.51.100.0/24."
    )
    if trusted in (None, ""):
        return []
    if not isinstance(trusted, str):
        return [error(where, "it is not a text", remedy)]
    findings = []
    for entry in (one.strip(" ") for one in trusted.split(",")):
        if (network := network_of(entry)) is None:
            findings.append(error(where, f"{entry!r} is not an address or a network", remedy))
        elif network.prefixlen == 0:
            text = f"with {entry} every client could choose its own address"
            findings.append(error(where, text, "List only the networks of your proxies."))
    inner = network_of(str(subnet))
    if inner is None or inner.version != 4 or str(inner) != subnet or inner.prefixlen > 27:
        text = "it is not an IPv4 network of /27 or larger"
        findings.append(error(f"edge_env.{SUBNET}", text, "Write one such as 10.255.254.0/24."))
    return findings


def check_shared_address(
    addresses: Sequence[str], hosts: Sequence[InventoryHost], has_edge: bool
) -> list[Finding]:
    """Validate the edge's virtual IPs, which are written as 192.0.2.10/24."""
    findings: list[Finding] = []
    if addresses and not has_edge:
        text = "without the stack edge, no node takes the virtual IP"
        findings.append(error(ADDRESS, text, "Add edge to `stacks`, or remove the address."))
    owners = {
        ipaddress.ip_address(host.address): host.name
        for host in hosts
        if host.address and is_ip(host.address)
    }
    kinds: set[int] = set()
    for number, text in enumerate(addresses):
        if problem := _ip_error(text, owners) or (text in addresses[:number] and f"{text} twice"):
            findings.append(error(ADDRESS, problem, "Write a free address, as 192.0.2.10/24."))
        else:
            kinds.add(ipaddress.ip_interface(text).version)
    own = {address.version for address in owners}
    if kinds and len(own) == 1 and not own & kinds and len(hosts) > 1:
        (version,) = own
        text = (
            f"the nodes reach each other by IPv{version}, but no virtual IP is an IPv{version} "
            "address"
        )
        findings.append(error(ADDRESS, text, f"Add an IPv{version} address to virtual_address."))
    return findings


def _ip_error(text: str, owners: Mapping[Any, str]) -> str:
    """Return why a virtual IP is invalid; keepalived would fail only late in the run."""
    address, _slash, length = text.partition("/")
    try:
        known = ipaddress.ip_interface(text)
    except ValueError:
        return f"{text} is not an address"
    if not length.isdecimal():
        return f"{text} has no prefix length"
    if known.ip.is_loopback or known.ip.is_multicast or known.ip.is_unspecified:
        return f"{address} is not an address that clients can reach"
    ends = (known.network.network_address, known.network.broadcast_address)
    if known.version == 4 and known.ip in ends and known.network.num_addresses > 2:
        return f"{address} is the network or broadcast address of {known.network}"
    return f"{address} is the address of {owners[known.ip]}" if known.ip in owners else ""


def check_led(
    names: Sequence[str], stack: str, listed: Collection[str], hosts: Sequence[InventoryHost]
) -> list[Finding]:
    """Warn if a running edge drops a stack's routes because `stacks` omits the edge."""
    runs = any(EDGE in ((host.info or {}).get("stacks") or {}) for host in hosts)
    if EDGE in {*listed, stack} or not runs:
        return []
    text = (
        f"the running edge no longer routes to {', '.join(names)}, because `stacks` does not list "
        "the edge"
    )
    remedy = f"Add {EDGE} to `stacks` in the inventory, or remove the routes from definition.yml."
    return [warning(f"stack {stack}", text, remedy)]


def check_edge_nodes(
    members: Collection[str], constraint: str, hosts: Sequence[InventoryHost]
) -> list[Finding]:
    """Check that each host of the group `edge` runs a proxy, for requests and the virtual IP.

    `constraint` is NODES of edge_env, or empty for the default.
    """
    level = error
    if not members:
        # Without the group, the managers get the requests and the virtual IP. Only warn: the nodes
        # may have been labelled manually, and keepalived skips those without a proxy.
        members = [host.name for host in hosts if host.group == "managers"] if constraint else []
        level = warning
    elif not constraint:
        text = (
            "the group `edge` lists the edge's nodes, but edge_env has no NODES that selects them"
        )
        remedy = "Write edge_env: {NODES: node.labels.edge == true}, and give them that label."
        return [error("edge", text, remedy)]
    read, _problems = read_constraints([constraint])
    if not read or not read[0].key.startswith(("node.role", "node.labels.")):
        return []  # the lint reports invalid constraints, and other keys need host facts
    nodes = eligible(inventory_nodes(hosts, {}), read)
    if left := [name for name in members if name not in {node.name for node in nodes}]:
        text = (
            f"{', '.join(left)}: clients connect there, but NODES ({constraint}) allows no proxy "
            "there"
        )
        remedy = (
            "List the nodes that run a proxy in the group `edge`. A host's own node_labels "
            "replace its group's, so repeat the group's labels for such a host."
        )
        return [level("edge", text, remedy)]
    return []
