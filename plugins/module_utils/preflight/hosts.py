# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the facts that were gathered from the hosts."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any

from ..hosts import firewall
from ..hosts.versions import is_other_generation, is_untested
from ..model.addresses import DOCKERS, is_ip, is_only_manager, own_addresses, swarm_address
from ..model.check_names import named
from ..model.findings import Finding, error, notice, warning
from ..model.hosts import InventoryHost
from ..model.nodes import DISK_MIN
from ..model.units import size_text
from ..stackfile.compose import Compose
from .node_ports import check_node_ports

CLOCK_LIMIT = 5.0
PYTHON_MIN = (3, 9)  # for modules, on the hosts; tests/config.yml says the same to ansible-test


def check_pool(
    hosts: Sequence[InventoryHost], wished: Sequence[str], subnet_size: int
) -> list[Finding]:
    """Check that the address pool of overlay networks overlaps no network of a host.

    An existing swarm's pool is checked, otherwise the inventory's.
    """
    swarms = [(host.info or {}).get("swarm") or {} for host in hosts]
    made_with = next((swarm["address_pool"] for swarm in swarms if swarm.get("address_pool")), None)
    findings: list[Finding] = []
    pool: list[ipaddress.IPv4Network] = []
    for text in made_with or wished:
        try:
            pool.append(ipaddress.IPv4Network(text))
        except ValueError:
            where = "swarm_address_pool"
            findings.append(
                error(where, f"{text} is not a network", "Write one like 10.201.0.0/16.")
            )
            continue
        if not made_with and subnet_size < pool[-1].prefixlen:
            problem = f"a network of /{subnet_size} does not fit into {text}"
            remedy = f"Set it to {pool[-1].prefixlen} or more, up to 29."
            findings.append(error("swarm_subnet_size", problem, remedy))
    for host in hosts:
        for own, interface in _own_networks(host):
            hit = next((one for one in pool if one.overlaps(own)), None)
            if hit is None:
                continue
            problem = f"{hit}, which overlay networks are cut from, overlaps the host's network"
            problem += f" {own} ({interface}): tasks and hosts would not reach each other there"
            if not made_with:
                remedy = "Set swarm_address_pool to networks that no host has: it is fixed later."
                findings.append(error(host.name, problem, remedy))
                continue
            remedy = "The pool was fixed when the swarm was made; give the host another network."
            member = ((host.info or {}).get("swarm") or {}).get("state", "inactive") != "inactive"
            level = warning if member else error
            findings.append(level(host.name, problem, remedy, "address-pool"))
    return named("address-pool", findings)


def _own_networks(host: InventoryHost) -> list[tuple[ipaddress.IPv4Network, str]]:
    """IPv4 networks of a host's interfaces and routes, each once, without Docker's own."""
    info = host.info or {}
    found: dict[ipaddress.IPv4Network, str] = {}
    for entry in info.get("addresses") or []:
        if entry.get("family") == "ipv4":
            text = f"{entry['address']}/{entry['prefix']}"
            found.setdefault(ipaddress.IPv4Network(text, strict=False), entry["interface"])
    for route in info.get("routes") or []:
        if ":" not in route["network"]:
            network = ipaddress.IPv4Network(route["network"], strict=False)
            found.setdefault(network, route["interface"])
    return [(network, name) for network, name in found.items() if not DOCKERS.fullmatch(name)]


# Checks that need the hosts' facts


def check_hosts(
    hosts: Sequence[InventoryHost],
    compose: Compose | None,
    stack: str,
    published: Sequence[int],
    memory_min: int,
) -> list[Finding]:
    """Check each host's system, memory, disk, clock, name, engine settings and ports."""
    known = [host for host in hosts if host.info]
    findings = [
        notice(host.name, "could not be checked: no facts were gathered from it")
        for host in hosts
        if not host.info
    ]
    for host in known:
        info = host.info or {}
        system, engine = info["os"], info["engine"]
        if not system["supported"]:
            text = f"{system['pretty_name'] or 'its system'} is not a supported system"
            if engine["installed"]:
                findings.append(warning(host.name, text, "Its Docker Engine is used as it is."))
            else:
                remedy = (
                    "Use a system of docs/servers.md, or install a Docker Engine on it yourself."
                )
                findings.append(error(host.name, text, remedy, "host-system"))
        if _version(info["python"]) < PYTHON_MIN:
            text = f"its Python is {info['python']}"
            remedy = (
                "The modules need 3.9 or newer on the hosts: install one there and name it with "
                "ansible_python_interpreter."
            )
            findings.append(error(host.name, text, remedy, "host-python"))
        if info["memory_bytes"] < memory_min:
            text = f"has {size_text(info['memory_bytes'])} of memory"
            remedy = f"Give it {size_text(memory_min)} or more."
            findings.append(error(host.name, text, remedy, "host-memory"))
        if info["disk_free_bytes"] < DISK_MIN:
            # Only warn: the run may pull nothing, or may be removing this full node.
            text = f"has {size_text(info['disk_free_bytes'])} left where Docker keeps its data"
            remedy = "No image can be pulled there. docker system df shows what uses the space."
            findings.append(warning(host.name, text, remedy, "node-disk"))
        if info.get("containerd_free_bytes", DISK_MIN) < DISK_MIN:
            text = f"has {size_text(info['containerd_free_bytes'])} left where containerd keeps its"
            text += f" data ({engine['containerd_root']})"
            remedy = "No image can be pulled there. docker system df shows what uses the space."
            findings.append(warning(host.name, text, remedy, "node-disk"))
        findings += _check_swarm_settings(host)
        if engine["daemon_json_error"]:
            text = f"/etc/docker/daemon.json cannot be read: {engine['daemon_json_error']}"
            remedy = "Correct the file; the engine's own settings are in it."
            # An engine that this file keeps from starting is skipped, and blocks no other host.
            left_out = engine["state"] not in ("running", "absent")
            level = warning if left_out else error
            findings += named("engine-config", [level(host.name, text, remedy)])
        findings += named("host-address", _check_swarm_address(host, alone=len(hosts) == 1))
        findings += _check_published_from(host)
    findings += check_node_ports(known, compose, published)
    findings += named("host-name", _check_names(known))
    findings += named("host-clock", _check_clocks(known))
    return findings + _check_other_stacks(known, compose, stack)


def _check_swarm_settings(host: InventoryHost) -> list[Finding]:
    """Return the engine's settings that exclude Swarm (moby: Config.IsSwarmCompatible)."""
    info = host.info or {}
    engine, settings = info["engine"], info["engine"].get("daemon_json") or {}
    level = warning if is_untested(engine.get("version")) else error
    findings = []
    features = settings.get("features")
    allowed = (
        settings.get("iptables") is False
        or (isinstance(features, Mapping) and features.get("swarm-nftables"))
        # An engine that runs in a swarm with this backend has shown that it can.
        or (info["swarm"].get("state") == "active" and not engine.get("settings_unread"))
    )
    if str(engine.get("firewall_backend") or "").startswith("nftables") and not allowed:
        text = "firewall-backend is nftables, and Docker with it joins no swarm"
        remedy = "Remove firewall-backend from /etc/docker/daemon.json and restart Docker."
        # The values of the engine's flags are not among the facts.
        flagged = {"feature", "iptables", "config-file"}.intersection(engine.get("flags") or ())
        findings.append((warning if flagged else level)(host.name, text, remedy, "engine-nftables"))
    if engine["live_restore"]:
        text = "live-restore is on, and Docker then joins no swarm"
        remedy = "Remove live-restore from /etc/docker/daemon.json and restart Docker."
        level = warning if is_other_generation(engine.get("version")) else error
        findings.append(level(host.name, text, remedy, "engine-live-restore"))
    return findings


def _version(text: str) -> tuple[int, ...]:
    """Return (major, minor): (3, 11) for 3.11.2, and (3, 13) for 3.13.0rc1."""
    return tuple(int(part) for part in text.split(".")[:2] if part.isdigit())


def _check_swarm_address(host: InventoryHost, alone: bool) -> list[Finding]:
    """Check that a host has a known IP address for the other nodes. Swarm accepts no host name, but
    reports that only when the swarm is created."""
    variables = {
        "ansible_host": host.address,
        "ansible_port": host.forwarded_port,
        "swarm_advertise_address": host.advertise,
    }
    variable = "swarm_advertise_address" if host.advertise else "ansible_host"
    where = f"{host.name}/{variable}"
    wished = {"swarm_advertise_address": host.advertise}
    if host.advertise and not swarm_address("", wished, {**(host.info or {}), "swarm": {}}):
        text = f"{host.advertise} is neither an address nor an interface of the host"
        return [error(where, text, "Swarm takes no names here: give it a literal address.")]
    own = own_addresses(host.info)
    joined = str(((host.info or {}).get("swarm") or {}).get("node_addr") or "")
    known = swarm_address(host.name, variables, host.info)
    lost = joined and own and joined not in (*own, host.address, host.advertise) and not host.local
    if is_only_manager(host.info) and (lost or (joined and host.advertise and known != joined)):
        return [_moved_manager(host, joined, str(known))]
    if lost or (joined and host.advertise and known != joined):
        text = f"it joined the swarm as {joined}, and "
        text += (
            "no longer has that address, so it is unreachable"
            if lost
            else f"keeps that address although swarm_advertise_address is {host.advertise}"
        )
        remedy = (
            "It has to leave and join again, which keeps its labels and data: 'docker swarm leave' "
            "there, then site.yml."
            if host.group == "workers"
            else "It has to join again: ansible-playbook playbooks/node_remove.yml "
            f"-e node={host.name}, then site.yml."
        )
        return [warning(host.name, text, remedy)]
    if known is None:
        text = f"{host.address or host.name} is a name, and Swarm takes literal addresses only"
        if host.forwarded_port:
            text = f"{host.address} leads to it only from the controller"
        text += f"; the host has {', '.join(own) or 'none that was found'}"
        remedy = "Set swarm_advertise_address to the one by which the nodes reach each other."
        return [error(where, text, remedy)]
    if own and known not in own and not host.local:
        text = f"none of its interfaces has the address {known}"
        remedy = (
            "Swarm needs one that the host itself has: set swarm_advertise_address to the one by "
            f"which the nodes reach each other ({', '.join(own)})."
        )
        # A node keeps the address that it joins with, and overlay networks are fragile behind NAT.
        level = warning if alone or joined or host.advertise else error
        return [level(where, text, remedy)]
    return []


def _moved_manager(host: InventoryHost, joined: str, address: str) -> Finding:
    """Report the only manager's new address. It must not leave, because it has the only state.

    Not even `docker swarm init --force-new-cluster` changes a manager's address (moby/moby#34306).
    """
    text = f"it joined the swarm as {joined}, and its address is now {address}"
    section = "see 'A new address for the only manager' in docs/nodes.md"
    if len((host.info or {})["swarm"]["nodes"]) == 1:
        remedy = f"A single server keeps working, but no node can join it. To add one, {section}."
        return warning(host.name, text, remedy)
    remedy = f"The workers cannot reach it. Give it the former address again, or {section}."
    return warning(host.name, text, remedy)


def _check_published_from(host: InventoryHost) -> list[Finding]:
    """Warn if the firewall would block the controller's requests to published ports."""
    connection = ((host.info or {}).get("ssh") or {}).get("connection") or {}
    client = connection.get("client")
    if not host.asked_from_here or not host.published_from or not client or not is_ip(client):
        return []
    address = ipaddress.ip_address(client)
    allowed = firewall.networks(host.published_from, "docker_engine_published_from")
    if any(address in ipaddress.ip_network(one) for one in allowed[address.version]):
        return []
    text = f"the networks leave out the controller, which the host knows as {client}"
    remedy = (
        "The smoke test and the probe will fall back to a manager: add it, or its network, "
        "or set probe_from: manager."
    )
    return [warning(f"{host.name}/docker_engine_published_from", text, remedy)]


def _check_names(hosts: Sequence[InventoryHost]) -> list[Finding]:
    by_name: dict[str, list[str]] = {}
    for host in hosts:
        by_name.setdefault((host.info or {})["hostname"], []).append(host.name)
    return [
        error(
            ", ".join(names),
            f"these hosts all have the host name {hostname}",
            "Give each its own host name (hostnamectl set-hostname): Swarm shows nodes by it.",
        )
        for hostname, names in by_name.items()
        if len(set(names)) > 1
    ]


def _check_clocks(hosts: Sequence[InventoryHost]) -> list[Finding]:
    # A host's clock was read between two readings of the controller's: its error is known only as
    # a range. Two ranges that lie further apart than the limit prove a skew.
    ranges: list[tuple[float, float, str]] = []
    for host in hosts:
        info = host.info or {}
        if "controller_before" in info and "controller_after" in info:
            clock = info["time_epoch"]
            early, late = clock - info["controller_after"], clock - info["controller_before"]
            ranges.append((early, late, host.name))
    if len(ranges) < 2:
        return []
    slowest = min(ranges, key=lambda item: item[1])
    fastest = max(ranges, key=lambda item: item[0])
    skew = fastest[0] - slowest[1]
    if skew <= CLOCK_LIMIT:
        return []
    text = f"their clocks are at least {skew:.0f} s apart"
    remedy = "Set them, and let systemd-timesyncd or chrony keep them."
    return [error(f"{slowest[2]}, {fastest[2]}", text, remedy)]


def _stacks(hosts: Sequence[InventoryHost]) -> Mapping[str, Any]:
    return next((h.info["stacks"] for h in hosts if h.info and h.info.get("stacks")), {})


def _check_other_stacks(
    hosts: Sequence[InventoryHost], compose: Compose | None, stack: str
) -> list[Finding]:
    taken = {
        (port["published"], port["protocol"]): f"{name} of the stack {other}" if other else name
        for other, body in _stacks(hosts).items()
        if other != stack
        for name, service in body["services"].items()
        for port in service["ports"]
    }
    return [
        error(
            f"service {service.name}",
            f"port {port.published}/{port.protocol} is published by the service "
            f"{taken[port.published, port.protocol]} already",
            "Use another port.",
            "port-taken",
        )
        for service in (compose.services.values() if compose else ())
        for port in service.ports
        if port.published and (port.published, port.protocol) in taken
    ]
