# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether an update has narrowed a service's spread, and which spec widens it again.

In a start-first update, Swarm's scheduler still counts the task that is being replaced. With one
task on each of two nodes, both nodes look equal to it, so both new tasks may land on one of them.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..model.api import Api
from ..model.placement import eligible, node_from_api, read_constraints
from ..model.task_presence import GONE
from .snapshot import Snapshot

NODE_LABEL = "node.labels."
# The pause after the one task that an eviction moves, in nanoseconds. The spec is restored then.
HOLD = 3600 * 10**9


@dataclass(frozen=True)
class Spread:
    """The numbers of nodes and zones that have a task of a service."""

    nodes: int
    zones: int

    @classmethod
    def of(cls, nodes: Iterable[str], zone_of: Mapping[str, str]) -> Spread:
        used = set(nodes)
        return cls(len(used), len({zone_of.get(node, "") for node in used}))

    def capped(self, replicas: int) -> Spread:
        return Spread(min(self.nodes, replicas), min(self.zones, replicas))

    def is_below(self, other: Spread) -> bool:
        return self.nodes < other.nodes or self.zones < other.zones


@dataclass(frozen=True)
class Layout:
    """Where the tasks of one replicated service are, by node ID.

    `zone_of` has the nodes that may run the service. `tasks` counts the tasks that are assigned to
    them, and `running` those that run.
    """

    replicas: int
    zone_of: dict[str, str]
    tasks: Counter[str]
    running: Counter[str]

    @classmethod
    def of(cls, service: Api, snapshot: Snapshot) -> Layout:
        spec = service["Spec"]
        placement = spec["TaskTemplate"].get("Placement") or {}
        constraints, _unread = read_constraints(placement.get("Constraints") or ())
        label = _zone_label(placement)
        nodes = eligible(map(node_from_api, snapshot.nodes), constraints)
        zone_of = {node.node_id: node.labels.get(label, "") for node in nodes}
        placed = [task for task in wanted_tasks(service, snapshot) if task.get("NodeID") in zone_of]
        return cls(
            replicas=((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas", 0),
            zone_of=zone_of,
            tasks=Counter(task["NodeID"] for task in placed),
            running=Counter(t["NodeID"] for t in placed if t["Status"]["State"] == "running"),
        )

    @property
    def spread(self) -> Spread:
        return Spread.of(self.tasks, self.zone_of)

    def goal(self, before: Spread) -> Spread:
        """Return the earlier spread, as far as today's replicas and nodes allow it."""
        most = Spread.of(self.zone_of, self.zone_of).capped(self.replicas)
        return Spread(min(before.nodes, most.nodes), min(before.zones, most.zones))


@dataclass(frozen=True)
class Before:
    """A service's spread before a release. `zone_of` is by host name, as a verdict names nodes."""

    nodes: int
    zones: int
    zone_of: dict[str, str]

    def is_narrowed(self, judged: Api) -> bool:
        """Return whether a service's entry in the result of stack_verdict has a narrower spread."""
        goal = Spread(self.nodes, self.zones).capped(judged["desired"])
        return bool(judged["start_first"]) and Spread.of(judged["nodes"], self.zone_of).is_below(
            goal
        )


def before_release(service: Api, snapshot: Snapshot) -> Before | None:
    """Return the spread to keep, or None for a service that has none to lose."""
    layout = Layout.of(service, snapshot)
    spread = Spread.of(layout.running, layout.zone_of)
    if not layout.replicas or spread.nodes < 2:
        return None
    names = {node.node_id: node.name for node in map(node_from_api, snapshot.nodes)}
    zone_of = {names[node]: zone for node, zone in layout.zone_of.items()}
    return Before(spread.nodes, spread.zones, zone_of)


def wanted_tasks(service: Api, snapshot: Snapshot) -> list[Api]:
    """Return the service's tasks that run or are about to."""
    return [
        task
        for task in snapshot.tasks
        if task["ServiceID"] == service["ID"]
        and task.get("DesiredState") in ("ready", "running")
        and task["Status"]["State"] not in GONE
    ]


def _zone_label(placement: Api) -> str:
    """Return the node label that the service is spread over; `zone` if it prefers none."""
    for preference in placement.get("Preferences") or ():
        key = str((preference.get("Spread") or {}).get("SpreadDescriptor", ""))
        if key.startswith(NODE_LABEL):
            return key.removeprefix(NODE_LABEL)
    return "zone"


def uses_slots(spec: Api) -> bool:
    """Return whether tasks know their slot number, which a surge would change."""
    return ".Task.Slot" in json.dumps(spec["TaskTemplate"])


def surge(spec: Api, extra: int) -> dict[str, Any]:
    """Return the spec with more replicas.

    Swarm puts a further task on the emptiest node of the emptiest zone. When the count goes back,
    it removes tasks from the nodes that have the most (swarmkit, replicated/services.go).
    """
    replicas = spec["Mode"]["Replicated"]["Replicas"] + extra
    return {**spec, "Mode": {"Replicated": {"Replicas": replicas}}}


def eviction(spec: Api, layout: Layout, goal: Spread) -> dict[str, Any] | None:
    """Return a spec that moves one task to a node without any, or None if no move helps.

    A new constraint makes Swarm replace only the tasks on the nodes that it excludes (swarmkit,
    IsTaskDirty). It excludes the task's node, and the empty nodes that would not help.
    """
    by_zone = Counter(layout.zone_of[node] for node in layout.tasks.elements())
    empty = {node for node in layout.zone_of if node not in layout.tasks}
    if layout.spread.zones < goal.zones:
        targets = {node for node in empty if layout.zone_of[node] not in by_zone}
        sources = [node for node in layout.tasks if by_zone[layout.zone_of[node]] > 1]
    else:
        targets = empty if layout.spread.nodes < goal.nodes else set()
        sources = [node for node, count in layout.tasks.items() if count > 1]
    if not (targets and sources):
        return None
    source = max(sorted(sources), key=layout.tasks.__getitem__)
    template = spec["TaskTemplate"]
    placement = template.get("Placement") or {}
    excluded = [f"node.id != {node}" for node in (source, *sorted(empty - targets))]
    constraints = [*(placement.get("Constraints") or ()), *excluded]
    # The limit keeps the new task off the nodes that have one, so a move never narrows the spread.
    steered = {**placement, "Constraints": constraints, "MaxReplicas": 1}
    one_task = {"Parallelism": 1, "Delay": HOLD, "FailureAction": "pause"}
    return {
        **spec,
        "TaskTemplate": {**template, "Placement": steered},
        "UpdateConfig": {**spec["UpdateConfig"], **one_task},
    }
