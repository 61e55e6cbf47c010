# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waits for the verdicts on a stack's services, and reads the logs that explain them."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Protocol

from ..engine import commands
from ..engine.client import Engine, EngineError, stack_filter
from ..model.api import Api
from . import events
from .ended import JOURNAL, pull_error
from .task_logs import CrashLogs, Log, read_crash_log
from .verdict import Result, Snapshot, Watch, excused, next_pause
from .verdict_report import StackReport

JOB_LOG_LINES = 200  # a job's service is removed afterwards, and its log with it
# The rest of a release waits for its jobs, and most of them are short.
JOB_PAUSE = 0.15
SHORT_JOB_SECONDS = 10.0
# A release may heal a service that was unhealthy before, which gets so many further seconds.
RECOVERY_SECONDS = 20.0


class Routes(Protocol):
    """The part of edge.route_watch.RouteWatch that a wait uses."""

    blamed: dict[str, Api | None]
    failing: dict[str, Api | None]

    def step(self, services: Mapping[str, Result], snapshot: Snapshot, converged: bool) -> bool: ...

    def pause(self) -> None: ...


@dataclass(frozen=True)
class Wait:
    """A wait of at most `timeout` seconds. It calls `keep` in every round (`lock.Renewal.keep`)."""

    engine: Engine
    watch: Watch
    timeout: float
    keep: Callable[[], None]
    ill_before: Sequence[str] = ()
    routes: Routes | None = None
    is_job: bool = False

    def run(self) -> StackReport:
        """Return the report on the verdicts. Raises EngineError, and what `keep` raises."""
        started, crash_logs = time.monotonic(), CrashLogs(self.engine)
        results, snapshot = self._verdicts(crash_logs)
        results = {name: _with_pull_error(result) for name, result in results.items()}
        logs = _job_logs(self.engine, results, snapshot) if self.is_job else {}
        if not logs:  # a job's log is printed next, but a release's report only after its rollback
            crash_logs.report(self.watch.crashed_tasks(results, snapshot))
        for name, result in results.items():
            if not result.converged and name not in logs:
                logs[name] = crash_logs.read(snapshot.task(result.failed_task))
        # The logs of these tasks have the cause, and a rollback would end them.
        for name, task in (self.routes.failing | self.routes.blamed if self.routes else {}).items():
            logs[name] = crash_logs.read(task)
        seconds = time.monotonic() - started
        return self.watch.report(results, snapshot, logs, seconds, self.ill_before)

    def _verdicts(self, crash_logs: CrashLogs) -> tuple[dict[str, Result], Snapshot]:
        """Return the results and their snapshot when every verdict is final or the time is over."""
        watch, routes = self.watch, self.routes
        deadline = self.timeout + time.monotonic()
        recovery_deadline = 0.0
        rollout = events.Rollout(watch.stack, watch.watches)
        while True:
            self.keep()
            results = {}
            try:
                snapshot = Snapshot.read(self.engine, stack_filter(watch.stack))
            except EngineError:  # a change of the leader interrupts the API for a few seconds
                if time.monotonic() >= deadline:
                    raise
            else:
                results, now = watch.evaluate(snapshot), time.monotonic()
                rollout.report(results, snapshot)
                unhealthy = excused(results, self.ill_before)
                decided = all(results[name].final for name in results.keys() - unhealthy)
                recovered = all(results[name].converged for name in unhealthy)
                recovery_deadline = (recovery_deadline or now + RECOVERY_SECONDS) if decided else 0
                is_over = now >= deadline or (decided and (recovered or now >= recovery_deadline))
                good = all(results[name].converged for name in results.keys() - unhealthy)
                # The requests after a good verdict have time limits of their own.
                awaited = routes and not routes.step(results, snapshot, is_over and good) and good
                if (is_over and not awaited) or (routes and routes.blamed):
                    return results, snapshot
                if routes and is_over:
                    routes.pause()
                    continue
                crash_logs.report(watch.crashed_tasks(results, snapshot))
            pause = next_pause(results.values(), time.time())
            if self.is_job and time.time() - watch.started < SHORT_JOB_SECONDS:
                pause = min(pause, JOB_PAUSE)
            time.sleep(pause)


def _with_pull_error(result: Result) -> Result:
    """Return the result with the error of a failed pull, if this host's journal has it."""
    if not result.unpulled:
        return result
    task = result.unpulled[0]
    if error := pull_error(commands.run([*JOURNAL, f"--grep={task}"])[1], task):
        text = f"{result.last_error}: the pull failed: {error}"
        return replace(result, last_error=text, unpulled=None)
    return result


def _job_logs(engine: Engine, results: dict[str, Result], snapshot: Snapshot) -> dict[str, Log]:
    """Return a longer log of each service that has a failed or a completed task."""
    logs = {}
    for name, result in results.items():
        if task := result.failed_task or result.done_task:
            logs[name] = read_crash_log(engine, snapshot.task(task), JOB_LOG_LINES)
    return logs
