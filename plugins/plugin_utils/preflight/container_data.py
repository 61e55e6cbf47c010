# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject a command that would delete data outside volumes, or choose the tasks to save first."""

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import replace
from enum import StrEnum
from functools import cached_property
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ...module_utils.engine.client import Engine
from ...module_utils.lint import container_data as checks
from ...module_utils.lint.container_data import Loss, Task
from ...module_utils.model.findings import Finding, Level
from ...module_utils.model.run import flag
from ...module_utils.release import replaced_tasks
from ...module_utils.release.comparison import Comparison
from ...module_utils.stackfile import compose
from ...module_utils.volumes.container_data import LOST_LATER
from ..output import printing
from ..output.advice import as_typed
from ..runtime.variables import node_facts
from ..stackfile.selection import DefinitionError, defined
from .context import Context
from .skip_checks import RECOVERS, skip_checks

RESULT = "container_data"  # the key of a task's result, and of result.json
TO_SAVE = "to_save"  # the key of a task's result: each `node` with `tasks` for _container_save
COPIED = "stack_copied_paths"


class Mode(StrEnum):
    """What a command does about the data. REJECT saves a copy of what may be a cache."""

    REJECT = "reject"
    SAVE = "save"  # the command must go on
    REMOVE = "remove"  # it saves a copy too, but rejects a task that was not scanned
    DELETE = "delete"  # the user has asked to delete data


class ContainerData:
    """The scans of all nodes, which preflight has gathered with their other facts."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any]) -> None:
        self._action, self._variables = action, task_vars
        groups, hostvars = task_vars.get("groups") or {}, task_vars.get("hostvars") or {}
        nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
        self.facts = {name: node_facts(hostvars, name) for name in nodes if name in hostvars}
        self.tasks = checks.scanned(self.facts)
        self._wishes: dict[str, Mapping[str, Any]] = {}

    def use_scan(self, node: str, scan: Mapping[str, Any]) -> None:
        """Take the facts of a later scan of one stack on a node, or its failure."""
        self.facts[node] = {**self.facts.get(node, {}), **scan}
        self.tasks = checks.scanned(self.facts)

    def replaced_by(
        self, stack: str, compared: Comparison, manager: Engine, moved: Sequence[str] = ()
    ) -> list[Task]:
        """Return the tasks that a release ends, without what it keeps or calls disposable.

        The release copies the databases of the services in `moved`.
        """
        own = [one for one in self.tasks if one.stack == stack and one.service not in moved]
        if not own:
            return []
        running = manager.get("/tasks", filters={"desired-state": ["running"]})
        nodes, services = manager.get("/nodes"), compose.parse(compared.compose).services
        copied = self._action._templar.template(self._variables.get(COPIED)) or {}
        found = []
        for task in own:
            if replaced_tasks.by_release(task.service, task.writes.task, compared, running, nodes):
                new = services.get(task.service)
                paths = checks.declared([new.labels, new.labels_inside] if new else [])
                left = task.without(paths).without_copied(copied.get(task.service, ()))
                found.append(replace(left, is_removed=new is None))
        return found

    def use_rules(self, stack: str, wishes: Mapping[str, Any]) -> None:
        """Take these, if there are any, in place of the key `lint` of a stack's definition."""
        if wishes:
            self._wishes[stack] = wishes

    def excused_rules(self, stack: str) -> list[str]:
        """Return the rules about container data that a stack ignores, or that the run skips."""
        excused = {*(self._rules_of(stack).get("ignore") or ()), *self._skipped}
        return [rule for rule in checks.RULES if rule in excused]

    def diagnose(self) -> list[Finding]:
        """Return the doctor's findings. Its other checks report the nodes without a scan."""
        findings = list(map(checks.for_doctor, self._losses(self.tasks, LOST_LATER)))
        unknown = self._unfinished([task for task in self.tasks if task.writes.container])
        return [*findings, *(replace(checks.as_warning(entry), remedy="") for entry in unknown)]

    def blocking(self, tasks: Sequence[Task]) -> list[Loss]:
        """Return the losses that reject a command, unless it restores or recovers."""
        losses = [] if self._recovers else self._losses(tasks, checks.LOST_NOW)
        return [loss for loss in losses if loss.needs_consent]

    def protect(self, tasks: Sequence[Task], mode: Mode = Mode.REJECT) -> dict[str, Any]:
        """Return the result of a task that precedes the end of these tasks. It may be a failure."""
        mode = Mode.SAVE if self._recovers else mode
        losses, unknown = self._losses(tasks, checks.LOST_NOW), self._unfinished(tasks)
        blocking = self.blocking(tasks) if mode is Mode.REJECT else []
        must_know = mode in (Mode.REJECT, Mode.REMOVE)
        unchecked = [entry for entry in unknown if must_know and entry.level == Level.ERROR]
        if blocking or unchecked:
            lines = [*dict.fromkeys(entry.with_rule() for entry in unchecked)]
            lines += [*checks.problems(blocking), *checks.remedies(blocking)] if blocking else []
            return self.reject(lines, losses)
        deleted = [
            replace(loss, finding=checks.as_warning(loss.finding))
            for loss in losses
            if mode is Mode.DELETE or loss.finding.rule in self._skipped
        ]
        warnings = [replace(entry, remedy="").with_rule() for entry in unknown]
        self._warn_once([*warnings, *checks.problems(deleted)])
        saved = [
            loss.task
            for loss in losses
            if mode is not Mode.DELETE and loss.finding.rule not in self._skipped
        ]
        entries = [loss.to_json() for loss in deleted]
        return {TO_SAVE: _by_node(saved), **({RESULT: entries} if entries else {})}

    def reject(self, lines: Sequence[str], losses: Sequence[Loss]) -> dict[str, Any]:
        """Return a failed task's result."""
        return {**printing.refuse(self._action, lines), RESULT: [loss.to_json() for loss in losses]}

    def _warn_once(self, lines: Sequence[str]) -> None:
        """Print the warnings that no earlier task of this run has printed."""
        file = printing.run_file("container-data")
        printed = file.read_text("utf-8").splitlines() if lines and file.exists() else []
        for line in (line for line in dict.fromkeys(lines) if line not in printed):
            self._action._display.warning(as_typed(line))
            with contextlib.suppress(OSError), file.open("a", encoding="utf-8") as log:
                log.write(f"{line}\n")

    @property
    def _recovers(self) -> bool:
        return flag(self._variables, RECOVERS)

    @cached_property
    def _skipped(self) -> list[str]:
        return skip_checks(self._action._templar, self._variables)

    def _losses(self, tasks: Sequence[Task], fate: str) -> list[Loss]:
        return [
            loss
            for task in tasks
            if task.writes.written
            for loss in checks.losses(task, self._rules_of(task.stack), self._skipped, fate)
        ]

    def _unfinished(self, tasks: Sequence[Task]) -> list[Finding]:
        return [
            finding
            for task in tasks
            if task.writes.is_unknown
            for finding in checks.unfinished([task], self._rules_of(task.stack), self._skipped)
        ]

    def _rules_of(self, stack: str) -> Mapping[str, Any]:
        """Return a stack's key `lint`. A foreign stack, or a broken definition, has none."""
        if stack not in self._wishes:
            self._wishes[stack] = {}
            loader, templar = self._action._loader, self._action._templar
            with contextlib.suppress(AnsibleError, DefinitionError, KeyError):
                file = (
                    Context(loader, templar, self._variables).locate(stack)["file"] if stack else ""
                )
                wishes = defined(loader, templar, file, ["lint"]).get("lint") if file else None
                self._wishes[stack] = wishes if isinstance(wishes, Mapping) else {}
        return self._wishes[stack]


def _by_node(tasks: Sequence[Task]) -> list[dict[str, Any]]:
    """Return the value of TO_SAVE."""
    nodes: dict[str, dict[str, list[str]]] = {}
    for task in tasks:
        nodes.setdefault(task.node, {})[task.writes.task] = list(task.excused)
    return [{"node": node, "tasks": excused} for node, excused in nodes.items()]
