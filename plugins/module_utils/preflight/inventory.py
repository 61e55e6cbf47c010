# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the inventory before any facts are gathered from the hosts."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..engine import lock
from ..hosts import firewall
from ..model.addresses import is_ip
from ..model.findings import Finding, error
from ..model.hosts import InventoryHost
from ..model.references import TAG_PATTERN
from ..model.text import did_you_mean
from ..stackfile.compose import Compose
from ..stackfile.objects import NAME_LIMIT, full_name

AVAILABILITIES = ("active", "pause", "drain")
MOST_MANAGERS = 7
NAME_LENGTH = 63
# The first release is recorded as a config, whose name ends with its number.
STACK_LENGTH = NAME_LIMIT - len("_release_1")
ZONE = "zone"


# The inventory alone


def check_groups(hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Check the number of managers, and that no host is both a manager and a worker."""
    findings: list[Finding] = []
    managers = [host.name for host in hosts if host.group == "managers"]
    count = len(managers)
    if not count:
        text = "the group has no host, so the swarm has no manager"
        findings.append(error("managers", text, "Put 1, 3, 5 or 7 hosts into it."))
    elif count > MOST_MANAGERS:
        text = f"{count} managers slow every decision down and add no useful fault tolerance"
        findings.append(error("managers", text, "Use at most 7, and make the others workers."))
    workers = {host.name for host in hosts if host.group == "workers"}
    for name in dict.fromkeys(managers):
        if name in workers:
            text = "the host is in the groups managers and workers"
            findings.append(error(name, text, "Take it out of one of them."))
    return findings


def check_nobody(groups: Mapping[str, Sequence[str]]) -> list[Finding]:
    """Report an inventory without managers, and any misspelled group name."""
    if groups.get("managers"):
        return []
    workers = [InventoryHost(name, "workers") for name in groups.get("workers") or ()]
    return [*check_groups(workers), *check_group_names(workers, groups)]


def check_names(
    hosts: Sequence[InventoryHost], groups: Mapping[str, Sequence[str]]
) -> list[Finding]:
    """Reject a host name that is also a group's: removing w1 must not skip a whole group w1.

    A group with only that host is allowed, because some inventory plugins create one per host.
    """
    text = "a group with other hosts has this name too, so the name is ambiguous"
    return [
        error(name, text, "Rename the host or the group.")
        for name in dict.fromkeys(host.name for host in hosts)
        if set(groups.get(name, ())) - {name}
    ]


def check_group_names(
    hosts: Sequence[InventoryHost], groups: Mapping[str, Sequence[str]]
) -> list[Finding]:
    """Report misspellings of the groups managers and workers whose hosts are not nodes."""
    nodes = {host.name for host in hosts}
    findings: list[Finding] = []
    for group, names in groups.items():
        hint = did_you_mean(group.lower(), ("managers", "workers"), 0.85)
        left = [name for name in names if name not in nodes]
        if hint and left:
            text = f"nothing reads a group of this name, so {', '.join(left)} would not be a node"
            findings.append(error(f"group {group}", text, hint))
    return findings


def check_addresses(hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Check that every host has a valid and unique address."""
    findings: list[Finding] = []
    owners: dict[tuple[str, int], InventoryHost] = {}
    for host in {host.name: host for host in hosts}.values():
        where, address = f"{host.name}/ansible_host", host.address
        if not address:
            # Ansible connects by name, and the host's facts will show the address.
            if not is_ip(host.name) and "." not in host.name:
                text = "the host has no address"
                remedy = "Set ansible_host to the address that the other nodes reach it by."
                findings.append(error(where, text, remedy))
            continue
        if not is_ip(address) and set(address) <= set("0123456789."):
            text = f"{address} is not an IP address"
            findings.append(error(where, text, "Correct it."))
        elif _leads_nowhere(address) and not (host.local or host.forwarded_port):
            text = f"{address} is a loopback or unspecified address"
            remedy = "Set it to the address that the other nodes reach it by."
            findings.append(error(where, text, remedy))
        # 2001:db8::1 and 2001:DB8:0::1 are the same address.
        same = str(ipaddress.ip_address(address)) if is_ip(address) else address.lower()
        # Nodes behind one router or tunnel differ in their SSH ports.
        port = host.forwarded_port or (host.ssh_port if host.advertise else 0)
        if owner := owners.get((same, port)):
            remedy = "Give each node its own."
            if owner.ssh_port != host.ssh_port:
                remedy = "Set swarm_advertise_address to the address that the other nodes use."
            findings.append(error(where, f"{address} is the address of {owner.name} too", remedy))
        owners.setdefault((same, port), host)
    return findings


def _leads_nowhere(address: str) -> bool:
    """Return whether other hosts cannot reach an IP address: 127.0.0.1, 0.0.0.0, ff02::1."""
    if not is_ip(address):
        return False
    known = ipaddress.ip_address(address)
    return known.is_loopback or known.is_unspecified or known.is_multicast


def check_host_variables(name: str, variables: Mapping[str, Any]) -> list[Finding]:
    """Report a host's variables that have the wrong type or range."""
    findings: list[Finding] = []
    port = variables.get("ansible_port")
    if port not in (None, "") and not (
        re.fullmatch("[0-9]{1,5}", str(port)) and 0 < int(port) < 65536
    ):
        text = f"{port!r} is not a port"
        findings.append(error(f"{name}/ansible_port", text, "Write a number from 1 to 65535."))
    labels = variables.get("node_labels")
    if labels and not isinstance(labels, Mapping):
        text = f"{labels!r} is not a dictionary"
        remedy = "Write one, for example node_labels: {ssd: 'true'}."
        findings.append(error(f"{name}/node_labels", text, remedy))
    for label, value in labels.items() if isinstance(labels, Mapping) else ():
        if isinstance(value, (Mapping, list, tuple)):
            where, remedy = f"{name}/node_labels.{label}", "Write one value, or several labels."
            findings.append(error(where, f"{value!r} is not text", remedy))
    for variable in ("zone", "node_availability", "ansible_host", "swarm_advertise_address"):
        value = variables.get(variable)
        if isinstance(value, (Mapping, list, tuple)):
            text = f"{value!r} is not text"
            findings.append(error(f"{name}/{variable}", text, "Write one value."))
    for variable, most in (("virtual_address_id", 255), ("virtual_address_priority", 254)):
        value = str(variables.get(variable, 1))
        if not (re.fullmatch("[0-9]{1,3}", value) and 0 < int(value) <= most):
            text, remedy = f"{value} is not valid", f"Write a number from 1 to {most}."
            findings.append(error(f"{name}/{variable}", text, remedy))
    networks = variables.get("docker_engine_published_from")
    if networks and not isinstance(networks, (list, tuple)):
        text = f"{networks!r} is not a list"
        remedy = "Write one, for example [192.0.2.0/24]."
        findings.append(error(f"{name}/docker_engine_published_from", text, remedy))
    return findings


def check_firewall(hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Report invalid networks for the firewall, whose rules would not load."""
    findings: list[Finding] = []
    for host in hosts:
        try:
            firewall.networks(host.published_from, "docker_engine_published_from")
        except ValueError as problem:
            findings.append(error(host.name, str(problem), "Names are not looked up."))
    return findings


def check_placement_variables(
    hosts: Sequence[InventoryHost], spread_by_zone: bool
) -> list[Finding]:
    """Validate the hosts' zones and availability."""
    findings: list[Finding] = []
    for host in hosts:
        if host.availability is not None and host.availability not in AVAILABILITIES:
            text = f"{host.availability!r} is not an availability"
            where = f"{host.name}/node_availability"
            findings.append(error(where, text, f"Use one of {', '.join(AVAILABILITIES)}."))
    working = [host for host in hosts if host.group == "workers"] or list(hosts)
    zoned = {host.name for host in working if host.labels.get(ZONE)}
    if spread_by_zone or zoned:
        why = "the stack spreads tasks by zone" if spread_by_zone else "other hosts have a zone"
        for host in working:
            if host.name not in zoned:
                text = f"the host has no zone, but {why}"
                remedy = "Set zone to its location, for example zone: a."
                findings.append(error(f"{host.name}/zone", text, remedy))
    return findings


def check_service_names(document: Compose, stack: str) -> list[Finding]:
    """Report service and network names that Swarm rejects (swarmkit, manager/controlapi).

    Swarm itself would fail only after all images are built and the first services run.
    """
    text = f"Swarm takes letters, digits, - and _ in a service's name, and {NAME_LENGTH} of them"
    if len(stack) > STACK_LENGTH:
        long = f"its name has {len(stack)} letters, and {STACK_LENGTH} is the most"
        return [error(f"stack {stack}", long, "Give it a shorter one.")]
    findings = [
        error(f"service {name}", f"{stack}_{name} is its name: {text}", "Rename stack or service.")
        for name in document.services
        if len(f"{stack}_{name}") > NAME_LENGTH or not re.fullmatch(r"[\w-]+", stack, re.ASCII)
    ]
    for name, body in document.networks.items():
        full = str(body.get("name") or f"{stack}_{name}")
        if not body.get("external") and (
            len(full) > NAME_LENGTH or not re.fullmatch(r"[^\W_]([\w-]*[^\W_])?", full, re.ASCII)
        ):
            text = f"{full} is its name, and Swarm takes letters, digits, - and _ there, "
            text += f"{NAME_LENGTH} of them"
            findings.append(error(f"network {name}", text, "Give it another name."))
    return findings


def check_objects(document: Mapping[str, Any], stack: str) -> list[Finding]:
    """Report secrets and configs of a compose file that cannot get their names in Swarm."""
    findings: list[Finding] = []
    for kind in ("secret", "config"):
        section = document.get(f"{kind}s")
        for name, body in section.items() if isinstance(section, Mapping) else ():
            given = body if isinstance(body, Mapping) else {}
            full = given.get("name") or (name if given.get("external") else f"{stack}_{name}")
            if kind == "config" and full in (lock.config_name(stack), lock.CLUSTER):
                text = f"it is called {full} in Swarm, and so is the lock that a release needs"
                findings.append(error(f"config {name}", text, "Give it another name."))
            elif not given.get("external"):
                try:
                    full_name(stack, str(name), "", "any", kind)
                except ValueError as problem:
                    text, _colon, remedy = str(problem).rpartition(": ")
                    findings.append(error(f"{kind} {name}", text, remedy[:1].upper() + remedy[1:]))
    return findings


def check_tags(tags: Mapping[str, Any]) -> list[Finding]:
    """Report image tags that Docker rejects, or that YAML has read as numbers."""
    findings: list[Finding] = []
    for name, value in tags.items():
        if isinstance(value, (bool, int, float)):
            text = f"the tag came as the number {value}, so a zero at its end may be lost"
            remedy = f'Pass it as text: -e {name}=2.10, or -e \'{{"{name}": "2.10"}}\'.'
            findings.append(error(name, text, remedy))
        elif not isinstance(value, str) or not TAG_PATTERN.fullmatch(value):
            remedy = (
                "Use letters, digits, '_', '.' and '-', at most 128, and neither '.' nor '-' first."
            )
            findings.append(error(name, f"{value!r} cannot be an image tag", remedy))
    return findings
