"""The one reader of the Swarm in a process. Docker has no task events (moby#37403), so it polls."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from . import model
from .engine import Engine, EngineError
from .model import Cluster, Release, Task

# Ended tasks are most of /tasks and release records are large. Both are read when something
# points to a change, and in any case this often.
HISTORY_SECONDS = 60.0
RELEASES_SECONDS = 60.0
MOST_FILTERED = 20  # services that one request names
IDLE_SECONDS = 15.0  # between polls while nobody looks
ATTENTION_SECONDS = 30.0
CPU_SHARE = 0.025  # of a core. A larger cluster is read less often, which spares its managers too.

log = logging.getLogger("swarmwatch")


@dataclass(frozen=True)
class State:
    """The last good picture, and why the last poll failed (empty if it did not).

    `failures` counts failed tasks by service ID since this process started.
    """

    cluster: Cluster | None = None
    error: str = ""
    no_quorum: bool = False
    failures: Mapping[str, int] = field(default_factory=dict)


class Poller:
    """Keeps `state` current and hands each new one to `listener`."""

    def __init__(
        self,
        engine: Engine,
        listener: Callable[[State], None] = lambda _state: None,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self.state = State()
        self._engine, self._listener, self._clock = engine, listener, clock
        self._history_at = self._releases_at = self._seen_at = 0.0
        self._wake = threading.Event()

    def poll(self) -> State:
        before = self.state
        try:
            cluster = self._read(before.cluster)
        except EngineError as error:
            if str(error) != before.error:
                log.warning("the Swarm cannot be read: %s", error)
            self._history_at = self._releases_at = 0.0
            self.state = replace(before, error=str(error), no_quorum=error.no_quorum)
        else:
            if before.error:
                log.info("the Swarm answers again")
            self.state = State(cluster, failures=_failures(before, cluster))
        self._listener(self.state)
        return self.state

    def run(self, seconds: float, idles: bool = False) -> None:
        """Poll for ever. With `idles`, slowly while nobody calls `notice`."""
        last_cost = 0.0
        while True:
            began = time.thread_time()
            self.poll()
            cost = time.thread_time() - began
            # The cheaper of two: one poll that read all history must not stall the picture.
            waited = pause(seconds, min(cost, last_cost))
            last_cost = cost
            time.sleep(waited)
            self._wake.clear()
            if idles and self._clock() - self._seen_at > ATTENTION_SECONDS:
                self._wake.wait(IDLE_SECONDS - waited)

    def notice(self) -> None:
        """Somebody looks."""
        self._seen_at = self._clock()
        self._wake.set()

    def _read(self, before: Cluster | None) -> Cluster:
        now, get = self._clock(), self._engine.list
        nodes = {node.id: node for node in get("/nodes", model.read_node)}
        listed = get("/services", model.read_service)
        services = {service.id: service for service in listed if not service.is_run}
        wanted = get("/tasks", model.read_task, {"desired-state": model.WANTED})
        history = self._history(now, before, wanted, set(services))
        # A task that was stopped between the two requests is in both; the later one is right.
        tasks = {task.id: task for task in (*wanted, *history) if task.service in services}
        locks = get("/configs", model.read_lock, {"label": [model.LOCK]})
        if before and locks == before.locks and now - self._releases_at < RELEASES_SECONDS:
            releases = before.releases
        else:
            releases = self._releases(now)
        ordered = tuple(task for _id, task in sorted(tasks.items()))
        return Cluster(now, nodes, services, ordered, releases, locks)

    def _history(
        self, now: float, before: Cluster | None, wanted: tuple[Task, ...], services: set[str]
    ) -> tuple[Task, ...]:
        """The tasks that Swarm no longer wants."""
        get, filters = self._engine.list, {"desired-state": model.UNWANTED}
        if before and now - self._history_at < HISTORY_SECONDS:
            moving = _moving(before, wanted) & services
            if len(moving) <= MOST_FILTERED:
                old = (t for t in before.tasks if t.desired in model.UNWANTED)
                kept = tuple(task for task in old if task.service not in moving)
                if not moving:
                    return kept
                try:
                    named = {**filters, "service": sorted(moving)}
                    return kept + get("/tasks", model.read_task, named)
                except EngineError:
                    pass  # Docker rejects the filter if a service was removed a moment ago
        self._history_at = now
        return get("/tasks", model.read_task, filters)

    def _releases(self, now: float) -> tuple[Release, ...]:
        found = self._engine.list("/configs", model.read_release, {"label": [model.RELEASE]})
        self._releases_at = now
        return tuple(sorted(filter(None, found), key=lambda release: release.number))


def pause(seconds: float, cost: float) -> float:
    """The wait after a poll that took `cost` seconds of CPU; at least `seconds`."""
    return max(seconds, min(cost / CPU_SHARE, IDLE_SECONDS))


def _moving(before: Cluster, wanted: tuple[Task, ...]) -> set[str]:
    """Services that got or lost a task, or have one that is still stopping."""
    old = {(task.service, task.id) for task in before.tasks if task.desired in model.WANTED}
    changed = {service for service, _id in old ^ {(task.service, task.id) for task in wanted}}
    return changed | {
        task.service
        for task in before.tasks
        if task.desired in model.UNWANTED
        and task.state not in model.ENDED
        and before.is_up(task.node)
    }


def _failures(before: State, cluster: Cluster) -> dict[str, int]:
    counts = {service: before.failures.get(service, 0) for service in cluster.services}
    if before.cluster:
        known = {task.id for task in filter(before.cluster.has_failed, before.cluster.tasks)}
        for task in filter(cluster.has_failed, cluster.tasks):
            counts[task.service] += task.id not in known
    return counts
