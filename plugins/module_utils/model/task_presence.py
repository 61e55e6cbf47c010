# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell which tasks still have a container."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from .api import Api

GONE = ("complete", "shutdown", "failed", "rejected", "remove", "orphaned")


def is_there(task: Api) -> bool:
    """Whether a task has, or may still get, a container."""
    return task["Status"]["State"] not in GONE


def still_there(tasks: Sequence[Api], nodes: Sequence[Api], services: Collection[str]) -> list[Api]:
    """Return the tasks of these services (IDs) that have a container on a ready node. Waiting for
    the tasks of a lost node would never end."""
    ready = {one["ID"] for one in nodes if one["Status"]["State"] == "ready"}
    return [
        task
        for task in tasks
        if task.get("ServiceID") in services and task.get("NodeID") in ready and is_there(task)
    ]
