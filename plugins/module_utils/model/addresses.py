# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a node's addresses: for the controller, for Swarm, and on the node's interfaces.

`variables` are a host's variables in the inventory, `info` is host_info's result for it.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

# The variable in which the playbooks register each host's host_info.
HOST_INFO = "preflight_host"
# Docker creates these interfaces on every node, with the same addresses everywhere.
DOCKERS = re.compile(r"docker\d*|docker_gwbridge|br-[0-9a-f]{12}|veth.*")


def is_ip(text: object) -> bool:
    """Whether a text is a literal IPv4 or IPv6 address."""
    try:
        ipaddress.ip_address(str(text))
    except ValueError:
        return False
    return True


def network_of(text: str) -> ipaddress.IPv4Network | ipaddress.IPv6Network | None:
    """Parse an address or a CIDR network as Swarm and Traefik do; return None if it is invalid.

    The rules are those of Go's net.ParseIP and net.ParseCIDR, which swarmkit's manager/constraint
    calls: bits after the prefix are ignored, netmasks and zones are invalid, and ::ffff:192.0.2.7
    is an IPv4 address.
    """
    _address, slash, prefix = text.partition("/")
    if "%" in text or (slash and not re.fullmatch(r"\d+", prefix, re.ASCII)):
        return None
    try:
        network = ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None
    first = network.network_address
    if isinstance(first, ipaddress.IPv6Address) and network.prefixlen >= 96 and first.ipv4_mapped:
        network = ipaddress.ip_network(f"{first.ipv4_mapped}/{network.prefixlen - 96}")
    return network


def with_port(address: str, port: int) -> str:
    """Format address:port for Docker, with IPv6 in brackets (RFC 3986, 3.2.2)."""
    bare = address.strip("[]")
    return f"[{bare}]:{port}" if ":" in bare else f"{bare}:{port}"


def own_addresses(info: Mapping[str, Any] | None) -> list[str]:
    """The host's own addresses, IPv4 first, without those of Docker's bridges."""
    found = [
        entry
        for entry in (info or {}).get("addresses") or []
        if not DOCKERS.fullmatch(entry.get("interface", ""))
    ]
    return [e["address"] for e in sorted(found, key=lambda entry: ":" in entry["address"])]


def reached_at(name: str, variables: Mapping[str, Any]) -> str:
    """The address or name by which the controller reaches a host."""
    return str(variables.get("ansible_host") or name)


def is_forwarded(variables: Mapping[str, Any]) -> bool:
    """Return whether SSH reaches a host through a port of the controller, as with Vagrant."""
    address = str(variables.get("ansible_host") or "")
    is_own = ipaddress.ip_address(address).is_loopback if is_ip(address) else address == "localhost"
    has_port = str(variables.get("ansible_port") or 22) != "22"
    return is_own and has_port and variables.get("ansible_connection") != "local"


def _of_interface(text: str, info: Mapping[str, Any] | None) -> str | None:
    """Return the address of INTERFACE[:PORT], which Docker accepts in place of an address."""
    name = text.partition(":")[0]
    entries = [e for e in (info or {}).get("addresses") or [] if e.get("interface") == name]
    entries.sort(key=lambda entry: ":" in entry["address"])
    return entries[0]["address"] if entries else None


def is_only_manager(info: Mapping[str, Any] | None) -> bool:
    swarm = (info or {}).get("swarm") or {}
    managers = [node["id"] for node in swarm.get("nodes") or () if node.get("role") == "manager"]
    return managers == [swarm.get("node_id")]


def moved_to(name: str, variables: Mapping[str, Any], info: Mapping[str, Any] | None) -> str | None:
    """Return the only manager's address if it has lost the one that Swarm knows, else None.

    Its swarm keeps working, because that manager connects to no other node.
    """
    known, own = ((info or {}).get("swarm") or {}).get("node_addr"), own_addresses(info)
    given = [str(variables.get("swarm_advertise_address") or ""), reached_at(name, variables)]
    is_local = variables.get("ansible_connection") == "local"
    if not (known and own and is_only_manager(info)) or known in (*own, *given) or is_local:
        return None
    return next((one for one in (_of_interface(given[0], info), *given) if one in own), own[0])


def swarm_address(
    name: str, variables: Mapping[str, Any], info: Mapping[str, Any] | None
) -> str | None:
    """Return the literal address by which other nodes reach a node, or None if it is unknown.

    The order is: swarm_advertise_address, the node's current address in its Swarm, ansible_host,
    and, if ansible_host is a name or a forwarded port, the host's only address. The only manager's
    new address replaces one that it has lost.
    """
    advertised = str(variables.get("swarm_advertise_address") or "")
    if advertised:
        bare = advertised.strip("[]")
        if is_ip(bare):
            return str(ipaddress.ip_address(bare))
        if found := _of_interface(advertised, info):
            return found
    known = str(((info or {}).get("swarm") or {}).get("node_addr") or "")
    if is_ip(known):
        return moved_to(name, variables, info) or known
    given = reached_at(name, variables)
    if is_ip(given) and not is_forwarded(variables):
        return str(ipaddress.ip_address(given))  # 2001:DB8:0::1 is 2001:db8::1 in Docker's lists
    own = own_addresses(info)
    usual = [address for address in own if ":" not in address] or own
    return usual[0] if len(usual) == 1 else None


def local_address(info: Mapping[str, Any], given: str) -> str:
    """Return one of the host's own addresses, preferably `given`. A connection from the host to
    that address stays local, even if the host is behind NAT."""
    own = own_addresses(info)
    known = str((info.get("swarm") or {}).get("node_addr") or "")
    for address in (given, known):
        if address in own:
            return address
    return own[0] if own else given


def on_interfaces(virtual: Sequence[str], info: Mapping[str, Any], usual: str) -> list[str]:
    """Format virtual IPs for keepalived. An IP in the network of an interface other than `usual`
    gets `dev`, because its clients learn of a failover only on that interface."""
    bare = [ipaddress.ip_interface(text).ip for text in virtual]
    networks = [
        (ipaddress.ip_network(f"{one['address']}/{one['prefix']}", strict=False), one["interface"])
        for one in info.get("addresses") or []
        if not DOCKERS.fullmatch(one["interface"])
        and ipaddress.ip_address(one["address"]) not in bare
    ]
    lines = []
    for text, address in zip(virtual, bare):
        names = [name for network, name in networks if address in network]
        lines.append(text if not names or usual in names else f"{text} dev {names[0]}")
    return lines


def usable(text: object) -> str | None:
    """Return the address if it can be the source of another node's packet, else None."""
    bare = str(text).strip("[]")
    if not is_ip(bare):
        return None
    address = ipaddress.ip_address(bare)
    useless = address.is_unspecified or address.is_loopback or address.is_link_local
    return None if useless else str(address)


def node_set(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    replaced: Collection[str] = (),
) -> list[str]:
    """Return every literal source address that a node's packets may have. The addresses come from
    the inventory, the hosts' interfaces and the Swarm.

    The managers supply the address of an unresponsive node, which needs access when it returns.
    `replaced` are the IDs of members that the run removes.
    """
    found: set[str | None] = set()
    members: set[str | None] = set()
    former: set[str | None] = set()
    nodes = list(nodes)
    for name in nodes:
        variables = hostvars[name]
        info = variables.get(HOST_INFO) or {}
        swarm = info.get("swarm") or {}
        found |= {usable(reached_at(name, variables)), usable(swarm.get("node_addr"))}
        found.add(usable(swarm_address(name, variables, info)))
        found |= {usable(address) for address in own_addresses(info)}
        for node in swarm.get("nodes") or []:
            (former if node.get("id") in replaced else found).add(usable(node.get("addr")))
        members |= {usable(manager.rpartition(":")[0]) for manager in swarm.get("managers") or []}
    found |= members - former
    # A virtual IP is not a source address, and may move to another node.
    moving = [hostvars[name].get("virtual_address") or [] for name in nodes]
    given = [text for one in moving for text in (one if isinstance(one, list) else [one])]
    found -= {usable(str(text).partition("/")[0]) for text in given}
    kept = [ipaddress.ip_address(text) for text in found if text]
    return [str(one) for one in sorted(kept, key=lambda one: (one.version, int(one)))]
