# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell a script that has done its work from a worker that is down. Both have exited with 0.

A task that still ran when its release was recorded counts as a worker, and is started again. If
that task soon ends as well, the service is a slow script after all, and stays ended.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any

from ..engine.client import epoch, short_name
from ..model import workers
from ..model.api import Api
from ..model.run_labels import labels_of
from ..model.task_presence import GONE
from .snapshot import (
    FAILED,
    changed_at,
    created_at,
    has_ended_run,
    is_job,
    is_reachable,
    monitor_seconds,
    newest_by_slot,
    restart_condition,
    slot_of,
    state_of,
    update_status,
)

# A release watches a new task for longer than this, so a worker cannot end sooner unnoticed.
QUICK_SECONDS = 10.0
# A task that exits after more seconds than this was a worker. Servers use `on-failure` too.
SHORT_WORK_SECONDS = 600.0
# The limit for a service whose file says that it is never restarted.
WORK_SECONDS = 86400.0
# With this entry in its label, a service has `restart: "no"` (release/restarts.py). Release records
# store the label, and a rollback deploys it again, so its name must not change.
NEVER_LABEL, NEVER_ENTRY = "monsterstack.swarm.deferred", "deploy.restart_policy.condition"
CRONJOB = "swarm.cronjob.enable"  # swarm-cronjob starts such a service
STACK_LABEL = "com.docker.stack.namespace"


def recorded_at(good: Api | None) -> float:
    """Return when a stack's last good release was recorded; without one, no task outlived it."""
    return epoch(good["when"]) if good else math.inf


def is_finished_work(
    task: Api, service: Api, tasks: Sequence[Api], released_at: float = math.inf
) -> bool:
    """Return whether a task has ended as one-off work does. `tasks` are all of its service."""
    if state_of(task) != "complete" or _must_run(service):
        return False
    if _is_never_restarted(service):
        return _seconds(task) < WORK_SECONDS
    if _seconds(task) >= SHORT_WORK_SECONDS:
        return False
    # A record's time has whole seconds.
    if _seconds(task) < QUICK_SECONDS or changed_at(task) < released_at + 1:
        return True
    return workers.looks_like_script(_name(service)) or _ended_soon_before(task, tasks)


def ended_workers(service: Api, tasks: Sequence[Api], released_at: float) -> list[Api]:
    """Return the tasks that should still run, have exited with 0, and that Swarm leaves so."""
    if restart_condition(service) == "any" or is_job(service) or CRONJOB in labels_of(service):
        return []
    kept = [task for task in tasks if task.get("DesiredState") != "remove"]
    served = {slot_of(task) for task in kept if task.get("DesiredState") in ("ready", "running")}
    return [
        task
        for slot, task in newest_by_slot(kept).items()
        if state_of(task) == "complete" and slot not in served
        if not is_finished_work(task, service, kept, released_at)
    ]


def ended_runs(service: Api, tasks: Sequence[Api]) -> list[Api]:
    """Return each slot's last ended task, if it was a worker's run and the next one can follow."""
    coming = {
        slot_of(task)
        for task in tasks
        if task.get("DesiredState") in ("ready", "running") and not task["Status"].get("Err")
    }
    last = newest_by_slot(task for task in tasks if state_of(task) in GONE)
    return [task for slot, task in last.items() if slot in coming and has_ended_run(task, service)]


def has_crashed_in_update(service: Api, tasks: Sequence[Api]) -> bool:
    """Return whether a worker's new task has failed while Swarm monitored its update."""
    began = epoch(update_status(service).get("StartedAt") or "")
    return workers.FAILS_ON_CRASH in labels_of(service) and any(
        state_of(task) in FAILED and changed_at(task) - created_at(task) < monitor_seconds(service)
        for task in tasks
        if created_at(task) >= began
    )


def forced(spec: Api) -> dict[str, Any]:
    """Return a service's spec with which Swarm replaces all tasks, also those that have ended."""
    template = spec["TaskTemplate"]
    count = int(template.get("ForceUpdate") or 0) + 1
    return {**spec, "TaskTemplate": {**template, "ForceUpdate": count}}


def _ended_soon_before(task: Api, tasks: Sequence[Api]) -> bool:
    """Return whether the previous task of the same slot has ended by itself, and soon."""
    earlier = (other for other in tasks if created_at(other) < created_at(task))
    previous = newest_by_slot(earlier).get(slot_of(task))
    if not previous or state_of(previous) != "complete":
        return False
    return _seconds(previous) < SHORT_WORK_SECONDS


def _must_run(service: Api) -> bool:
    spec = service["Spec"]
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    check = container.get("Healthcheck") or {}
    command = " ".join([*(container.get("Command") or ()), *(container.get("Args") or ())])
    return bool(
        restart_condition(service) == "any"
        or check.get("Test", ["NONE"])[:1] != ["NONE"]
        or is_reachable(service)
        or (
            workers.looks_like_worker(_name(service), command) and CRONJOB not in labels_of(service)
        )
    )


def _is_never_restarted(service: Api) -> bool:
    labels = labels_of(service)
    says_no = NEVER_ENTRY in labels.get(NEVER_LABEL, "").split()
    return restart_condition(service) == "none" or (says_no and workers.UNDECLARED not in labels)


def _name(service: Api) -> str:
    return short_name(labels_of(service).get(STACK_LABEL, ""), service["Spec"]["Name"])


def _seconds(task: Api) -> float:
    return changed_at(task) - created_at(task)
