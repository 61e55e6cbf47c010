# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the data that tasks wrote outside their volumes into findings."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..model.api import Api
from ..model.findings import Finding, Level, notice, warning
from ..volumes.container_data import (
    DATABASE_RULE,
    TaskWrites,
    Written,
    disposable_paths,
    is_under,
    problem,
    remedy,
)
from . import runner

FACT = "container_writes"  # of host_info
LOST_NOW = "which this command would delete with the task"


@dataclass(frozen=True)
class Task:
    """A scanned task. `node` is its host in the inventory, and `service` its short name."""

    node: str
    writes: TaskWrites

    @property
    def stack(self) -> str:
        return self.writes.stack

    @property
    def service(self) -> str:
        return self.writes.service.removeprefix(f"{self.stack}_")

    def without(self, paths: Sequence[str]) -> Task:
        """Return the task without the data at or below these paths or patterns."""
        kept = tuple(one for one in self.writes.written if not is_under(one.path, paths))
        return replace(self, writes=replace(self.writes, written=kept))


@dataclass(frozen=True)
class Loss:
    """Data at risk, with its finding."""

    task: Task
    written: Written
    finding: Finding

    @property
    def needs_consent(self) -> bool:
        return self.finding.rule == DATABASE_RULE

    def to_json(self) -> dict[str, Any]:
        """Return the entry of result.json."""
        task, one = self.task, self.written
        return {
            "rule": self.finding.rule,
            "level": str(self.finding.level),
            "stack": task.stack,
            "service": task.service,
            "node": task.node,
            "path": one.path,
            "folder": one.folder,
            "database": one.database,
            "files": one.files,
            "size": one.size,
        }


def services_of(facts: Mapping[str, Api], stack: str) -> Api:
    """Return what the first responding manager knows of a stack's services, by short name."""
    stacks: Api = next((one["stacks"] for one in facts.values() if one.get("stacks")), {})
    return dict(stacks.get(stack, {}).get("services", {}))


def scanned(facts: Mapping[str, Api]) -> list[Task]:
    """Return the tasks in host_info's results by host. Only managers see `deploy.labels`."""
    tasks = (
        Task(node, TaskWrites.from_json(one))
        for node, info in facts.items()
        for one in info.get(FACT) or ()
    )
    return [
        one.without(services_of(facts, one.stack).get(one.service, {}).get("disposable", ()))
        for one in tasks
    ]


def declared(labels: Iterable[Mapping[str, str]]) -> list[str]:
    """Return the disposable paths of several sets of labels."""
    return [path for one in labels for path in disposable_paths(one)]


def losses(task: Task, wishes: Api, skip: Collection[str], fate: str = LOST_NOW) -> list[Loss]:
    """Return a task's findings at the levels that its stack's `lint` and `skip_checks` give.

    `force` does not lower them: it is typed for other checks, and must not delete data too.
    """
    found = []
    for one in task.writes.written:
        text = problem(task.writes, one, f" on {task.node}", fate)
        advice = remedy(task.writes, one, as_playbook=True)
        given = warning(f"service {task.writes.service}", text, advice, one.rule)
        judged = runner.judge([given], wishes, skip=skip)
        found += [Loss(task, one, finding) for finding in judged if finding.rule == one.rule]
    # The application has lost the data of an ended task already, so that stops nothing.
    return found if task.writes.running else list(map(accepted, found))


def unfinished(tasks: Iterable[Task]) -> list[Finding]:
    """Return a notice for each task whose scan has reached a limit before it found anything."""
    return [
        notice(
            f"service {one.writes.service}",
            f"the files that its task on {one.node} wrote were checked only in part",
        )
        for one in tasks
        if not (one.writes.complete or one.writes.written)
    ]


def accepted(loss: Loss) -> Loss:
    """Return the loss as a warning."""
    return replace(loss, finding=replace(loss.finding, level=Level.WARNING))
