# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that the nodes have the labels, processors and memory that the services need."""

from __future__ import annotations

import math
import sys
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.findings import Finding, error, notice, warning
from ..model.hosts import InventoryHost
from ..model.nodes import MAINTENANCE
from ..model.placement import (
    Constraint,
    ConstraintError,
    Demand,
    Node,
    Shortage,
    eligible,
    fit,
    parse_constraint,
    room_for_one_more,
)
from ..model.units import size_text
from ..stackfile.compose import Compose, Service

ON_WORKERS = Constraint("node.role", False, "worker")
LABEL = "node.labels."
# The remedy for an unresponsive node.
LEAVE = (
    "Do not move the labels: the data is on that node. While it is down, the tasks stay pending."
)


# Capacity for the services' reservations
ROOM = "start-first needs"  # in each of room_lines


def demands(services: Iterable[Service], has_workers: bool) -> tuple[list[Demand], list[Finding]]:
    """Return the services' scheduling demands, and findings about their constraints."""
    found: list[Demand] = []
    findings: list[Finding] = []
    for service in services:
        constraints: list[Constraint] = []
        for text in service.constraints:
            try:
                constraint = parse_constraint(text)
            except ConstraintError as problem:
                where = f"service {service.name}"
                findings.append(error(where, str(problem), "Correct it.", "place-constraint"))
                continue
            if constraint == ON_WORKERS and not has_workers:
                text = "should run on workers, and there are none: it runs on the managers"
                findings.append(notice(f"service {service.name}", text, "place-managers"))
                continue
            constraints.append(constraint)
        found.append(
            Demand(
                service=service.name,
                replicas=None if service.mode.startswith("global") else service.replicas,
                cpus=service.cpus,
                memory=service.memory,
                constraints=tuple(constraints),
                max_per_node=service.max_replicas_per_node,
            )
        )
    return found, findings


def place_pins(
    nodes: Sequence[Node], hosts: Sequence[InventoryHost], pins: Mapping[str, Sequence[str]]
) -> list[Node]:
    """Return the nodes with each unassigned pin added to its first candidate."""
    names = {host.name: (host.info or {}).get("hostname", host.name) for host in hosts}
    result = list(nodes)
    for label, candidates in pins.items():
        if any(node.labels.get(label) for node in result):
            continue
        chosen = next((names[name] for name in candidates if name in names), None)
        result = [
            replace(node, labels={**node.labels, label: "true"}) if node.name == chosen else node
            for node in result
        ]
    return result


def check_pins(hosts: Sequence[InventoryHost], pins: Mapping[str, Sequence[str]]) -> list[Finding]:
    """Report node_labels that would put a pin on a second node, or remove it from its node.

    While no node has the pin, node_labels may choose one.
    """
    listed = {
        node["id"]: node
        for host in hosts
        for node in ((host.info or {}).get("swarm") or {}).get("nodes") or []
    }
    findings: list[Finding] = []
    for label in pins:
        holders = [node for node in listed.values() if node["labels"].get(label) == "true"]
        for host in hosts:
            own = ((host.info or {}).get("swarm") or {}).get("node_id")
            given = host.labels.get(label)
            if given is None or not holders or not host.info:
                continue
            if (given.lower() == "true") == (own in [node["id"] for node in holders]):
                continue
            names = ", ".join(sorted(node["hostname"] for node in holders))
            text = f"{label} is a label of one node, {names}, whose disk has the pinned data"
            remedy = f"Take {label} out of node_labels: the label stays where it is."
            findings.append(error(f"{host.name}/node_labels", text, remedy, "pin-label"))
    return findings


def free_nodes(hosts: Sequence[InventoryHost], stacks: Collection[str]) -> list[Node]:
    """Return the planned nodes: the inventory's labels override the swarm's, and the tasks of
    `stacks` do not reduce the free capacity."""
    swarm_nodes: dict[str, Mapping[str, Any]] = {}
    reserved: Mapping[str, Any] = {}
    for host in hosts:
        for node in ((host.info or {}).get("swarm") or {}).get("nodes") or []:
            swarm_nodes.setdefault(node["id"], node)
        reserved = reserved or (host.info or {}).get("reserved") or {}
    nodes: list[Node] = []
    for host in hosts:
        if not host.info:
            continue
        node_id = host.info["swarm"].get("node_id") or ""
        known = swarm_nodes.get(node_id, {})
        others = [use for name, use in reserved.get(node_id, {}).items() if name not in stacks]
        # The maintenance label holds the availability that the node gets back. Using it lets a run
        # that needs the node wait for the maintenance lock instead of being rejected.
        was = (known.get("labels") or {}).get(MAINTENANCE) or known.get("availability")
        availability = host.availability or was or "active"
        nodes.append(
            Node(
                name=host.info["hostname"],
                role=host.group.removesuffix("s"),
                cpus=host.info["cpus"] - sum(use["cpus"] for use in others),
                memory=int(host.info["memory_bytes"] - sum(use["memory_bytes"] for use in others)),
                labels={**known.get("labels", {}), **host.labels},
                node_id=node_id,
                # Swarm compares node.ip with this; a host that has not joined uses its future one.
                ip=known.get("addr") or host.info["swarm"].get("node_addr") or host.address or "",
                arch=host.info["os"]["arch"],
                available=availability == "active",
            )
        )
    return nodes


def inventory_nodes(
    hosts: Sequence[InventoryHost], pins: Mapping[str, Sequence[str]]
) -> list[Node]:
    """Return the nodes as the inventory alone describes them, with empty host facts and unlimited
    capacity."""
    nodes = [
        Node(
            name=host.name,
            role=host.group.removesuffix("s"),
            cpus=math.inf,
            memory=sys.maxsize,
            labels=host.labels,
            ip=host.address or "",
            os="",
            arch="",
            available=host.availability in (None, "active"),
        )
        for host in hosts
    ]
    return place_pins(nodes, [replace(host, info=None) for host in hosts], pins)


def check_capacity(
    compose: Compose,
    hosts: Sequence[InventoryHost],
    stacks: Collection[str],
    pins: Mapping[str, Sequence[str]],
) -> list[Finding]:
    """Check the capacity for every service, and for its extra tasks during an update. `stacks` are
    the stacks that the services belong to."""
    away = label_holders(hosts)
    unheld = {label: names for label, names in pins.items() if label not in away}
    nodes = place_pins(free_nodes(hosts, stacks), hosts, unheld)
    has_workers = any(host.group == "workers" for host in hosts)
    silent = [host.name for host in hosts if not host.info]
    if not nodes:
        return []
    return check_room(compose, [*nodes, *unheard_nodes(hosts)], has_workers, away, silent)


def unheard_nodes(hosts: Sequence[InventoryHost]) -> list[Node]:
    """Return the swarm's nodes that did not respond to this run, as the managers list them.

    A reinstalled machine counts as the node with its host name.
    """
    infos = [host.info for host in hosts if host.info]
    heard = {info["swarm"].get("node_id") for info in infos} | {info["hostname"] for info in infos}
    listed = {node["id"]: node for info in infos for node in info["swarm"].get("nodes") or []}
    return [
        Node(
            name=node.get("hostname", ""),
            role=node.get("role", ""),
            cpus=node.get("cpus", 0),
            memory=node.get("memory_bytes", 0),
            labels=node["labels"],
            node_id=node["id"],
            ip=node.get("addr", ""),
            available=False,
            down=True,
        )
        for node in listed.values()
        if not {node["id"], node.get("hostname")} & heard
    ]


def label_holders(hosts: Sequence[InventoryHost]) -> dict[str, list[str]]:
    """Return {label: host names of the nodes that have it and did not respond to this run}."""
    away: dict[str, list[str]] = {}
    for node in unheard_nodes(hosts):
        for label in node.labels:
            names = away.setdefault(label, [])
            names += [node.name] if node.name not in names else []
    return away


def check_room(
    compose: Compose,
    nodes: Sequence[Node],
    has_workers: bool,
    away: Mapping[str, Sequence[str]] | None = None,
    silent: Sequence[str] = (),
) -> list[Finding]:
    """Check the capacity of nodes whose free resources are known. `away` is the result of
    `label_holders`, and `silent` are unresponsive hosts, which might have capacity too."""
    checked, findings = _demands_on(compose, nodes, has_workers, away)
    by_name = {demand.service: demand for demand in checked}
    shortages = fit(checked, nodes)
    # A stale node, whose machine has joined again, does not return.
    up = {node.name for node in nodes if not node.down}
    down = sorted({node.name for node in nodes} - up)
    whole = [replace(node, available=True) if node.name in down else node for node in nodes]
    whole = [node for node in whole if node.available]
    lasting = {shortage.service for shortage in fit(checked, whole)}
    for shortage in shortages:
        if down and shortage.reasons and shortage.service not in lasting:
            text = f"without {' and '.join(down)}, "
            text += f"only {shortage.placed} of {shortage.wanted} tasks fit"
            remedy = "The others stay pending during the outage; doctor.yml shows the cause."
            findings.append(warning(f"service {shortage.service}", text, remedy, "place-away"))
        else:
            findings.append(_shortage_finding(by_name[shortage.service], shortage, nodes, silent))
    if shortages:
        return findings
    for service in compose.services.values():
        demand = by_name[service.name]
        more = _more_in_an_update(service)
        if not more or not demand.replicas:
            continue
        grown = replace(demand, replicas=demand.replicas + more)
        others = [other for other in checked if other.service != service.name]
        if fit([*others, grown], whole):
            text = f"an update starts {more} more task{'s' if more > 1 else ''} before it stops "
            text += "an old one, and there is no capacity for that"
            remedy = "Its updates will wait for capacity: lower the reservations, add a node, or "
            remedy += "use the order stop-first."
            findings.append(warning(f"service {service.name}", text, remedy, "place-update"))
    return findings


def room_lines(
    compose: Compose, nodes: Sequence[Node], has_workers: bool, names: Iterable[str]
) -> list[str]:
    """Describe the extra capacity that these services' updates need, and where it is free."""
    checked, _findings = _demands_on(compose, nodes, has_workers)
    lines: list[str] = []
    for name in names:
        service = compose.services.get(name)
        more = _more_in_an_update(service) if service else 0
        if not service or not more:
            continue
        each = f"{service.cpus:g} CPU and {size_text(service.memory)}"
        free = room_for_one_more(checked, nodes, name)
        where = f"free on {', '.join(free)}" if free else "free nowhere"
        count = f"{more} more task{'s' if more > 1 else ''} for a while"
        size = f", {each} each" if service.cpus or service.memory else ""
        lines.append(f"{name}: {ROOM} {count}{size}: {where}")
    return lines


def _more_in_an_update(service: Service) -> int:
    """Return how many tasks an update of a service starts before it stops old ones."""
    if service.update.order != "start-first" or service.mode != "replicated":
        return 0
    return min(service.update.parallelism or service.replicas, service.replicas)


def _demands_on(
    compose: Compose,
    nodes: Sequence[Node],
    has_workers: bool,
    away: Mapping[str, Sequence[str]] | None = None,
) -> tuple[list[Demand], list[Finding]]:
    """Return the demands without labels that no node has yet, and findings for such labels."""
    wanted, findings = demands(compose.services.values(), has_workers)
    labels = {label for node in nodes if not (away and node.down) for label in node.labels}
    checked: list[Demand] = []
    for demand in wanted:
        unknown = {
            c.key.removeprefix(LABEL)
            for c in demand.constraints
            if c.key.startswith(LABEL) and not c.negated and c.key.removeprefix(LABEL) not in labels
        }
        for label in sorted(unknown):
            if away and label in away:
                # Another node with that label would start without this node's data.
                rule, names = "place-away", ", ".join(away[label])
                text = (
                    f"needs the node with the label {label}, {names}, which did not respond to "
                    "this run"
                )
                remedy = LEAVE
            else:
                rule = "place-label"
                text = f"needs a node with the label {label}, and no node has it yet"
                remedy = (
                    "Give it to one (node_labels), or name hosts of the inventory under `pins`: "
                    "until then its tasks stay pending."
                )
            findings.append(warning(f"service {demand.service}", text, remedy, rule, label))
        rest = tuple(c for c in demand.constraints if c.key.removeprefix(LABEL) not in unknown)
        checked.append(replace(demand, constraints=rest))
    return checked, findings


def _shortage_finding(
    demand: Demand, shortage: Shortage, nodes: Sequence[Node], silent: Sequence[str]
) -> Finding:
    where = f"service {demand.service}"
    unheard = (
        f"; {', '.join(silent)} did not respond, so its capacity is not counted" if silent else ""
    )
    bring = "Restore the unresponsive nodes (doctor.yml shows the cause)"
    rules = " and ".join(str(constraint) for constraint in demand.constraints)
    if not shortage.reasons:
        text = f"no node that takes tasks meets {rules}" if rules else "no node takes tasks"
        idle = eligible([replace(node, available=True) for node in nodes], demand.constraints)
        # Another node with that label would start without these nodes' data.
        if idle and all(node.down for node in idle):
            text = f"{text}; {', '.join(node.name for node in idle)} would and does not respond"
            return warning(where, text, LEAVE, "place-away")
        if idle:
            names = ", ".join(node.name for node in idle if not node.down)
            text += f"; {names} would and takes none, paused or drained"
            remedy = (
                "Do not move the labels: the data is on that node. Wait for its maintenance to "
                "end (locks.yml shows the owner), or give it node_availability: active in the "
                "inventory and run site.yml."
            )
            return error(where, text, remedy, "place-none")
        # If a node is only switched off, do not advise giving its role or label to another node:
        # that would move tasks or data needlessly.
        remedy = "Correct the constraint, or give a node that label or role."
        remedy = f"{bring}, or add a node." if silent else remedy
        return error(where, text + unheard, remedy, "place-none")
    each = f"{demand.cpus:g} CPU and {size_text(demand.memory)}"
    text = (
        f"{shortage.wanted} tasks reserve {each} each, and only {shortage.placed} "
        f"fit{f' where {rules}' if rules else ''} ({'; '.join(shortage.reasons)})"
    )
    remedy = "Lower its reservations or replicas, or add a node."
    remedy = f"{bring}. Else: {remedy.lower()}" if silent else remedy
    return error(where, text + unheard, remedy, "place-room")
