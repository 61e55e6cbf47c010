# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_keep: see the module of that name for its documentation."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.model.api import Api
from ..module_utils.model.text import did_you_mean
from ..module_utils.release import volumes
from ..module_utils.stackfile import compose, compose_mounts, mounts
from ..module_utils.stackfile.definition import FILE
from ..module_utils.volumes import keep_plan
from ..module_utils.volumes.container_copy import Copy, Filling
from ..module_utils.volumes.container_data import DATABASE_RULE
from ..module_utils.volumes.keep_plan import Item, Node, Plan, RejectedError, Request, Service, Task
from ..plugin_utils.applications.lint import OVERRIDE
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.scaffold import further_run, override_volumes, project
from ..plugin_utils.scaffold.compose_project import listed_files

WORDS = ("path", "service", "task", "to_folder")
SPEC: dict[str, Any] = {
    "state": {"type": "str", "choices": ["planned", "released", "verified"], "required": True},
    "found": {"type": "dict", "default": {}},
    "task": {"type": "str", "default": ""},
    "plan": {"type": "dict", "default": {}},
}


def _tasks(found: Mapping[str, Api]) -> list[Task]:
    return [
        Task(**{**task, "node": node, "items": [Item(**item) for item in task["items"]]})
        for node, result in found.items()
        for task in result["tasks"]
    ]


def _node(result: Api) -> Node:
    return Node(result["free"], {name: Filling(**one) for name, one in result["filled"].items()})


def _plan(data: Api) -> Plan:
    return Plan(**{**data, **{k: [Copy(**one) for one in data[k]] for k in ("early", "copies")}})


class ActionModule(ControllerAction):
    """Plan on the controller, write the override file, and start the run that releases it."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, task_vars)
        self._stack = self._context.run.stack
        self._override = Path(os.path.abspath(self._context.stack.folder), OVERRIDE)
        try:
            if args["state"] == "planned":
                return {
                    "changed": False,
                    "plan": asdict(self._planned(args["found"], args["task"])),
                }
            if args["state"] == "released":
                return self._released(_plan(args["plan"]))
            return self._verified(_plan(args["plan"]), _tasks(args["found"]))
        except (AnsibleError, OSError, RejectedError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    def _word(self, name: str) -> str:
        return str(self._context.values.get(name) or "")

    def _services(self, manager: Api) -> dict[str, Service]:
        """Return the services of the stack file that Swarm has."""
        stack = self._context.stack
        parsed = compose.parse(volumes.prepared(self._stack, self._context.draft, stack.volumes))
        images = {name: one.image for name, one in parsed.services.items()}
        return {
            name: Service(
                name,
                compose_mounts.of_service(self._stack, parsed, one),
                manager["mounted"][name],
                [other for other in images if other != name and images[other] == one.image],
                manager["history"],
                name in manager["halted"],
            )
            for name, one in parsed.services.items()
            if name in manager["mounted"]
        }

    def _planned(self, found: Mapping[str, Api], task_id: str) -> Plan:
        services = self._services(found[str(self._context.hosts.primary)])
        tasks, nodes = _tasks(found), {name: _node(one["node"]) for name, one in found.items()}
        request = Request(self._stack, task_id, mounts.normal(self._word("to_folder")))
        named = [
            task.service for task in tasks if request.task and task.id.startswith(request.task)
        ]
        names = named or keep_plan.with_data(services.values(), tasks, nodes)
        if not (name := self._word("service")) and len(names) > 1:
            raise RejectedError(
                f"{', '.join(names)} each have data. Name one with -e service=NAME."
            )
        if not (name := name or next(iter(names), "")):
            printing.say(self._display, f"No task of {self._stack} has data outside its volumes.")
            return Plan()
        if name not in services:
            remedy = did_you_mean(name, services) or f"It runs {', '.join(services) or 'nothing'}."
            raise RejectedError(
                f"service {name}: the stack {self._stack} does not run it. {remedy}"
            )
        plan = keep_plan.plan(request, services[name], tasks, nodes)
        if plan.copies:
            further_run.check_options()
            self._new_override(plan)
        printing.say(self._display, plan.lines)
        if plan.copies and not self._task.check_mode and questions.is_declined(self._display):
            raise RejectedError("Cancelled. Nothing has changed.")
        return plan

    def _new_override(self, plan: Plan) -> str:
        """Return the override file with the new volumes, or "" if it needs none."""
        if not plan.added:
            return ""
        # The other services of the image need only the folder that its code now names.
        to = [copy.folder for copy in plan.copies if copy.entries and copy.stack]
        shared = {key: folder for key, folder in plan.added.items() if folder in to}
        wanted = dict.fromkeys(plan.services, shared) | {plan.service: plan.added}
        reason = f"{FILE} does not list {OVERRIDE}"
        if self._override in listed_files(self._override.with_name(FILE)):
            try:
                return override_volumes.with_volumes(self._override.read_bytes().decode(), wanted)
            except ValueError as problem:
                reason = f"{os.path.relpath(self._override)}: {problem}"
        entries = "; ".join(
            f"{name}: {key}:{folder}" for name, own in wanted.items() for key, folder in own.items()
        )
        raise RejectedError(
            f"{reason}, so this command cannot add the volumes. Add them to the stack file "
            f"({entries}). Do not deploy that yourself, but run this command again."
        )

    def _released(self, plan: Plan) -> dict[str, Any]:
        dry = self._task.check_mode
        if plan.advice:
            saved = ", ".join(copy.volume for copy in plan.early)
            copied = f"A copy of its present data {'would be' if dry else 'is'} in {saved}."
            lines = [plan.advice, "The task is left as it is.", *([copied] if saved else [])]
            return printing.refuse(self, lines)
        if text := self._new_override(plan):
            if not dry:
                project.rewrite(self._override, project.File(text.encode))
            verb = "would change" if dry else "changed"
            printing.say(self._display, f"{verb} {os.path.relpath(self._override)}")
        if not (dry or self._release(plan)):
            raise RejectedError(
                f"The release failed, and no data is deleted. If {plan.service} was stopped, it "
                "stays so, or runs again without that data. Fix the cause above, and repeat this "
                f"command with -e task={plan.copies[0].task[:12]}. Do not deploy meanwhile."
            )
        return {"changed": True}

    def _release(self, plan: Plan) -> bool:
        rules = self._context.stack.lint
        paths = [path for copy in plan.copies for path in copy.entries or [copy.folder]]
        inputs: dict[str, Any] = {
            "stack_kept": asdict(plan.for_release()),
            "stack_copied_paths": dict.fromkeys(plan.services, paths),
            # This run cannot ask, so the database of another service must reject it.
            "stack_lint_rules": {**rules, "errors": [*rules.get("errors", ()), DATABASE_RULE]},
        }
        return further_run.run(
            "rolling_update",
            partial(printing.say, self._display, quoted=True),
            values=self._context.values,
            own=[*WORDS, *inputs],
            stack=self._stack,
            # Only a changed path needs the edited sources.
            build=str(bool(plan.moves or self._word("tag"))).lower(),
            pull="false",
            probe="false",
            **inputs,
        )

    def _verified(self, plan: Plan, tasks: list[Task]) -> dict[str, Any]:
        new = [task for task in tasks if not task.ended and task.service in plan.services]
        if stale := sorted({one.path for task in new for one in task.items} & set(plan.moves)):
            raise RejectedError(
                f"service {plan.service}: it still writes to {stale[0]}, and does not use the kept "
                f"data in {plan.moves[stale[0]]}. Change that path in the application. Then deploy "
                f"with -e skip_checks={DATABASE_RULE}, which discards what it writes until then."
            )
        kept = ", ".join(copy.volume for copy in plan.copies if copy.stack)
        lines = [f"service {plan.service}: its data is in {kept}."]
        return printing.say(
            self._display, [*lines, "Commit the changed files: every later deploy needs them."]
        )
