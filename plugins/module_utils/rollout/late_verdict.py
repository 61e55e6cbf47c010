# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Continues the watch that a run has skipped, and changes nothing."""

from __future__ import annotations

from collections.abc import Collection

from ..engine.client import Engine, EngineError, stack_filter
from ..engine.waiting import attempts
from ..model.api import Api
from . import time_limits
from .snapshot import monitor_seconds, update_status
from .verdict import LONGEST_PAUSE, Snapshot, Verdict, Watch


class LateWatch:
    """Follows the services `names` from the snapshot `first` on, until somebody changes them."""

    def __init__(self, stack: str, names: Collection[str], first: Snapshot) -> None:
        services = {name: one for name, one in first.by_short_name(stack).items() if name in names}
        self.seconds = time_limits.restart_seconds(services.values())
        self._updates = {name: _update_of(service) for name, service in services.items()}
        # Swarm no longer monitors a service whose tasks the run has moved.
        settle = max(map(monitor_seconds, services.values()), default=0.0)
        self._watch = Watch(stack, wanted=list(services), started=first.now, settle=settle)

    def verdict(self, snapshot: Snapshot, is_last: bool = False) -> Verdict | None:
        """Return None while the verdict is open, and PENDING if the release gets none."""
        services = snapshot.by_short_name(self._watch.stack)
        results = [
            result
            for name, result in self._watch.evaluate(snapshot).items()
            if name in services and _update_of(services[name]) == self._updates[name]
        ]
        # The next run must know of a rollback before that has ended.
        known = [
            one.verdict
            for one in results
            if is_last or one.final or one.verdict is Verdict.ROLLED_BACK
        ]
        worst = Verdict.worst(known)
        if worst not in (Verdict.CONVERGED, Verdict.PENDING):
            return worst
        if len(known) < len(results):
            return None
        return worst if len(results) == len(self._updates) else Verdict.PENDING


def _update_of(service: Api) -> object:
    """Identify a service's update. Swarm's own rollback keeps its start, and any write ends it."""
    return update_status(service).get("StartedAt") or service["Version"]["Index"]


def wait(engine: Engine, stack: str, names: Collection[str]) -> Verdict:
    """Return the verdict on these services. Raises EngineError."""
    watch = LateWatch(stack, names, Snapshot.read(engine, stack_filter(stack)))
    for is_last in attempts(watch.seconds, LONGEST_PAUSE):
        try:
            if verdict := watch.verdict(Snapshot.read(engine, stack_filter(stack)), is_last):
                return verdict
        except EngineError:  # a change of the leader interrupts the API for a few seconds
            if is_last:
                raise
    return Verdict.PENDING
