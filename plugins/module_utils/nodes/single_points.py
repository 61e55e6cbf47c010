# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the services that have no task while one node is away, or while they restart."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from enum import Enum

from ..credential.plan import REGISTRY
from ..engine.host import STACK_LABEL
from ..model import bundled
from ..model.api import Api
from ..stackfile import mounts, route_labels
from . import drain


class Interruption(str, Enum):
    """What a command does."""

    ENGINE = "engine"  # it stops a node's engine with all tasks
    DRAIN = "drain"  # it first moves the tasks that can run elsewhere
    RESTART = "restart"  # it replaces tasks in the order of their updates


@dataclass(frozen=True)
class SinglePoint:
    """A running service that one of the interruptions stops.

    `node` has all its tasks, or is empty. `is_bound` says that no other node may run them, and
    `pauses` that a restart stops all tasks of a service that serves clients or holds data.
    """

    service: str
    stack: str
    node: str
    is_bound: bool
    pauses: bool


def find(services: Iterable[Api], tasks: Iterable[Api], nodes: Sequence[Api]) -> list[SinglePoint]:
    """Return the services of sites, which excludes jobs, the registry and the monitoring."""
    running: dict[str, list[str]] = {}
    for task in tasks:
        if task.get("DesiredState") == "running" and task.get("NodeID"):
            running.setdefault(task["ServiceID"], []).append(task["NodeID"])
    found = []
    for service in services:
        spec, places = service["Spec"], running.get(service["ID"], [])
        labels = spec.get("Labels") or {}
        stack = labels.get(STACK_LABEL, "")
        is_tool = bundled.describe(stack).purpose is bundled.Purpose.OBSERVATION
        is_tool = is_tool or REGISTRY in (stack, spec["Name"])
        if not places or is_tool or drain.mode_of(service).endswith("Job"):
            continue
        at_once = (spec.get("UpdateConfig") or {}).get("Parallelism", 1) or len(places)
        pauses = not drain.starts_first(service) and len(places) <= at_once
        is_needed = bool(
            route_labels.rules_of(labels)
            or (spec.get("EndpointSpec") or {}).get("Ports")
            or any(mount.is_data and not mount.read_only for mount in mounts.of_spec(spec))
        )
        node = places[0] if len(set(places)) == 1 else ""
        if node or (pauses and is_needed):
            is_bound = bool(node) and len(drain.places(service, nodes)) <= 1
            found.append(SinglePoint(spec["Name"], stack, node, is_bound, pauses and is_needed))
    return sorted(found, key=lambda point: point.service)


def stopped_by(
    points: Iterable[SinglePoint], interruption: Interruption, targets: Collection[str]
) -> list[str]:
    """Return the services that stop. `targets` are node IDs, or for a restart service names."""
    if interruption is Interruption.RESTART:
        return [one.service for one in points if one.pauses and one.service in targets]
    on_nodes = (one for one in points if one.node in targets)
    return [one.service for one in on_nodes if one.is_bound or interruption is Interruption.ENGINE]
