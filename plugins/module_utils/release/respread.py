# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Move tasks of a start-first service until it has its earlier spread. spread.py decides how."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from ..engine import progress
from ..engine.client import Engine, stack_filter
from ..engine.specs import rewrite, update
from ..engine.transient import retried
from ..model.api import Api
from ..rollout import spread, time_limits, verdict
from ..rollout.snapshot import Snapshot
from ..rollout.spread import Layout, Spread
from .services import wait


@dataclass(frozen=True)
class Moved:
    """The service's verdict after its tasks were moved, and a line for the output."""

    result: verdict.Result
    line: str


class Mover:
    """Changes one service's spec for a moment, and always restores it."""

    def __init__(self, engine: Engine, stack: str, name: str, keep: Callable[[], None]) -> None:
        """`keep` renews the run's locks. Raises EngineError."""
        self._engine, self._stack, self._name, self._keep = engine, stack, name, keep
        self._service = engine.get(f"/services/{stack}_{name}")
        self._spec = self._service["Spec"]
        self._snapshot = Snapshot.read(engine, stack_filter(stack))
        self._seconds = time_limits.restart_seconds([self._service])

    def restore(self, before: Spread) -> Moved | None:
        """Return None if there is nothing to do. Raises EngineError."""
        goal = self._layout.goal(before)
        starts_first = (self._spec.get("UpdateConfig") or {}).get("Order") == "start-first"
        if not (starts_first and self._layout.spread.is_below(goal)):
            return None
        progress.event(f"{self._stack}_{self._name}: the update narrowed its spread, moving tasks")
        if self._layout.spread.nodes < goal.nodes and not spread.uses_slots(self._spec):
            self._surge(goal)
        for _move in range(self._layout.replicas):
            reached, spec = self._layout.spread, spread.eviction(self._spec, self._layout, goal)
            if spec is None:
                break
            self._evict(spec)
            if not reached.is_below(self._layout.spread):
                break
        result = self._verdict()
        line = f"{self._name}: spread restored, on {', '.join(dict.fromkeys(result.nodes))}"
        if self._layout.spread.is_below(goal):
            line = (
                f"{self._name}: runs on fewer nodes or zones than before, because no other node "
                "could start a task of it"
            )
        return Moved(result, line)

    @property
    def _layout(self) -> Layout:
        return Layout.of(self._service, self._snapshot)

    @property
    def _tasks(self) -> list[Api]:
        return spread.wanted_tasks(self._service, self._snapshot)

    def _surge(self, goal: Spread) -> None:
        """Add replicas until enough nodes have one, then let Swarm remove the surplus."""
        start = self._layout
        with self._restoring():
            for count in range(start.replicas + 1, 2 * start.replicas + 1):
                self._write(spread.surge(self._spec, count - start.replicas))
                if not self._assigned(count) or self._layout.spread.nodes >= goal.nodes:
                    break
            self._until(lambda: self._layout.running.keys() >= self._layout.tasks.keys())

    def _assigned(self, count: int) -> bool:
        """Wait for the scheduler, and return whether it found nodes for `count` tasks."""

        def placed() -> bool:
            return sum(self._layout.tasks.values()) >= count

        self._until(lambda: placed() or self._is_stuck())
        return placed()

    def _evict(self, spec: Api) -> None:
        known = {task["ID"] for task in self._tasks}
        with self._restoring():
            self._write(spec)
            # Swarm stops the old task once the new one runs.
            self._until(lambda: bool(known - {t["ID"] for t in self._tasks}) or self._is_stuck())

    def _is_stuck(self) -> bool:
        """Return whether a new task has no node, or has failed and paused the update."""
        now = next(one for one in self._snapshot.services if one["ID"] == self._service["ID"])
        return (now.get("UpdateStatus") or {}).get("State") == "paused" or any(
            not task.get("NodeID") and task["Status"].get("Err") for task in self._tasks
        )

    @contextmanager
    def _restoring(self) -> Iterator[None]:
        try:
            yield
        finally:
            self._write(self._spec)
            # The second write keeps `docker service rollback` from returning to the temporary spec.
            retried(self._rewrite)
        self._until(lambda: len(self._tasks) <= self._layout.replicas)

    def _write(self, spec: Api) -> None:
        path = f"/services/{self._service['ID']}"
        retried(lambda: update(self._engine, path, lambda _there: dict(spec)))

    def _rewrite(self) -> None:
        rewrite(self._engine, f"/services/{self._service['ID']}", lambda _there: "", {})

    def _until(self, is_done: Callable[[], bool]) -> None:
        def complaint() -> str:
            self._snapshot = Snapshot.read(self._engine, stack_filter(self._stack))
            return "" if is_done() else f"{self._stack}_{self._name} moves a task"

        wait(complaint, time.monotonic() + self._seconds, self._keep)

    def _verdict(self) -> verdict.Result:
        watch = verdict.Watch(stack=self._stack, wanted=[self._name], started=time.time())
        self._until(lambda: watch.evaluate(self._snapshot)[self._name].final)
        return watch.evaluate(self._snapshot)[self._name]
