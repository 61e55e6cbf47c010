# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turns a rollout's snapshots into progress messages."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..engine import progress
from ..model.api import Api
from ..model.detail import Detail
from .snapshot import is_job
from .verdict import Result, Snapshot, Verdict

MOST_COUNTS = 4  # lines about one service's replicas, however many it has
MOST_ERRORS = 3  # per service
PULL_SECONDS = 3.0  # a task whose node has the image leaves the state `preparing` sooner
ROUTER = "traefik.http.routers."


@dataclass
class _Printed:
    """What was printed about one service."""

    running: int = 0
    errors: list[str] = field(default_factory=list)
    pulling: set[str] = field(default_factory=set)
    rolls_back: bool = False
    live: bool = False
    final: bool = False


@dataclass
class Rollout:
    """Compares each snapshot of a stack with the earlier ones."""

    stack: str
    watches: bool = True
    _services: dict[str, _Printed] = field(default_factory=dict)
    _preparing: dict[str, float] = field(default_factory=dict)  # since when, by task
    _is_live: bool = False

    def report(self, results: Mapping[str, Result], snapshot: Snapshot) -> None:
        """Send the new events and the status to the controller."""
        for line in self.events(results, snapshot):
            progress.event(line)
        if self.has_gone_live(snapshot):
            progress.event(self.stack, progress.LIVE)
        progress.status(self.status(results))

    def has_gone_live(self, snapshot: Snapshot) -> bool:
        """Return True once: when new tasks run for all updated services that clients reach."""
        specs = [service["Spec"] for service in snapshot.services]
        public = {spec["Name"] for spec in specs if _has_clients(spec)}
        updated = [known for name, known in self._services.items() if self._full(name) in public]
        if self._is_live or not updated:
            return False
        self._is_live = all(known.live for known in updated)
        return self._is_live

    def _full(self, name: str) -> str:
        return f"{self.stack}_{name}"

    def events(self, results: Mapping[str, Result], snapshot: Snapshot) -> list[str]:
        """Return the new events. A service that has converged in the first snapshot has none."""
        lines: list[str] = []
        jobs = {service["Spec"]["Name"] for service in snapshot.services if is_job(service)}
        for name, result in results.items():
            if name not in self._services and result.final and result.converged:
                continue
            full, known = self._full(name), self._services.setdefault(name, _Printed())
            if nodes := sorted(self._pulling_nodes(full, snapshot) - known.pulling):
                known.pulling.update(nodes)
                lines.append(Detail(f"{full}: pulling the image on {', '.join(nodes)}"))
            lines += _new_events(full, known, result, self.watches and full not in jobs)
        return lines

    def status(self, results: Mapping[str, Result]) -> str:
        """Return a line on the services that have no final verdict yet."""
        return ", ".join(
            f"{self.stack}_{name} {result.running}/{result.desired} replicas{_phase(result)}"
            for name, result in results.items()
            if not result.final
        )

    def _pulling_nodes(self, service: str, snapshot: Snapshot) -> set[str]:
        ids = {entry["ID"] for entry in snapshot.services if entry["Spec"]["Name"] == service}
        names = snapshot.shown_names
        return {
            names[task["NodeID"]]
            for task in snapshot.tasks
            if task["ServiceID"] in ids and task["Status"]["State"] == "preparing"
            if task["ID"] in snapshot.current and task.get("NodeID") in names
            if snapshot.now - self._preparing.setdefault(task["ID"], snapshot.now) >= PULL_SECONDS
        }


def _has_clients(spec: Api) -> bool:
    """Return whether a service has a route, or a port in the routing mesh."""
    ports = (spec.get("EndpointSpec") or {}).get("Ports") or ()
    has_route = any(name.lower().startswith(ROUTER) for name in spec.get("Labels") or ())
    return has_route or any(port.get("PublishMode") != "host" for port in ports)


def _new_events(name: str, known: _Printed, result: Result, is_watched: bool) -> list[str]:
    lines: list[str] = []
    error = result.last_error
    if error and error not in known.errors and len(known.errors) < MOST_ERRORS:
        known.errors.append(error)
        lines.append(f"{name}: {error}")
    if result.verdict == Verdict.ROLLED_BACK and not (known.rolls_back or result.final):
        known.rolls_back = True
        lines.append(f"{name}: the update failed, and Swarm is rolling it back")
    step = min(known.running + math.ceil(result.desired / MOST_COUNTS), result.desired)
    # During a rollback the tasks that count are the old ones.
    if result.verdict != Verdict.ROLLED_BACK and step <= result.running > known.running:
        known.running, known.live = result.running, result.running >= result.desired
        count = f"{result.running}/{result.desired} replicas running"
        # Swarm gives a task traffic when it runs, and takes it from the task that it replaces.
        if result.running == result.desired and is_watched and not result.final:
            lines.append(Detail(f"{name}: live, {count}; watching for failures"))
        elif result.running <= result.desired and not result.final:
            lines.append(Detail(f"{name}: {count}"))
    if result.final and not known.final:
        known.final = True
        verdict = result.verdict.value.replace("_", " ")
        line = f"{name}: {verdict}, {result.running}/{result.desired} replicas"
        lines.append(Detail(line) if result.converged else line)
    return lines


def _phase(result: Result) -> str:
    if result.verdict == Verdict.ROLLED_BACK:
        return " (rolling back)"
    if result.placeless:
        return " (no suitable node)"
    if result.verdict == Verdict.FAILED:
        return " (tasks fail)"
    return " (monitoring)" if result.running == result.desired else ""
