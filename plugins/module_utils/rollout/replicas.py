# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Counts the tasks that a service has and needs, by its mode and its restart policy."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ..model.api import Api
from ..model.placement import (
    ConstraintError,
    Demand,
    Node,
    eligible,
    fit,
    node_from_api,
    parse_constraint,
    read_constraints,
)
from .exits import is_finished_work
from .snapshot import (
    FAILED,
    Snapshot,
    is_job,
    mode_of,
    newest_by_slot,
    restart_condition,
    slot_of,
    state_of,
)


@dataclass(frozen=True)
class Replicas:
    """Counts slots, or nodes for a global service. A job's completed tasks count as running."""

    desired: int
    running: int
    has_surplus: bool = False
    no_node_reason: str = ""  # why no node can run a global service

    @property
    def has_missing(self) -> bool:
        return self.running < self.desired

    @property
    def as_desired(self) -> bool:
        return not (self.has_missing or self.has_surplus or self.no_node_reason)


def count(service: Api, good: Sequence[Api], snapshot: Snapshot) -> Replicas:
    """Compare the `good` tasks, which run or have completed their work, with the service's spec."""
    mode, settings = mode_of(service)
    if mode.startswith("Global"):
        return _count_nodes(service, {task.get("NodeID", "") for task in good}, snapshot)
    if mode == "ReplicatedJob":
        total = settings.get("TotalCompletions")
        desired = int(settings.get("MaxConcurrent") or 1) if total is None else int(total)
    else:
        desired = 1 if settings.get("Replicas") is None else int(settings["Replicas"])
    # Two tasks of one slot count once. If an old task exits while its successor starts, Swarm
    # starts another task, and may keep both until the next update.
    slots = len({task.get("Slot") or 0 for task in good})
    return Replicas(desired, slots, has_surplus=mode == "Replicated" and slots > desired)


def _count_nodes(service: Api, occupied: set[str], snapshot: Snapshot) -> Replicas:
    # A paused node keeps its task, but that task does not make up for a missing one elsewhere.
    if desired := eligible_nodes(service, snapshot) | occupied:
        return Replicas(len(desired), len(occupied))
    rules = " and ".join(_constraints(service))
    reason = f"no node that takes tasks meets {rules}" if rules else "no node takes tasks"
    return Replicas(0, 0, no_node_reason=reason)


def eligible_nodes(service: Api, snapshot: Snapshot) -> set[str]:
    """Return the IDs of the nodes that take tasks and meet the service's constraints."""
    try:
        constraints = [parse_constraint(text) for text in _constraints(service)]
        return {node.node_id for node in eligible(map(node_from_api, snapshot.nodes), constraints)}
    except ConstraintError:
        return set()


def down_nodes(entries: Sequence[Api]) -> list[Node]:
    """Return the nodes that are down, as they are once they take tasks again.

    A stale node, whose machine has joined again, does not return.
    """
    nodes = [node_from_api(entry) for entry in entries]
    up = {node.name for node in nodes if not node.down}
    return [replace(node, available=True) for node in nodes if node.name not in up]


def demand_of(name: str, template: Api) -> Demand:
    """Return the demand of one task, from its Spec or a service's TaskTemplate."""
    reserved = (template.get("Resources") or {}).get("Reservations") or {}
    placement = template.get("Placement") or {}
    return Demand(
        service=name,
        cpus=reserved.get("NanoCPUs", 0) / 1e9,
        memory=reserved.get("MemoryBytes", 0),
        constraints=tuple(read_constraints(placement.get("Constraints") or ())[0]),
        max_per_node=placement.get("MaxReplicas") or 0,
    )


def awaited_nodes(service: Api, missing: int, snapshot: Snapshot) -> list[str]:
    """Return the names of the eligible nodes that are down, if the `missing` tasks fit on them."""
    demand = replace(demand_of("", service["Spec"]["TaskTemplate"]), replicas=missing)
    nodes = eligible(down_nodes(snapshot.nodes), demand.constraints)
    return [] if fit([demand], nodes) else sorted({node.name for node in nodes})


def _constraints(service: Api) -> list[str]:
    return list((service["Spec"]["TaskTemplate"].get("Placement") or {}).get("Constraints") or ())


def completed_job_tasks(service: Api, tasks: Sequence[Api]) -> list[Api]:
    """Return the tasks that have completed in a job's present run."""
    run = ((service.get("JobStatus") or {}).get("JobIteration") or {}).get("Index", 0)
    return [
        task
        for task in tasks
        if state_of(task) == "complete" and (task.get("JobIteration") or {}).get("Index", 0) == run
    ]


def completed_one_off_tasks(service: Api, tasks: Sequence[Api]) -> list[Api]:
    """Return the newest task of each slot, if all of them have completed one-off work.

    One-off work is a script, such as one that creates buckets, deployed as an ordinary service.
    """
    newest = list(newest_by_slot(tasks).values())
    return newest if all(is_finished_work(task, service, tasks) for task in newest) else []


def no_restart_reason(service: Api, current: Sequence[Api]) -> str | None:
    """Return why Swarm will not replace one of the `current` tasks, or None if it will."""
    condition = restart_condition(service)
    if condition == "any":
        return None
    max_attempts = service["Spec"]["TaskTemplate"]["RestartPolicy"].get("MaxAttempts")
    for slot, task in newest_by_slot(current).items():
        state = state_of(task)
        is_down = state == "complete" and not is_finished_work(task, service, current)
        if is_down and not is_job(service):
            return (
                f"a task exited with 0, and the restart condition {condition!r} never starts it "
                "again; a server needs 'any', and a one-off job belongs under "
                "stack_definition.before"
            )
        if state in FAILED and condition == "none":
            return "a task failed, and the restart condition 'none' never starts it again"
        attempts = sum(slot_of(other) == slot for other in current)
        if state in FAILED and is_job(service) and max_attempts and attempts > max_attempts:
            return f"it failed {attempts} times, which is all that its restart policy allows"
    return None
