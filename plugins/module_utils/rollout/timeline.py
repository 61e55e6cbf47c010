# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the events of a rollout in the order of time."""

from __future__ import annotations

from collections.abc import Mapping

from ..engine.client import epoch
from ..model.api import Api
from .snapshot import (
    EARLY_TASK_SECONDS,
    Snapshot,
    changed_at,
    created_at,
    has_failed,
    state_of,
    update_status,
)
from .task_failure import error_of, exit_reason


def timeline(services: Mapping[str, Api], snapshot: Snapshot) -> list[str]:
    """Return a line for each event of `services` (by short name) since their last update began.

    Swarm keeps only the last few tasks of a slot, so earlier crashes are missing.
    """
    events: list[tuple[float, str]] = []
    scaled_at: list[float] = []  # scaling begins no update, so it counts from its first task
    for name, service in services.items():
        update = update_status(service)
        begun = epoch(update.get("StartedAt") or "")
        since = begun or epoch(service.get("UpdatedAt") or service.get("CreatedAt") or "")
        if begun:
            events.append((begun, f"{name}: the update begins"))
        if ended := epoch(update.get("CompletedAt") or ""):
            events.append((ended, f"{name}: {str(update.get('State')).replace('_', ' ')}"))
        for task in snapshot.tasks_of(service):
            if created_at(task) >= since - EARLY_TASK_SECONDS and changed_at(task):
                events.append((changed_at(task), _describe_task(name, task, service, snapshot)))
                if not begun:
                    scaled_at.append(created_at(task))
    first = min([at for at, _text in events] + scaled_at, default=0.0)
    return [f"{at - first:6.1f} s  {text}" for at, text in sorted(events)]


def _describe_task(name: str, task: Api, service: Api, snapshot: Snapshot) -> str:
    node, state = snapshot.shown_names.get(task.get("NodeID", "")), state_of(task)
    label = f"{name}.{task['Slot']}" if task.get("Slot") else name
    where = f" on {node}" if node else ""
    if state == "running" and task.get("DesiredState") != "running":
        return f"{label} is stopping{where}"
    if state == "running":
        startup = changed_at(task) - created_at(task)
        return f"{label} runs{where}, {startup:.1f} s after its creation"
    if has_failed(task, service):
        return f"{label} ended{where}: {exit_reason(task, service)}"
    if state in ("shutdown", "remove"):
        return f"{label} was stopped{where}"
    reason = f": {error_of(task)}" if error_of(task) else ""
    return f"{label} is {state}{where}{reason}"
