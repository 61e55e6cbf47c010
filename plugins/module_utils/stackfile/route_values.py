# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the values of a route in definition.yml."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.addresses import network_of

ANY = "*."  # the prefix of a wildcard host
# A route can wait this long for a response's first byte before it tries another task. The edge has
# a transport for each value.
WAITS = ("1s", "2s", "5s", "10s")
# This response header tells stacks/edge/passthrough.go which headers a route removes.
OMIT = "X-Edge-Omit"
_RESERVED = ("connection", "content-length", "trailer", "transfer-encoding", OMIT.lower())
# Docker relays all IPv6 clients from the gateway of docker_gwbridge. That bridge gets the first
# free subnet of Docker's default pool, so its address differs between nodes. These addresses also
# cover a node that joins later.
_GATEWAYS = [ipaddress.IPv4Network(f"172.{number}.0.1") for number in range(17, 32)]


def without_gateways(allow: Iterable[object], observed: Iterable[str] = ()) -> list[str]:
    """Return an allow list whose ranges lack the addresses from which IPv6 clients arrive.

    A single address and 0.0.0.0/0 are kept, because they leave no doubt about the intent.
    `observed` are the nodes' own gateways, which another address pool puts elsewhere.
    """
    gateways = [*_GATEWAYS, *map(ipaddress.IPv4Network, observed)]
    result: list[str] = []
    for text in map(str, allow):
        network = network_of(text)
        if not isinstance(network, ipaddress.IPv4Network) or network.prefixlen in (0, 32):
            result.append(text)
            continue
        parts = [network]
        for gateway in gateways:
            if around := next((part for part in parts if gateway.subnet_of(part)), None):
                parts.remove(around)
                parts += around.address_exclude(gateway)
        result += [text] if parts == [network] else map(str, sorted(parts))
    return result


def observed_gateways(hosts: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the IPv4 addresses of docker_gwbridge in these results of host_info."""
    entries = (entry for info in hosts for entry in info.get("addresses") or ())
    bridged = (entry["address"] for entry in entries if entry["interface"] == "docker_gwbridge")
    return sorted({address for address in bridged if ":" not in address})


def is_route(text: str) -> bool:
    """Return whether a text is a host, or a wildcard *.NAME for one subdomain level."""
    return is_host(text) or (text.startswith(ANY) and is_host(f"a{text.removeprefix('*')}"))


def is_host(text: str) -> bool:
    """Return whether a text is a host name, or an IPv4 or IPv6 address."""
    name = re.fullmatch(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?", text)
    return bool(name) or (":" in text and "/" not in text and is_network(text))


def is_path(text: str) -> bool:
    """Return whether Traefik can match a path: it compares paths without query and escapes."""
    return bool(re.fullmatch(r"/[^`\s?#%,]*", text))


def is_port(number: Any) -> bool:
    """Return whether a number, or a string of digits from a template, is a valid port."""
    return str(number).isdecimal() and 1 <= int(number) <= 65535


def is_network(text: str) -> bool:
    """Return whether Traefik accepts a text as a network or an address.

    Traefik skips a router with an invalid network, and the next matching route responds.
    """
    return network_of(text) is not None


def is_login(text: str) -> bool:
    """Return whether a text is an htpasswd line with a hash type that Traefik supports.

    Commas are rejected, because Traefik splits entries at them.
    """
    return bool(re.fullmatch(r"[^:,\s]+:(\$2[abxy]\$\d\d\$|\$(apr)?1\$|\{SHA\})[^:,\s]+", text))


def are_headers(names: Iterable[Any]) -> bool:
    """Return whether a route can set these response headers. A dot would split a label's name."""
    lower = [str(name).lower() for name in names]
    valid = (re.fullmatch(r"[a-z0-9_-]+", name) and name not in _RESERVED for name in lower)
    return all(valid) and len(set(lower)) == len(lower)


def typed(host: str) -> str:
    """Return a host as browsers send it, with an IP address in its canonical form."""
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return host
