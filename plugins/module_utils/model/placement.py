# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Predict where Swarm can place tasks, from placement constraints and free capacity."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .addresses import network_of
from .units import size_text

# swarmkit's manager/constraint accepts these and no other keys, values without quotes.
PATTERN = re.compile(r"\s*([a-zA-Z_][\w.-]+)\s*(==|!=)\s*([\w:\s.*()?+\[\]\\^$|/-]+?)\s*")
PLAIN_KEYS = (
    "node.id",
    "node.hostname",
    "node.ip",
    "node.role",
    "node.platform.os",
    "node.platform.arch",
)
LABEL_PREFIXES = ("node.labels.", "engine.labels.")


class ConstraintError(ValueError):
    """A constraint that Swarm would reject or that can never be true."""


@dataclass(frozen=True)
class Constraint:
    """`key == value` or, negated, `key != value`; values compare without case, as in swarmkit."""

    key: str
    negated: bool
    value: str

    def __str__(self) -> str:
        return f"{self.key} {'!=' if self.negated else '=='} {self.value}"


@dataclass(frozen=True)
class Node:
    """A node as the scheduler sees it. `cpus` (cores) and `memory` (bytes) are free capacity."""

    name: str
    role: str = "worker"
    cpus: float = 0.0
    memory: int = 0
    labels: Mapping[str, str] = field(default_factory=dict)
    engine_labels: Mapping[str, str] = field(default_factory=dict)
    node_id: str = ""
    ip: str = ""
    os: str = "linux"
    arch: str = "x86_64"
    available: bool = True
    down: bool = False  # the managers list the node as down or unknown
    memory_total: int = 0  # includes reserved memory; 0 if unknown
    engine: str = ""  # the engine's version
    cpus_total: float = 0.0  # includes reserved cores; 0 if unknown
    offers: frozenset[tuple[str, str]] | None = None  # (kind, name) of plugins, generic resources


@dataclass(frozen=True)
class Demand:
    """A service's scheduling requirements; CPU in cores and memory in bytes per task.

    `replicas` is None for a global service: one task on every node that its constraints allow.
    """

    service: str
    replicas: int | None = 1
    cpus: float = 0.0
    memory: int = 0
    constraints: tuple[Constraint, ...] = ()
    max_per_node: int = 0


@dataclass(frozen=True)
class Shortage:
    """A service that does not fit: how many tasks were placed, and why the others were not."""

    service: str
    wanted: int
    placed: int
    reasons: tuple[str, ...]


def parse_constraint(text: str) -> Constraint:
    """Parse a placement constraint. Raises ConstraintError with a message for the user."""
    match = PATTERN.fullmatch(text)
    if not match:
        raise ConstraintError(
            f"{text!r} is not a constraint: write 'key == value' or 'key != value'."
        )
    key, operator, value = match.groups()
    lowered = key.lower()
    prefix = next((p for p in LABEL_PREFIXES if lowered.startswith(p) and len(key) > len(p)), None)
    if prefix:
        key = prefix + key[len(prefix) :]
    elif lowered in PLAIN_KEYS:
        key = lowered
    else:
        raise ConstraintError(
            f"{text!r} names {key!r}, which Swarm does not know, so it fits no node. Use one of "
            f"{', '.join(PLAIN_KEYS)}, node.labels.NAME or engine.labels.NAME."
        )
    if key == "node.ip" and network_of(value) is None:
        raise ConstraintError(
            f"{text!r} names {value!r}, which is neither an address nor a network, so it fits no "
            "node. Write one such as 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32."
        )
    return Constraint(key, operator == "!=", value)


def read_constraints(texts: Iterable[str]) -> tuple[list[Constraint], list[str]]:
    """Return (the valid constraints, the error messages for the invalid ones)."""
    read: list[Constraint] = []
    problems: list[str] = []
    for text in texts:
        try:
            read.append(parse_constraint(text))
        except ConstraintError as problem:
            problems.append(str(problem))
    return read, problems


def _same_ip(given: str, wanted: str) -> bool | None:
    """Return whether an address equals or lies in `wanted`, or None if `wanted` is invalid."""
    network, own = network_of(wanted), network_of(given)
    if network is None:
        return None
    return own is not None and own.network_address in network


def satisfies(node: Node, constraint: Constraint) -> bool:
    """Whether a node meets one constraint; a missing label counts as an empty one."""
    key = constraint.key
    if key == "node.ip":
        # An invalid address matches no node, even if the constraint is negated.
        same = _same_ip(node.ip, constraint.value)
        return same is not None and same != constraint.negated
    plain = {
        "node.id": node.node_id,
        "node.hostname": node.name,
        "node.role": node.role,
        "node.platform.os": node.os,
        "node.platform.arch": node.arch,
    }
    if key in plain:
        value = plain[key]
    elif key.startswith("node.labels."):
        value = node.labels.get(key.removeprefix("node.labels."), "")
    else:
        value = node.engine_labels.get(key.removeprefix("engine.labels."), "")
    return (value.lower() == constraint.value.lower()) != constraint.negated


def eligible(nodes: Iterable[Node], constraints: Iterable[Constraint]) -> list[Node]:
    """The nodes that may take tasks and meet all the constraints."""
    wanted = tuple(constraints)
    return [n for n in nodes if n.available and all(satisfies(n, c) for c in wanted)]


def node_from_api(node: Mapping[str, Any]) -> Node:
    """A Node from an entry of the engine's /nodes, with all its resources free."""
    spec, description = node.get("Spec") or {}, node.get("Description") or {}
    platform, resources = description.get("Platform") or {}, description.get("Resources") or {}
    status = node.get("Status") or {}
    return Node(
        name=description.get("Hostname", ""),
        role=spec.get("Role", "worker"),
        cpus=resources.get("NanoCPUs", 0) / 1e9,
        memory=resources.get("MemoryBytes", 0),
        labels=spec.get("Labels") or {},
        engine_labels=(description.get("Engine") or {}).get("Labels") or {},
        node_id=node["ID"],
        ip=status.get("Addr", ""),
        os=platform.get("OS", ""),
        arch=platform.get("Architecture", ""),
        available=status.get("State") == "ready" and spec.get("Availability") == "active",
        down=status.get("State") != "ready",
        memory_total=resources.get("MemoryBytes", 0),
        engine=(description.get("Engine") or {}).get("EngineVersion", ""),
        cpus_total=resources.get("NanoCPUs", 0) / 1e9,
        offers=_offers(description),
    )


def _offers(description: Mapping[str, Any]) -> frozenset[tuple[str, str]] | None:
    """Return a node's plugins and generic resources, or None if it has listed no plugins."""
    plugins = (description.get("Engine") or {}).get("Plugins") or ()
    generic = (description.get("Resources") or {}).get("GenericResources") or ()
    found = {(f"{one['Type'].lower()} driver", one["Name"]) for one in plugins}
    found |= {
        ("generic resource", spec["Kind"]) for one in generic for spec in one.values() if spec
    }
    return frozenset(found) if plugins else None


def fit(demands: Sequence[Demand], nodes: Sequence[Node]) -> list[Shortage]:
    """Return the services whose reservations exceed the free capacity.

    As in Swarm, each task goes to the node with the fewest tasks of its service. The most
    constrained services go first. Swarm uses no fixed order, so a shortage here is also one in
    Swarm, but a nearly full cluster may pass here and still run short.
    """
    return _place(demands, nodes)[0]


def room_for_one_more(demands: Sequence[Demand], nodes: Sequence[Node], service: str) -> list[str]:
    """Names of the nodes that could take one more task of a service beside all the demands."""
    _shortages, left, counts = _place(demands, nodes)
    demand = next(one for one in demands if one.service == service)
    limit = demand.max_per_node
    return [
        node.name
        for node in eligible(nodes, demand.constraints)
        if _fits_in(demand, left[node.name]) and (not limit or counts[service][node.name] < limit)
    ]


Left = dict[str, tuple[float, int]]


def _fits_in(demand: Demand, left: tuple[float, int]) -> bool:
    return left[0] >= demand.cpus - 1e-9 and left[1] >= demand.memory


def _place(
    demands: Sequence[Demand], nodes: Sequence[Node]
) -> tuple[list[Shortage], Left, dict[str, dict[str, int]]]:
    """Return (shortages, free CPU and memory by node, task counts by service and node)."""
    left: Left = {node.name: (node.cpus, node.memory) for node in nodes}
    shortages: list[Shortage] = []
    counts: dict[str, dict[str, int]] = {}

    def choice(demand: Demand) -> tuple[int, int, float]:
        return (len(eligible(nodes, demand.constraints)), -demand.memory, -demand.cpus)

    for demand in sorted(demands, key=choice):
        places = eligible(nodes, demand.constraints)
        count = counts[demand.service] = dict.fromkeys((node.name for node in places), 0)
        # A global service without an eligible node counts as a shortage too.
        wanted = max(1, len(places)) if demand.replicas is None else demand.replicas
        limit = 1 if demand.replicas is None else demand.max_per_node
        placed = 0
        while placed < wanted:
            open_to = [
                name
                for name in count
                if (not limit or count[name] < limit) and _fits_in(demand, left[name])
            ]
            if not open_to:
                break
            best = min(open_to, key=lambda name: (count[name], -left[name][1], -left[name][0]))
            count[best] += 1
            left[best] = (left[best][0] - demand.cpus, left[best][1] - demand.memory)
            placed += 1
        if placed < wanted:
            reasons = [_reason(name, count[name], limit, *left[name]) for name in count]
            shortages.append(Shortage(demand.service, wanted, placed, tuple(reasons)))
    return shortages, left, counts


def _reason(name: str, count: int, limit: int, cpus: float, memory: int) -> str:
    if limit and count >= limit:
        return f"{name} has {count}, the most it may have"
    free = f"{max(cpus, 0):.2f} CPU and {size_text(memory)} free"
    return f"{name} takes {count} and then has {free}" if count else f"{name} has {free}"
