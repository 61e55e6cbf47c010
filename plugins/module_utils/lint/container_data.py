# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the data that tasks wrote outside their volumes into findings."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..model.api import Api
from ..model.check_names import VARIABLE
from ..model.findings import Finding, Level, error, notice
from ..volumes.container_data import (
    DATA_RULE,
    DATABASE_RULE,
    DISPOSABLE,
    TaskWrites,
    Written,
    disposable_paths,
    keep_command,
    problem,
    remedy,
)
from ..volumes.container_writes import STACK
from . import runner

# These are facts of host_info. Only a manager has the last one.
FACT, FAILURE_FACT, RUNNING_FACT = "container_writes", "scan_failure", "running_tasks"
RULES = (DATABASE_RULE, DATA_RULE)
LOST_NOW = "which this command would delete with the task"
SAVED_LATER = "of which the next deploy saves a copy"
UNREACHED = "the node is unreachable, or is not in the inventory"
MOST_NAMED = 6


@dataclass(frozen=True)
class Task:
    """A scanned task. `node` is its host in the inventory, and `service` its short name.

    `excused` has the paths and patterns that were taken out of `writes`. With `is_removed`, the
    release's stack file no longer has the service.
    """

    node: str
    writes: TaskWrites
    excused: tuple[str, ...] = ()
    is_removed: bool = False

    @property
    def stack(self) -> str:
        return self.writes.stack

    @property
    def service(self) -> str:
        return self.writes.short_service

    def without(self, paths: Sequence[str]) -> Task:
        """Return the task without the data at or below these paths or patterns."""
        return replace(self, writes=self.writes.without(paths), excused=(*self.excused, *paths))

    def without_copied(self, paths: Sequence[str]) -> Task:
        """Return the task without these paths, which name the files of a folder with code."""
        parents = {posixpath.dirname(path) for path in paths}
        written = self.writes.written
        kept = tuple(one for one in written if not (one.among_sources and one.path in parents))
        writes = replace(self.writes, written=kept).excluding(paths)
        return replace(self, writes=writes, excused=(*self.excused, *paths))


@dataclass(frozen=True)
class Loss:
    """Data at risk, with its finding."""

    task: Task
    written: Written
    finding: Finding

    @property
    def needs_consent(self) -> bool:
        return self.finding.level == Level.ERROR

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


def running_tasks(services: Iterable[Api], tasks: Iterable[Api], nodes: Iterable[Api]) -> list[Api]:
    """Return the fact RUNNING_FACT. Swarm replaces the tasks of a node that is down by itself."""
    specs = {service["ID"]: service["Spec"] for service in services}
    ready = {node["ID"] for node in nodes if node["Status"]["State"] == "ready"}
    return [
        {
            "id": task["ID"],
            "node_id": task["NodeID"],
            "stack": (spec.get("Labels") or {}).get(STACK, ""),
            "service": spec["Name"],
            "read_only": bool(task.get("Spec", {}).get("ContainerSpec", {}).get("ReadOnly")),
        }
        for task in tasks
        if (spec := specs.get(task["ServiceID"]))
        and task.get("NodeID") in ready
        and task["DesiredState"] == task.get("Status", {}).get("State") == "running"
    ]


def stacks_of(facts: Mapping[str, Api]) -> Api:
    """Return what the first responding manager knows of the stacks."""
    return next((one["stacks"] for one in facts.values() if one.get("stacks")), {})


def services_of(facts: Mapping[str, Api], stack: str) -> Api:
    """Return a stack's services by short name."""
    return dict(stacks_of(facts).get(stack, {}).get("services", {}))


def scanned(facts: Mapping[str, Api]) -> list[Task]:
    """Return the tasks with data or without a finished scan, in host_info's results by host."""
    tasks = [
        Task(node, TaskWrites.from_json(one))
        for node, info in facts.items()
        for one in info.get(FACT) or ()
    ]
    # Only managers see `deploy.labels`.
    return [
        one.without(services_of(facts, one.stack).get(one.service, {}).get("disposable", ()))
        for one in (*_compared(tasks), *_unscanned(facts))
    ]


def _compared(tasks: Sequence[Task]) -> list[Task]:
    """Apply the rule of volumes/container_twins.py to equal findings, which two nodes may have."""
    holders: dict[tuple[str, str], dict[str, bool]] = {}
    for writes in (task.writes for task in tasks):
        for one in (one for one in writes.written if one.digest):
            holders.setdefault((writes.service, one.digest), {})[writes.task] = one.is_early
    compared = []
    for task in tasks:
        kept = []
        for one in task.writes.written:
            known = holders.get((task.writes.service, one.digest), {})
            others = [is_early for name, is_early in known.items() if name != task.writes.task]
            if not (one.is_early and any(others)):
                kept.append(replace(one, is_leftover=True) if others else one)
        compared.append(replace(task, writes=replace(task.writes, written=tuple(kept))))
    return compared


def _unscanned(facts: Mapping[str, Api]) -> list[Task]:
    """Return the tasks that can write files, and that run on a node without a scan."""
    manager = next((info for info in facts.values() if RUNNING_FACT in info), {})
    hosts = {info["swarm"].get("node_id"): host for host, info in facts.items() if "swarm" in info}
    names = {node["id"]: node["hostname"] for node in manager.get("swarm", {}).get("nodes") or ()}
    tasks = []
    for running in manager.get(RUNNING_FACT, ()):
        node_id, stack = running["node_id"], running["stack"]
        failure = facts[hosts[node_id]].get(FAILURE_FACT) if node_id in hosts else UNREACHED
        if not failure:
            continue
        writes = TaskWrites(stack, running["service"], running["id"], 0, "", True, (), False)
        anonymous = (info.get("unnamed_volumes", {}).get(stack, ()) for info in facts.values())
        if not running["read_only"] or any(writes.short_service in seen for seen in anonymous):
            node = hosts.get(node_id) or names.get(node_id, node_id)
            tasks.append(Task(node, replace(writes, failure=failure)))
    return tasks


def declared(labels: Iterable[Mapping[str, str]]) -> list[str]:
    """Return the disposable paths of several sets of labels."""
    return [path for one in labels for path in disposable_paths(one)]


def _judged(finding: Finding, wishes: Api, skip: Collection[str]) -> list[Finding]:
    """Return the finding at the level that `lint` and `skip_checks` give, or nothing."""
    judged = runner.judge([finding], wishes, skip=skip)
    return [entry for entry in judged if entry.rule == finding.rule]


def losses(task: Task, wishes: Api, skip: Collection[str], fate: str = LOST_NOW) -> list[Loss]:
    """Return a task's findings, which are errors unless the stack or the run excuses them."""
    result = []
    for written in task.writes.written:
        text = problem(task.writes, written, f" on {task.node}", fate)
        advice = remedy(task.writes, written, as_playbook=True)
        given = error(f"service {task.writes.service}", text, advice, written.rule)
        for finding in _judged(given, wishes, skip):
            # The application has lost the data of an ended task already, so that stops nothing.
            is_certain = task.writes.running and not (written.is_guess or written.is_leftover)
            result.append(Loss(task, written, finding if is_certain else as_warning(finding)))
    return result


def unfinished(
    tasks: Iterable[Task], wishes: Api | None = None, skip: Collection[str] = ()
) -> list[Finding]:
    """Return an error for each task whose scan has failed, or has ended without a result."""
    findings = []
    for task in (task for task in tasks if task.writes.is_unknown):
        cause = task.writes.failure or "the scan reached its limit"
        text = f"its task on {task.node} was not checked for data outside its volumes: {cause}"
        advice = (
            "Fix that, and repeat the command. To replace the task unchecked, add "
            f"-e {VARIABLE}={DATA_RULE}"
        )
        given = error(f"service {task.writes.service}", text, advice, DATA_RULE)
        findings += _judged(given, wishes or {}, skip)
    return findings


def for_doctor(loss: Loss) -> Finding:
    """Return a loss's finding, which for a leftover asks nothing of the user."""
    if not loss.written.is_leftover:
        return loss.finding
    text = problem(loss.task.writes, loss.written, f" on {loss.task.node}", SAVED_LATER)
    return notice(loss.finding.where, text)


def as_warning(finding: Finding) -> Finding:
    return replace(finding, level=Level.WARNING)


def problems(found: Sequence[Loss]) -> list[str]:
    """Return a line without a remedy for each of the first losses, databases first."""
    ordered = sorted(found, key=lambda loss: not loss.written.database)
    lines = [replace(loss.finding, remedy="").with_rule() for loss in ordered[:MOST_NAMED]]
    if len(found) > MOST_NAMED:
        lines.append(f"result.json has {len(found) - MOST_NAMED} more under container_data.")
    return lines


def paths_by_service(found: Iterable[Loss]) -> dict[tuple[str, str], list[str]]:
    """Return the values for the label DISPOSABLE, by stack and service."""
    paths: dict[tuple[str, str], set[str]] = {}
    for loss in found:
        paths.setdefault((loss.task.stack, loss.task.service), set()).update(loss.written.label)
    return {service: sorted(patterns) for service, patterns in paths.items()}


def remedies(found: Sequence[Loss]) -> list[str]:
    """Return the last lines of a rejection: how to lose the data, and how to keep it."""
    paths = paths_by_service(found)
    removed = sorted({loss.task.service for loss in found if loss.task.is_removed})
    labelled = {loss.task.service for loss in found if loss.task.writes.has_label}
    lines = [
        f"If {service} can do without it, "
        + ("add this to its label " if service in labelled else "deploy this under its 'labels': ")
        + f"{DISPOSABLE}: {','.join(patterns)}"
        for (_stack, service), patterns in paths.items()
        if patterns and service not in removed
    ]
    step = f"put {', '.join(removed)} back into the stack file, and run" if removed else "run"
    rules = ",".join(sorted({loss.finding.rule for loss in found}))
    lines.append(f"To delete it once, add -e {VARIABLE}={rules}")
    for stack in dict.fromkeys(stack for stack, _service in paths if stack):
        services = [service for owner, service in paths if owner == stack]
        command = keep_command(stack, services[0] if len(services) == 1 else "")
        lines.append(f"No task was replaced. To keep the data, {step}: {command}")
    return lines
