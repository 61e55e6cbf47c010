# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turns a rollout's snapshots and a build's log into progress messages."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..engine import progress
from .snapshot import is_job
from .verdict import Result, Snapshot, Verdict

MOST_COUNTS = 4  # lines about one service's replicas, however many it has
MOST_ERRORS = 3  # per service
PULL_SECONDS = 3.0  # a task whose node has the image leaves the state `preparing` sooner
SLOW_STEP_SECONDS = 3.0


@dataclass
class _Printed:
    """What was printed about one service."""

    running: int = 0
    errors: list[str] = field(default_factory=list)
    pulling: set[str] = field(default_factory=set)
    rolls_back: bool = False
    final: bool = False


@dataclass
class Rollout:
    """Compares each snapshot of a stack with the earlier ones."""

    stack: str
    _services: dict[str, _Printed] = field(default_factory=dict)
    _preparing: dict[str, float] = field(default_factory=dict)  # since when, by task

    def report(self, results: Mapping[str, Result], snapshot: Snapshot) -> None:
        """Send the new events and the status to the controller."""
        for line in self.events(results, snapshot):
            progress.event(line)
        progress.status(self.status(results))

    def events(self, results: Mapping[str, Result], snapshot: Snapshot) -> list[str]:
        """Return the new events. A service that has converged in the first snapshot has none."""
        lines: list[str] = []
        jobs = {service["Spec"]["Name"] for service in snapshot.services if is_job(service)}
        for name, result in results.items():
            if name not in self._services and result.final and result.converged:
                continue
            full, known = f"{self.stack}_{name}", self._services.setdefault(name, _Printed())
            if nodes := sorted(self._pulling_nodes(full, snapshot) - known.pulling):
                known.pulling.update(nodes)
                lines.append(f"{full}: pulling the image on {', '.join(nodes)}")
            lines += [f"{full}: {text}" for text in _new_events(known, result, full in jobs)]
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


def _new_events(known: _Printed, result: Result, job: bool) -> list[str]:
    lines: list[str] = []
    error = result.last_error
    if error and error not in known.errors and len(known.errors) < MOST_ERRORS:
        known.errors.append(error)
        lines.append(error)
    if result.verdict == Verdict.ROLLED_BACK and not (known.rolls_back or result.final):
        known.rolls_back = True
        lines.append("the update failed, and Swarm is rolling it back")
    step = min(known.running + math.ceil(result.desired / MOST_COUNTS), result.desired)
    # During a rollback the tasks that count are the old ones.
    if result.verdict != Verdict.ROLLED_BACK and step <= result.running > known.running:
        known.running = result.running
        count = f"{result.running}/{result.desired} replicas running"
        # Swarm gives a task traffic when it runs, and takes it from the task that it replaces.
        if result.running == result.desired and not (result.final or job):
            lines.append(f"live, {count}; watching for failures")
        elif result.running <= result.desired and not result.final:
            lines.append(count)
    if result.final and not known.final:
        known.final = True
        verdict = result.verdict.value.replace("_", " ")
        lines.append(f"{verdict}, {result.running}/{result.desired} replicas")
    return lines


def _phase(result: Result) -> str:
    if result.verdict == Verdict.ROLLED_BACK:
        return " (rolling back)"
    if result.placeless:
        return " (no suitable node)"
    if result.verdict == Verdict.FAILED:
        return " (tasks fail)"
    return " (monitoring)" if result.running == result.desired else ""


# These match BuildKit's plain progress, but not a step's own output, which begins with a time. An
# instruction's arguments are left out, because BuildKit expands build arguments in them.
STEP = re.compile(r"#(\d+) \[(?:(\S+) )?(?:\S+ )* *(\d+/\d+)\] ([A-Z]+)\b")
DONE = re.compile(r"#(\d+) DONE ([\d.]+)s$")
EXPORT = re.compile(r"#\d+ (?:\[(\S+)\] )?exporting to image$")


@dataclass
class Build:
    """Reads the log of `docker buildx bake`; `names` are the images' names by bake's targets."""

    names: Mapping[str, str]
    _steps: dict[str, str] = field(default_factory=dict)
    _printed: set[str] = field(default_factory=set)

    def report(self, line: str) -> None:
        """Send what a line of the log means to the controller."""
        event, status = self.read(line)
        if event:
            progress.event(event)
        if status:
            progress.status(status)

    def read(self, line: str) -> tuple[str, str]:
        """Return the event and the status for a line of the log. Each may be empty."""
        if found := STEP.match(line):
            self._steps[found[1]] = f"{self._image(found[2])}: step {found[3]} ({found[4]})"
            return "", f"building {self._steps[found[1]]}"
        if found := EXPORT.match(line):
            name = self._image(found[1])
            return self._once(name, f"{name}: built, pushing"), f"pushing {name}"
        found = DONE.match(line)
        if found and found[1] in self._steps and float(found[2]) >= SLOW_STEP_SECONDS:
            return self._once(found[1], f"{self._steps[found[1]]} took {float(found[2]):.0f} s"), ""
        return "", ""

    def _image(self, target: str | None) -> str:
        """Return a target's image name. Bake's log names no target if there is only one."""
        return self.names.get(target or "") or ", ".join(self.names.values())

    def _once(self, key: str, text: str) -> str:
        """Return `text` only once per key, because BuildKit repeats an interrupted step's lines."""
        new = key not in self._printed
        self._printed.add(key)
        return text if new else ""
