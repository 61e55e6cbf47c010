# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of the network between the nodes."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterable
from itertools import permutations

from ..model.addresses import is_ip
from ..model.findings import Finding, error, notice, warning
from ..model.ports import CLUSTER_PORT, GOSSIP_PORT
from .doctor_case import Case, Explained, Pair

GOSSIP, GOSSIP_UDP, CLUSTER = f"{GOSSIP_PORT}/tcp", f"{GOSSIP_PORT}/udp", f"{CLUSTER_PORT}/tcp"
DATA, ESP = "VXLAN", "ESP"
CHANNELS = (CLUSTER, GOSSIP, GOSSIP_UDP, DATA, ESP)
CONSEQUENCES = {
    CLUSTER: "it receives no task assignments",
    GOSSIP: "it does not learn of other nodes' tasks",
    GOSSIP_UDP: "it does not learn of other nodes' tasks",
    DATA: "tasks on different nodes do not reach each other",
    ESP: "tasks in encrypted networks do not reach each other",
}


def blocked_channels(case: Case) -> dict[Pair, frozenset[str]]:
    """Return the blocked ports and protocols for each checked (sender, receiver)."""
    members = case.members
    blocked: dict[Pair, frozenset[str]] = {}
    for sender, receiver in permutations(case.checkups, 2):
        sent = case.checkups[sender]["peers"].get(receiver)
        received = case.checkups[receiver]["peers"].get(sender)
        if sent is None or received is None:
            continue
        found = set() if received["vxlan"] else {DATA}
        found |= {ESP} if sent["esp_sent"] and not received["esp"] else set()
        if {sender, receiver} <= members:
            found |= {GOSSIP_UDP} if not received["gossip"] else set()
            # A closed port proves that packets pass; _closed_ports reports it.
            found |= {
                f"{port}/tcp"
                for port, answer in sent["tcp"].items()
                if answer not in ("open", "closed")
            }
        blocked[sender, receiver] = frozenset(found)
    return blocked


def possible_channels(case: Case, pair: Pair) -> frozenset[str]:
    """Return the ports and protocols that were tested from one node to another."""
    sent = case.checkups[pair[0]]["peers"][pair[1]]
    channels = {DATA, ESP} if sent["esp_sent"] else {DATA}
    if set(pair) <= case.members:
        channels |= {GOSSIP_UDP, *(f"{port}/tcp" for port in sent["tcp"])}
    return frozenset(channels)


def partitions(names: Collection[str], joined: Iterable[Pair]) -> list[set[str]]:
    """Return the groups of connected nodes, the largest first."""
    groups = [{name} for name in names]
    for sender, receiver in joined:
        touched = [group for group in groups if sender in group or receiver in group]
        groups = [group for group in groups if group not in touched]
        groups.append(set().union(*touched))
    return sorted(groups, key=lambda group: (-len(group), sorted(group)))


def describe_pairs(pairs: Collection[Pair]) -> list[tuple[str, str]]:
    """Describe (sender, receiver) pairs as few (node, direction and peers) entries."""
    rest, described = set(pairs), []
    two_way = {pair for pair in rest if pair[::-1] in rest}
    while two_way:
        peers: dict[str, set[str]] = {}
        for sender, other in two_way:
            peers.setdefault(sender, set()).add(other)
        node = max(sorted(peers), key=lambda name: len(peers[name]))
        others = peers[node]
        described.append((node, f"between it and {', '.join(sorted(others))}"))
        covered = {(node, other) for other in others} | {(other, node) for other in others}
        two_way, rest = two_way - covered, rest - covered
    senders: dict[str, list[str]] = {}
    receivers: dict[str, list[str]] = {}
    for sender, receiver in sorted(rest):
        senders.setdefault(receiver, []).append(sender)
        receivers.setdefault(sender, []).append(receiver)
    if len(senders) <= len(receivers):
        described += [(name, f"to it from {', '.join(others)}") for name, others in senders.items()]
    else:
        described += [
            (name, f"from it to {', '.join(others)}") for name, others in receivers.items()
        ]
    return described


def check_paths(case: Case, explained: Explained) -> list[Finding]:
    """Report partitions, and ports or protocols that are blocked between nodes."""
    blocked = blocked_channels(case)
    joined = [
        pair for pair, channels in blocked.items() if channels != possible_channels(case, pair)
    ]
    groups = partitions(list(case.checkups), joined)
    findings: list[Finding] = []
    for group in groups[1:]:
        crossing = {pair for pair in blocked if (pair[0] in group) != (pair[1] in group)}
        explained.pairs |= crossing
        explained.nodes |= group
        text = f"nothing passes between {'it' if len(group) == 1 else 'them'} and "
        text += f"{', '.join(sorted({node for pair in crossing for node in pair} - group))}: "
        text += "no TCP, no UDP, no ESP"
        remedy = (
            "A cable, a switch, a route or a firewall that drops everything: from it, ping them."
        )
        findings.append(error(", ".join(sorted(group)), text, remedy))
    pairs_by_channels: dict[frozenset[str], set[Pair]] = {}
    for pair, channels in blocked.items():
        if channels and any(set(pair) <= group for group in groups):
            pairs_by_channels.setdefault(channels, set()).add(pair)
    for channels, pairs in pairs_by_channels.items():
        if channels & {DATA, ESP}:
            explained.pairs |= pairs | {pair[::-1] for pair in pairs}
        names = [channel for channel in CHANNELS if channel in channels]
        labels = [_channel_label(name, case.data_port) for name in names]
        worst = [name for name in names if name != ESP or DATA not in channels]
        meaning = " and ".join(dict.fromkeys(CONSEQUENCES[name] for name in worst))
        for where, direction in describe_pairs(pairs):
            verb = "do" if len(labels) > 1 else "does"
            text = f"{', '.join(labels)} {verb} not pass {direction}, so "
            text += f"{meaning}; {_send_errors(case, pairs, where)}"
            remedy = f"Let {' and '.join(labels)} pass between all nodes: check the firewalls on "
            remedy += "these nodes (nft list ruleset; iptables -S) and at those between them."
            remedy += " A node that was off while another joined needs site.yml."
            if channels == {ESP} and case.encrypted:
                remedy += (
                    " On a private network that you trust, swarm_encryption: false needs none."
                )
            level = warning if channels == {ESP} and not case.encrypted else error
            findings.append(level(where, text, remedy))
    is_esp_blocked = any(ESP in channels for channels in blocked.values())
    return findings + _closed_ports(case) + ([] if is_esp_blocked else _unproven_esp(case))


def _unproven_esp(case: Case) -> list[Finding]:
    """Name the nodes whose firewall may have passed ESP only as a response.

    This is a notice, because a sound firewall looks the same while encrypted networks are in use.
    """
    names = [
        name
        for name, checkup in sorted(case.checkups.items())
        if any(peer["esp"] for peer in checkup["peers"].values())
        and not any(peer["esp_unasked"] for peer in checkup["peers"].values())
    ]
    text = (
        "ESP passes now, but the test cannot tell whether a rule allows it. A stateful firewall "
        "also passes it for ten minutes after the node has sent some. If your provider has a "
        f"firewall, check that it allows {_channel_label(ESP, case.data_port)} from all nodes"
    )
    return [notice(", ".join(names), text)] if names and case.encrypted else []


def _channel_label(channel: str, data_port: int) -> str:
    if channel == ESP:
        return "ESP (IP protocol 50)"
    return f"{data_port}/udp" if channel == DATA else channel


def _send_errors(case: Case, pairs: Iterable[Pair], where: str) -> str:
    refused = {
        f"{sender} itself cannot send ({reason})"
        for sender, receiver in pairs
        if where in (sender, receiver)
        for reason in case.checkups[sender]["peers"][receiver]["refused"].values()
    }
    return "; ".join(sorted(refused)) or "other packets do pass"


def _closed_ports(case: Case) -> list[Finding]:
    closed: dict[tuple[str, str], list[str]] = {}
    for name, checkup in case.checkups.items():
        for peer, seen in checkup["peers"].items():
            for port, answer in seen["tcp"].items():
                if answer == "closed" and {name, peer} <= case.members:
                    closed.setdefault((peer, port), []).append(name)
    return [
        error(
            name,
            f"it refuses connections to {port}/tcp ({', '.join(clients)} tried), so its engine "
            "does not listen there",
            "On that node, check with 'docker info' that it is in the swarm, and run 'systemctl "
            "restart docker'. If that does not help, a firewall there rejects the connections.",
        )
        for (name, port), clients in sorted(closed.items())
    ]


def check_mtu(case: Case, explained: Explained) -> list[Finding]:
    """Report paths that carry small packets and drop large ones."""
    if not case.members:
        return []  # a new cluster takes the MTU of its interfaces
    networks = case.status.get("networks") or []
    needed = max((network["mtu"] or case.mtu for network in networks), default=case.mtu)
    short: dict[int, set[Pair]] = {}
    for receiver, checkup in case.checkups.items():
        for sender, received in checkup["peers"].items():
            if received["vxlan"] and received["largest"] < needed and sender in case.checkups:
                short.setdefault(received["largest"], set()).add((sender, receiver))
    users = sorted(n["name"] for n in networks if (n["mtu"] or case.mtu) == needed)
    findings: list[Finding] = []
    for largest, pairs in sorted(short.items()):
        explained.pairs |= pairs
        for where, direction in describe_pairs(pairs):
            own = case.checkups[where]["interface_mtu"]
            text = f"packets of more than {largest} bytes do not pass {direction}, and overlay "
            text += f"networks ({', '.join(users) or 'all'}) send up to {needed}: "
            text += "small responses arrive, large ones hang"
            if own and own < needed:
                text += f"; its interface has the MTU {own}"
            remedy = f"Make the line carry {needed} bytes, or set swarm_mtu: {largest} and run "
            remedy += "site.yml."
            if any(network["mtu"] == needed for network in networks):
                remedy += " A network with an MTU of its own has to be recreated without it."
            findings.append(error(where, text, remedy))
    return findings


def check_virtual_ips(case: Case) -> list[Finding]:
    """Report virtual IPs that no node holds, or that several hold because VRRP is blocked."""
    findings: list[Finding] = []
    for address in filter(is_ip, case.shared):  # Preflight reports invalid addresses.
        wanted = ipaddress.ip_address(address)
        holders = [
            host.name
            for host in case.hosts
            for assigned in (host.info or {}).get("addresses") or ()
            if ipaddress.ip_address(assigned["address"]) == wanted
        ]
        where = f"address {address}"
        if len(holders) > 1:
            text = f"{', '.join(holders)} have it at the same time, as they do not hear each other"
            remedy = "Let VRRP (IP protocol 112) through between these nodes."
            findings.append(error(where, text, remedy))
        elif not holders and case.members and all(host.info for host in case.hosts):
            remedy = "On a node of the edge: journalctl -n 50 -u keepalived -u edge-health."
            findings.append(error(where, "no node has it, so no client can reach it", remedy))
    return findings
