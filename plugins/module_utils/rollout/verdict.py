# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follows a release through snapshots of the swarm, and gives each service a verdict.

Swarm has no such verdict: `docker service update` reports an automatic rollback as success, and a
task that fits on no node stays pending for ever. convergence.py has the rules for one snapshot.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..engine.client import epoch
from ..model.api import Api
from .convergence import Evidence, Result, Verdict, evaluate
from .ports import published
from .replicas import awaited_nodes, eligible_nodes
from .snapshot import (
    ALIVE,
    EARLY_TASK_SECONDS,
    UNDER_WAY,
    Snapshot,
    changed_at,
    created_at,
    has_failed,
    health_check,
    monitor_seconds,
    slot_of,
    state_of,
    update_status,
)
from .task_logs import Log
from .timeline import timeline
from .verdict_report import ServiceReport, StackReport, describe

__all__ = ["Result", "Snapshot", "Verdict", "Watch", "describe"]

# Tasks without a health check must have run for at least so many seconds.
UNCHECKED_SETTLE = 10.0
# Without a watch, new tasks run for so many seconds: Docker gives the nodes that long to learn that
# an old task is stopping. The checks that follow must reach only new tasks.
HANDOVER_SECONDS = 2.0
# An unchanged service waits so many seconds for a node. A node that returns gets tasks at once.
PLACE_SECONDS = 30.0
# A service is unhealthy after so many failures of one slot in so many seconds, even if it runs now.
CRASH_LOOP_FAILURES, CRASH_LOOP_SECONDS = 2, 600.0
SHORTEST_PAUSE, LONGEST_PAUSE = 0.1, 1.0  # seconds between two snapshots


@dataclass
class _History:
    """What earlier snapshots showed of one service."""

    failures: dict[int | str, set[str]] = field(default_factory=dict)  # task IDs by slot
    last_failure_at: float = 0.0
    rollback_reason: str | None = None
    placeless_since: float | None = None
    final_verdict: Verdict | None = None
    verdict_at: float = 0.0


@dataclass
class Watch:
    """Evaluates successive snapshots, and remembers what later ones no longer show.

    `before` has each service's version index before the deployment, by short name. `started` is
    the manager's time at the first snapshot. New tasks that Swarm does not monitor must run for
    `settle` seconds. A service fails after `max_failures` in one slot, but not within `patience`
    seconds of the start, because a task may fail until another service is up. Without
    `watches`, a service has converged once all its tasks are new and healthy, unless one failed.
    """

    stack: str
    before: Mapping[str, int] = field(default_factory=dict)
    wanted: Sequence[str] | None = None
    started: float = 0.0
    settle: float = 3.0
    max_failures: int = 5
    patience: float = 0.0
    watches: bool = True
    _histories: dict[str, _History] = field(default_factory=dict)
    _seen_updating: set[str] = field(default_factory=set)

    def evaluate(self, snapshot: Snapshot) -> dict[str, Result]:
        """Return the present verdicts by short service name."""
        services = snapshot.by_short_name(self.stack)
        results: dict[str, Result] = {}
        for name in self.wanted if self.wanted is not None else sorted(services):
            history = self._histories.setdefault(name, _History())
            if name in services:
                result = self._evaluate_service(name, services[name], snapshot)
            else:
                result = Result(Verdict.FAILED, True, 0, 0, "there is no such service in the stack")
            if not result.final or result.verdict != history.final_verdict:
                history.verdict_at = snapshot.now
            history.final_verdict = result.verdict if result.final else None
            results[name] = result
        return results

    def seconds(self, name: str) -> float:
        """Return the time until a service's final verdict, or else until the last snapshot."""
        return round(max(0.0, self._histories[name].verdict_at - self.started), 1)

    def timeline(self, snapshot: Snapshot) -> list[str]:
        """Return the events of the services that the deployment touched."""
        return timeline(self._touched(snapshot), snapshot)

    def crashed_tasks(self, results: Mapping[str, Result], snapshot: Snapshot) -> dict[str, Api]:
        """Return, by service, the failed task of this release whose log can be read."""
        services, crashed = snapshot.by_short_name(self.stack), {}
        for name, result in results.items():
            task = snapshot.task(result.failed_task) if result.ended else None
            if task and self._failed_in_release(task, name, services[name]):
                crashed[name] = task
        return crashed

    def report(
        self,
        results: Mapping[str, Result],
        snapshot: Snapshot,
        logs: Mapping[str, Log],
        seconds: float = 0.0,
        unhealthy_before: Collection[str] = (),
    ) -> StackReport:
        """Return the report on the last snapshot and its `results`."""
        services, reports = snapshot.by_short_name(self.stack), {}
        for name, result in results.items():
            service = services.get(name)
            update = (service["Spec"].get("UpdateConfig") or {}) if service else {}
            reports[name] = ServiceReport(
                result=result,
                seconds=self.seconds(name),
                log=logs.get(name, Log()),
                eligible_nodes=len(eligible_nodes(service, snapshot)) if service else 0,
                start_first=update.get("Order") == "start-first",
            )
        ports = published(snapshot.services, snapshot.tasks, snapshot.nodes)
        others = excused(results, unhealthy_before)
        return StackReport(reports, ports, self.timeline(snapshot), seconds, others)

    def _evaluate_service(self, name: str, service: Api, snapshot: Snapshot) -> Result:
        history = self._histories[name]
        current = [task for task in snapshot.tasks_of(service) if task["ID"] in snapshot.current]
        self._remember(name, service, current, snapshot.now)
        settle = self.settle
        if history.failures:  # Swarm may have completed the update before it saw the failures
            settle = max(settle, monitor_seconds(service))
        if not health_check(service):
            settle = max(settle, monitor_seconds(service), UNCHECKED_SETTLE)
        is_release = name in self.before or update_status(service)
        evidence = Evidence(
            unchanged=not self._is_touched(name, service),
            rollback_reason=history.rollback_reason,
            settle=settle,
            keeps_failing=self._keeps_failing(history, current, snapshot.now),
            had_failures=bool(history.failures),
            lacks_health_check=not health_check(service),
            since=0.0 if is_release else epoch(service.get("UpdatedAt") or ""),
            excuses_outage=True,
        )
        result = evaluate(service, snapshot, evidence)
        if not (self.watches or result.final or evidence.unchanged or evidence.had_failures):
            hasty = replace(evidence, settle=HANDOVER_SECONDS, awaits_monitor=False)
            result = evaluate(service, snapshot, hasty)
            if result.converged:
                return replace(result, message=f"{result.message}; not watched", unwatched=True)
        if result.placeless and evidence.unchanged and self._touched(snapshot):
            awaited = awaited_nodes(service, result.desired - result.running, snapshot)
            result = replace(result, stranded=bool(awaited))
        # An update of any service may free capacity in a moment.
        if not result.placeless or self._touched(snapshot):
            history.placeless_since = None
        elif history.placeless_since is None:
            history.placeless_since = snapshot.now
        elif snapshot.now - history.placeless_since >= PLACE_SECONDS:
            return replace(result, final=True)
        return result

    def _remember(self, name: str, service: Api, current: Sequence[Api], now: float) -> None:
        history, update = self._histories[name], update_status(service)
        for task in current:
            is_known = task["ID"] in history.failures.get(slot_of(task), ())
            if not is_known and self._failed_in_release(task, name, service):
                history.failures.setdefault(slot_of(task), set()).add(task["ID"])
                history.last_failure_at = now
        # Swarm replaces this message with "rollback completed" at the end.
        if update.get("State") == "rollback_started" and update.get("Message"):
            history.rollback_reason = update["Message"]
        if update.get("State") in UNDER_WAY:
            self._seen_updating.add(name)

    def _keeps_failing(self, history: _History, current: Sequence[Api], now: float) -> bool:
        counts = {slot: len(tasks) for slot, tasks in history.failures.items()}
        if max(counts.values(), default=0) < self.max_failures:
            return False
        exhausted = {slot for slot, count in counts.items() if count >= self.max_failures}
        alive = {slot_of(task) for task in current if state_of(task) in ALIVE}
        # The cause of early failures may be gone, and the next task may take minutes to start.
        failing_at = history.last_failure_at if exhausted <= alive else now
        return failing_at - self.started >= self.patience

    def _is_touched(self, name: str, service: Api) -> bool:
        """Return whether the service changed. An update that another run began counts too."""
        return name in self._seen_updating or self.before.get(name) != _version(service)

    def _touched(self, snapshot: Snapshot) -> dict[str, Api]:
        services = snapshot.by_short_name(self.stack).items()
        return {name: service for name, service in services if self._is_touched(name, service)}

    def _failed_in_release(self, task: Api, name: str, service: Api) -> bool:
        return has_failed(task, service) and created_at(task) >= self._deployed_at(name, service)

    def _deployed_at(self, name: str, service: Api) -> float:
        """Return when the release began for a service, which is before the watch starts."""
        began = 0.0
        if self._is_touched(name, service):
            began = epoch(update_status(service).get("StartedAt") or "")
        if not began and name not in self.before:
            began = epoch(service.get("UpdatedAt") or service.get("CreatedAt") or "")
        return min(self.started, began - EARLY_TASK_SECONDS) if began else self.started


def excused(results: Mapping[str, Result], unhealthy_before: Collection[str]) -> set[str]:
    """Return the services whose state is not the release's fault."""
    return {name for name, result in results.items() if result.stranded or name in unhealthy_before}


def next_pause(results: Iterable[Result], now: float) -> float:
    """Return the seconds until the next snapshot, which are fewer near the end of monitoring."""
    ends = [result.monitored_until for result in results if not result.final]
    if not ends or not all(ends):
        return LONGEST_PAUSE
    # Swarm completes an update a moment after that end, so the pauses grow again gradually.
    remaining = max(ends) - now
    return min(max(remaining, -remaining / 2, SHORTEST_PAUSE), LONGEST_PAUSE)


def settled(watch: Watch, snapshot: Snapshot) -> dict[str, Any] | None:
    """Return the result of stack_verdict if every service has converged already, or else None."""
    results = watch.evaluate(snapshot)
    if all(result.final and result.converged for result in results.values()):
        return watch.report(results, snapshot, {}).to_json()
    return None


def unhealthy_services(stack: str, names: Iterable[str], snapshot: Snapshot) -> dict[str, str]:
    """Return a reason for each of these unchanged services that lacks tasks or keeps crashing."""
    services = snapshot.by_short_name(stack)
    versions = {name: _version(services[name]) for name in names if name in services}
    watch = Watch(stack, versions, wanted=list(versions), started=snapshot.now)
    reasons: dict[str, str] = {}
    for name, result in watch.evaluate(snapshot).items():
        if not result.converged:
            reasons[name] = describe(name, result, None)
        elif _is_crash_looping(services[name], snapshot):
            reasons[name] = f"{name}: its tasks keep exiting"
    return reasons


def unscheduled_services(stack: str, snapshot: Snapshot) -> list[str]:
    """Return the short names of the services with a task that waits for a node."""
    ids = {
        task["ServiceID"]
        for task in snapshot.tasks
        if state_of(task) == "pending" and task.get("DesiredState") in ("ready", "running")
    }
    return [name for name, service in snapshot.by_short_name(stack).items() if service["ID"] in ids]


def _is_crash_looping(service: Api, snapshot: Snapshot) -> bool:
    failures = Counter(
        slot_of(task)
        for task in snapshot.tasks_of(service)
        if has_failed(task, service) and snapshot.now - changed_at(task) < CRASH_LOOP_SECONDS
    )
    return max(failures.values(), default=0) >= CRASH_LOOP_FAILURES


def _version(service: Api) -> int:
    return int((service.get("Version") or {}).get("Index", -1))
