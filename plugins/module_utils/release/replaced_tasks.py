# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which running tasks a release, or a change to a node, replaces or removes."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from ..model.api import Api
from ..model.placement import Node, node_from_api, read_constraints, satisfies
from ..stackfile import compose
from .changes import ENDED, ServiceChange
from .comparison import Comparison

# Swarm changes these settings without new tasks (swarmkit, IsTaskDirty).
IN_PLACE = re.compile(r"deploy\.(labels|update_config|rollback_config|placement)\b")
# Go sorts up to this many items without changing the order of equal ones.
STABLE_SORT = 12


def by_release(
    name: str, task: str, compared: Comparison, tasks: Sequence[Api], nodes: Sequence[Api]
) -> bool:
    """Return whether a release ends the task with this ID of the service with this short name.

    `tasks` are those that Swarm wants to run.
    """
    change = compared.plan.get(name)
    if not change or change["action"] == "unchanged":
        return False
    own = next((one for one in tasks if one["ID"] == task), None)
    if not own:
        return False  # it has ended since the scan
    if _replaces_all(change) or name in compared.obstacles.get("services", ()):
        return True
    constraints = compose.parse(compared.compose).services[name].constraints
    node = next((node_from_api(one) for one in nodes if one["ID"] == own.get("NodeID")), None)
    if not (node and _allows(node, constraints)):
        return True
    siblings = [one for one in tasks if one["ServiceID"] == own["ServiceID"]]
    return change["replicas_to"] is not None and task in surplus(siblings, change["replicas_to"])


def restarted(compared: Comparison) -> list[str]:
    """Return the services with an ended task that the deployment itself would not replace."""
    return [
        name
        for name, change in compared.plan.items()
        if ENDED in change.get("reasons", ()) and not _changes_tasks(change)
    ]


def _replaces_all(change: ServiceChange) -> bool:
    return ENDED in change["reasons"] or _changes_tasks(change)


def _changes_tasks(change: ServiceChange) -> bool:
    reasons = change["reasons"]
    # A removed or recreated service has no reasons.
    if not reasons or "image" in reasons or change["unjudged"]:
        return True
    if "config" in reasons and not change["changes"]:
        return True
    return not all(map(IN_PLACE.match, [*change["changes"], *change.get("by_hand", ())]))


def surplus(tasks: Sequence[Api], replicas: int) -> set[str]:
    """Return the IDs of a service's tasks that Swarm may remove to reach so many replicas.

    It keeps the first task of each node, then the second, and so on. Among equals it prefers
    running tasks and low slots (swarmkit, replicated/services.go).
    """
    counts: Counter[str] = Counter()
    ranked = []
    for task in sorted(tasks, key=lambda one: (one["Status"]["State"] != "running", one["Slot"])):
        node = task.get("NodeID", "")
        counts[node] += 1
        ranked.append((counts[node] if node else len(tasks) + 1, task["ID"]))
    ranked.sort(key=lambda one: one[0])
    removed = ranked[replicas:]
    if removed and len(tasks) > STABLE_SORT:
        removed = [one for one in ranked if one[0] >= removed[0][0]]
    return {task for _rank, task in removed}


def by_node_change(before: Api, after: Api, role: str, constraints: Iterable[str]) -> bool:
    """Return whether a node's new Spec and role end a task with these constraints.

    `before` is the node as host_info lists it.
    """
    if after["Availability"] == "drain":
        return True

    def node(role: str, labels: Mapping[str, str]) -> Node:
        return Node(before["hostname"], role, labels=labels)

    old, new = node(before["role"], before["labels"]), node(role, after["Labels"])
    return any(
        satisfies(old, one) and not satisfies(new, one) for one in read_constraints(constraints)[0]
    )


def _allows(node: Node, constraints: Iterable[str]) -> bool:
    return all(satisfies(node, one) for one in read_constraints(constraints)[0])
