# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads services, tasks and nodes from a manager, and interprets their fields."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property

from ..engine.client import Engine, epoch, short_name
from ..engine.progress import shown_name
from ..model.api import Api
from ..model.modes import mode_name
from ..model.node_names import node_name
from ..model.run_labels import labels_of

# Task states. "shutdown", "remove" and "orphaned" are the orchestrator's doing, so not failures.
FAILED = ("failed", "rejected")
ALIVE = ("assigned", "accepted", "preparing", "ready", "starting", "running")
# The states of an update that has not ended.
UNDER_WAY = ("updating", "rollback_started")
# Swarm creates an update's first tasks up to so many seconds before the update's StartedAt.
EARLY_TASK_SECONDS = 1.0


@dataclass(frozen=True)
class Snapshot:
    """The engine's entries at one moment; `now` is the manager's clock.

    `current` has the IDs of the tasks that match their service's present spec. Only the engine's
    filter `_up-to-date` shows that.
    """

    services: Sequence[Api]
    tasks: Sequence[Api]
    current: frozenset[str]
    nodes: Sequence[Api]
    now: float

    @classmethod
    def read(cls, engine: Engine, filters: Api | None = None) -> Snapshot:
        """Read the services and tasks that match `filters`, and all nodes. Raises EngineError."""
        filters = dict(filters or {})
        # A task that is created after this call counts as an old one in this snapshot. That can
        # delay a verdict, but never makes it wrong.
        current = engine.get("/tasks", filters={**filters, "_up-to-date": ["true"]})
        return cls(
            services=engine.get("/services", filters=filters),
            tasks=engine.get("/tasks", filters=filters),
            current=frozenset(task["ID"] for task in current),
            nodes=engine.get("/nodes"),
            # A RecordedEngine is read on the controller, whose clock may differ.
            now=getattr(engine, "recorded_at", None) or time.time(),
        )

    @cached_property
    def node_names(self) -> dict[str, str]:
        """Return the host names by node ID."""
        return {node["ID"]: node_name(node) for node in self.nodes}

    @cached_property
    def shown_names(self) -> dict[str, str]:
        """Return the nodes' names for messages, by node ID. Results have `node_names`."""
        return {node_id: shown_name(name) for node_id, name in self.node_names.items()}

    @cached_property
    def ready_nodes(self) -> dict[str, str]:
        """Return the host names of the nodes that the swarm reaches, by node ID."""
        ready = (node for node in self.nodes if (node.get("Status") or {}).get("State") == "ready")
        return {node["ID"]: node_name(node) for node in ready}

    def by_short_name(self, stack: str) -> dict[str, Api]:
        """Return the services by their names without the stack's prefix."""
        return {short_name(stack, service["Spec"]["Name"]): service for service in self.services}

    def task(self, task_id: str | None) -> Api | None:
        return next((task for task in self.tasks if task["ID"] == task_id), None)

    def tasks_of(self, service: Api) -> list[Api]:
        return [task for task in self.tasks if task["ServiceID"] == service["ID"]]

    def is_running(self, task: Api) -> bool:
        """Return whether a task runs, is meant to, and has passed any health check."""
        return task.get("DesiredState") == "running" and self.is_up(task)

    def is_up(self, task: Api) -> bool:
        """Return whether a task runs or is stopping. Those of a lost node only seem to."""
        return state_of(task) == "running" and task.get("NodeID") in self.ready_nodes


def state_of(task: Api) -> str:
    return str(task["Status"]["State"])


def slot_of(task: Api) -> int | str:
    """Return a task's slot number, or its node's ID in a global service."""
    return task.get("Slot") or task.get("NodeID") or ""


def created_at(task: Api) -> float:
    return epoch(task.get("CreatedAt", ""))


def changed_at(task: Api) -> float:
    """Return when a task reached its state, by its node's clock."""
    return epoch(task["Status"].get("Timestamp", ""))


def environment_of(task: Api) -> list[str]:
    """Return a task's variables as `NAME=value`."""
    return list(((task.get("Spec") or {}).get("ContainerSpec") or {}).get("Env") or ())


def newest_by_slot(tasks: Iterable[Api]) -> dict[int | str, Api]:
    return {slot_of(task): task for task in sorted(tasks, key=created_at)}


def has_failed(task: Api, service: Api) -> bool:
    """Return whether a task ended by itself. Only jobs and workers may, with exit code 0."""
    is_meant = is_job(service) or has_ended_run(task, service)
    return state_of(task) in FAILED or (state_of(task) == "complete" and not is_meant)


def has_ended_run(task: Api, service: Api) -> bool:
    """Return whether a task has exited with 0, and belongs to a worker that Swarm starts again."""
    if state_of(task) != "complete" or is_job(service) or restart_condition(service) != "any":
        return False
    spec = service["Spec"]
    # A check without a command has the timing for the image's own check.
    check = spec["TaskTemplate"].get("ContainerSpec", {}).get("Healthcheck")
    if is_reachable(service) or (check and check.get("Test") != ["NONE"]):
        return False
    # Swarm itself would undo each update for such an end. A server with private ports has this.
    rolls_back = (spec.get("UpdateConfig") or {}).get("FailureAction") == "rollback"
    return not (rolls_back and changed_at(task) - created_at(task) < monitor_seconds(service))


def is_reachable(service: Api) -> bool:
    """Return whether a service has a published port or a route."""
    ports = (service["Spec"].get("EndpointSpec") or service.get("Endpoint") or {}).get("Ports")
    return bool(ports) or any(name.startswith("traefik.http.") for name in labels_of(service))


def restart_condition(service: Api) -> str:
    policy = service["Spec"].get("TaskTemplate", {}).get("RestartPolicy") or {}
    return str(policy.get("Condition") or "any")


def mode_of(service: Api) -> tuple[str, Api]:
    """Return the name of a service's mode, and the mode's settings."""
    mode = service["Spec"].get("Mode") or {"Replicated": {"Replicas": 1}}
    return mode_name(service["Spec"]), next(iter(mode.values())) or {}


def is_job(service: Api) -> bool:
    return mode_of(service)[0] in ("ReplicatedJob", "GlobalJob")


def update_status(service: Api) -> Api:
    return service.get("UpdateStatus") or {}


def monitor_seconds(service: Api) -> float:
    """Return how long Swarm monitors the tasks of an update. Its default is 5 s."""
    return float(((service["Spec"].get("UpdateConfig") or {}).get("Monitor") or 5e9) / 1e9)


def health_check(service: Api) -> Api | None:
    """Return the health check in a service's spec. An image's own check is not visible there."""
    check = service["Spec"]["TaskTemplate"].get("ContainerSpec", {}).get("Healthcheck") or {}
    return check if check.get("Test") and check["Test"][0] != "NONE" else None
