# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules of a node's firewall, as nftables reads them from a file."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Sequence

from ..model.ports import FIREWALL_TABLE, SWARM_TCP_PORTS, swarm_udp_ports

TABLE = FIREWALL_TABLE
# This loads even if the table is missing, which matters because nftables loads a file atomically.
REMOVAL = f"table {TABLE}\ndelete table {TABLE}\n"
REVERT_SECONDS = 45  # a host then rolls back rules that no new login has confirmed
EVERYWHERE = ("0.0.0.0/0", "::/0")
BRIDGES = ("docker0", "docker_gwbridge", "br-*")  # the names of Docker's bridges
DOCKERS = 'oifname { "docker0", "docker_gwbridge" }'

Networks = dict[int, list[str]]


def networks(texts: Iterable[str], what: str) -> Networks:
    """Addresses and networks by IP version, without overlaps; `what` names them in an error.

    Raises ValueError for any other text: nftables would resolve a name, at boot too, and load no
    rule at all if the lookup fails.
    """
    found: dict[int, list[ipaddress.IPv4Network | ipaddress.IPv6Network]] = {4: [], 6: []}
    for text in texts:
        try:
            network = ipaddress.ip_network(str(text).strip(), strict=False)
        except ValueError as error:
            raise ValueError(
                f"{what}: {text!r} is neither an address nor a network: write one like 192.0.2.7 "
                "or 192.0.2.0/24."
            ) from error
        found[network.version].append(network)
    collapsed: Networks = {}
    for version, some in found.items():
        merged = ipaddress.collapse_addresses(some)  # type: ignore[type-var]
        collapsed[version] = [
            str(one.network_address) if one.num_addresses == 1 else str(one) for one in merged
        ]
    return collapsed


def rules(
    nodes: Sequence[str],
    ssh_ports: Iterable[int],
    data_port: int,
    published_from: Sequence[str] = EVERYWHERE,
    extra: Iterable[str] = (),
    peer_ports: Iterable[int] = (),
) -> str:
    """Return the nftables file for traffic to the host and traffic forwarded to containers.

    `nodes` are all nodes' addresses. Only nodes may reach the host's TCP ports `peer_ports`. The
    networks `published_from` may reach the published ports, except those that closed_ports.py
    closes. `extra` are the operator's input rules, which come before the collection's.
    """
    inside = networks(nodes, "docker_engine_firewall_nodes")
    world = networks(published_from, "docker_engine_published_from")
    lines = [
        "# Written by monsterstack.swarm: edits are lost with its next run.",
        "# A table of its own: Docker's rules, in its own tables, are neither read nor changed.",
        *REMOVAL.splitlines(),
        f"table {TABLE} {{",
        *_set("nodes", inside),
        *_set("published", world),
        "  chain swarm {",
        f"    tcp dport {_ports({*SWARM_TCP_PORTS, *peer_ports})} accept",
        f"    udp dport {_ports(swarm_udp_ports(data_port))} accept",
        # VRRP is given as 112, because not every host has a list of protocol names.
        "    meta l4proto { esp, 112 } accept",
        "  }",
        "  chain input {",
        "    type filter hook input priority filter; policy drop;",
        "    ct state established,related accept",
        "    ct state invalid drop",
        '    iifname "lo" accept',
        *(f"    {rule}" for rule in extra),
        # br-* is left out, because such a bridge may be the host's uplink (br-lan).
        '    iifname { "docker0", "docker_gwbridge" } accept',
        "    meta l4proto { icmp, ipv6-icmp } accept",
        "    udp sport 67 udp dport 68 accept",
        "    ip6 saddr fe80::/10 udp sport 547 udp dport 546 accept",
        f"    tcp dport {_ports(ssh_ports)} accept",
        *_from("nodes", inside, "jump swarm"),
        "  }",
        "  # What is published is forwarded, to Docker's bridges.",
        "  chain published {",
        *(f'    iifname "{bridge}" return' for bridge in BRIDGES),
        *_from("nodes", inside, "return"),
        # Traffic without DNAT is routed straight to a container, not to a published port. br-* is
        # exempt, because such a bridge may be an uplink.
        *_from("published", world, f"{DOCKERS} ct status dnat return"),
        f"    {DOCKERS} drop",
        *_from("published", world, "return"),
        "    drop",
        "  }",
        "  chain forward {",
        "    type filter hook forward priority filter; policy accept;",
        "    ct state established,related accept",
        *(f'    oifname "{bridge}" jump published' for bridge in BRIDGES),
        "  }",
        "}",
    ]
    return "\n".join(lines) + "\n"


def _ports(numbers: Iterable[int]) -> str:
    return "{ " + ", ".join(str(number) for number in sorted(set(numbers))) + " }"


def _set(name: str, members: Networks) -> list[str]:
    lines: list[str] = []
    for version, kind in ((4, "ipv4_addr"), (6, "ipv6_addr")):
        if members[version]:
            lines += [
                f"  set {name}{version} {{",
                f"    type {kind}; flags interval;",
                f"    elements = {{ {', '.join(members[version])} }}",
                "  }",
            ]
    return lines


def _from(name: str, members: Networks, verdict: str) -> list[str]:
    return [
        f"    {'ip' if version == 4 else 'ip6'} saddr @{name}{version} {verdict}"
        for version in (4, 6)
        if members[version]
    ]
