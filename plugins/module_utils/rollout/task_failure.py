# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the task that explains a service's failure, and words why that task ended."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..engine.client import epoch
from ..model.api import Api
from ..model.redaction import redacted
from ..model.task_presence import GONE
from ..model.units import size_text
from .snapshot import (
    changed_at,
    created_at,
    environment_of,
    has_failed,
    health_check,
    state_of,
    update_status,
)

# Swarm reports only this of a failed pull, whatever the cause (moby#33521).
NO_IMAGE = "No such image"
TASK_IN_MESSAGE = re.compile(r"\btask ([a-z0-9]{20,})\b")


@dataclass(frozen=True)
class Failure:
    """A failed task. `container_id` is empty if the task never had a container, and so no log."""

    task_id: str
    node_id: str
    container_id: str
    text: str

    @property
    def lacks_image(self) -> bool:
        return not self.container_id and NO_IMAGE in self.text


def last_failure(
    service: Api, tasks: Sequence[Api], rollback_reason: str | None, node_names: Mapping[str, str]
) -> Failure | None:
    """Return the task that Swarm blames for the update, or the newest failure since it began."""
    update = update_status(service)
    blamed = TASK_IN_MESSAGE.search(f"{rollback_reason or ''}\n{update.get('Message') or ''}")
    since = epoch(update.get("StartedAt") or "")
    # Swarm also stops an update for a worker's end with 0, unless the update is set to continue.
    ends = ("complete",) if (update.get("State") or "").startswith(("rollback", "paused")) else ()
    failed = [
        task
        for task in tasks
        if has_failed(task, service)
        or state_of(task) in ends
        or (error_of(task) and state_of(task) not in GONE)
        if created_at(task) >= since
    ]
    candidates = [task for task in tasks if blamed and task["ID"] == blamed[1]] or failed
    if not candidates:
        return None
    task = max(candidates, key=changed_at)
    node_id = task.get("NodeID", "")
    where = f" (on {node_names[node_id]})" if node_id in node_names else ""
    container_id = (task["Status"].get("ContainerStatus") or {}).get("ContainerID") or ""
    return Failure(task["ID"], node_id, container_id, exit_reason(task, service) + where)


def error_of(task: Api) -> str:
    """Return Swarm's error for a task, without the values of the variables that it quotes."""
    text = str(task["Status"].get("Err") or "")
    # A value without its name stays, because it may also be the name of an image or a path.
    quoted = [pair for pair in environment_of(task) if f"{pair.partition('=')[0]}=" in text]
    return redacted(text, quoted)


def exit_reason(task: Api, service: Api) -> str:
    """Return why a task ended.

    The text names a killed task's memory limit, since only its node knows who killed it.
    """
    text = error_of(task) or _describe_exit_code(task, service)
    if text.endswith("(137)"):
        text += ", killed"
        resources = (task.get("Spec") or {}).get("Resources") or {}
        if limit := (resources.get("Limits") or {}).get("MemoryBytes"):
            text += f"; its memory limit is {size_text(limit)}"
    return text


def _describe_exit_code(task: Api, service: Api) -> str:
    status = task["Status"]
    code = (status.get("ContainerStatus") or {}).get("ExitCode")
    if status["State"] == "complete" or code == 0:
        lifetime = changed_at(task) - created_at(task)
        if lifetime < _seconds_until_unhealthy(service):
            return "the process ended by itself with exit code 0"
        # Swarm reports both causes in the same way.
        return (
            f"exit code 0 after {lifetime:.0f} s: its health check failed and Swarm stopped it, "
            "or the process ended by itself"
        )
    if code is not None:
        return f"the task is {status['State']}, exit code {code}"
    return f"the task is {status['State']}: {status.get('Message') or 'no reason given'}"


def _seconds_until_unhealthy(service: Api) -> float:
    """Return the least time in which a task turns unhealthy. Docker's default is 3 x 30 s."""
    if check := health_check(service):
        return float((check.get("Interval") or 30e9) / 1e9 * (check.get("Retries") or 3))
    return math.inf
