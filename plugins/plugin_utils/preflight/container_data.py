# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject, ask or warn before a command deletes data that tasks wrote outside their volumes."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ...module_utils.engine.client import Engine
from ...module_utils.lint import container_data as checks
from ...module_utils.lint.container_data import Loss, Task
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.check_names import VARIABLE
from ...module_utils.model.findings import Finding, Level
from ...module_utils.release import replaced_tasks
from ...module_utils.release.comparison import Comparison
from ...module_utils.stackfile import compose
from ...module_utils.volumes.container_data import LOST_LATER
from ..output import printing
from ..output.advice import as_typed
from ..output.questions import is_declined
from ..stackfile.selection import DefinitionError, defined
from .context import Context
from .skip_checks import skip_checks

RESULT = "container_data"  # the key of a task's result, and of result.json
COPIED = "stack_copied_paths"


class ContainerData:
    """The scans of all nodes, which preflight has gathered with their other facts."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any]) -> None:
        self._action, self._variables = action, task_vars
        groups, hostvars = task_vars.get("groups") or {}, task_vars.get("hostvars") or {}
        nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
        self.facts = {
            name: hostvars[name].get(HOST_INFO) or {} for name in nodes if name in hostvars
        }
        self.tasks = checks.scanned(self.facts)
        self._wishes: dict[str, Mapping[str, Any]] = {}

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
                found.append(task.without([*paths, *copied.get(task.service, ())]))
        return found

    def use_rules(self, stack: str, wishes: Mapping[str, Any]) -> None:
        """Take these, if there are any, in place of the key `lint` of a stack's definition."""
        if wishes:
            self._wishes[stack] = wishes

    def diagnose(self) -> list[Finding]:
        """Return the doctor's findings about all tasks."""
        found = self._losses(self.tasks, LOST_LATER)
        return [*(one.finding for one in found), *checks.unfinished(self.tasks)]

    def protect(self, tasks: Sequence[Task], is_accepted: bool = False) -> dict[str, Any]:
        """Report the data of tasks that are about to end. Return a task's result, or {}.

        With `is_accepted`, the user has asked to delete data. A run reports each loss once.
        """
        action, display = self._action, self._action._display
        file = printing.run_file("container-data")
        reported = file.read_text("utf-8").splitlines() if tasks and file.exists() else []
        found = [one for one in self._losses(tasks, checks.LOST_NOW) if _key(one) not in reported]
        found = list(map(checks.accepted, found)) if is_accepted else found
        printing.say(display, list(map(str, checks.unfinished(tasks))))
        if not found:
            return {}
        result: dict[str, Any] = {RESULT: [one.to_json() for one in found]}
        errors = [one.finding for one in found if one.finding.level == Level.ERROR]
        for one in found:
            if one.finding not in errors:
                display.warning(as_typed(one.finding.with_rule()))
        if errors:
            rules = ",".join(sorted({one.rule for one in errors}))
            last = f"No task was replaced. To delete this data once, add -e {VARIABLE}={rules}"
            return printing.refuse(action, [*(one.with_rule() for one in errors), last], **result)
        asks = any(one.needs_consent and one.finding.rule not in self._skipped for one in found)
        asks = asks and not (is_accepted or action._task.check_mode)
        if asks and is_declined(display, "Delete this data, and continue?"):
            return printing.refuse(action, "No task was replaced.", **result)
        with contextlib.suppress(OSError), file.open("a", encoding="utf-8") as lines:
            lines.writelines(f"{_key(one)}\n" for one in found)
        return result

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


def _key(loss: Loss) -> str:
    return f"{loss.task.writes.container} {loss.written.path}"
