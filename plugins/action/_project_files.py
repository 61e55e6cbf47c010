# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_files: see the module of that name for its documentation."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import fields
from pathlib import Path
from typing import Any

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.plugins.action import ActionBase

from ..plugin_utils import application_project, printing, project
from ..plugin_utils.application_project import Options, Plan
from ..plugin_utils.subcommands import Invocation

SPEC: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "stack": {"type": "str"},
    **{name: {"type": "str"} for name in ("collection_url", "domain", "email", "service")},
    **{name: {"type": "list", "elements": "str"} for name in ("host", "compose_file")},
    "port": {"type": "int"},
    "pipeline": {"type": "bool", "default": False},
}
NEXT = (
    "Next, in that directory:",
    "1. Write your servers' addresses into inventory/hosts.yml.",
    "2. Set ansible_user and domain in inventory/group_vars/all/cluster.yml.",
    "3. Run: ansible-playbook monsterstack.swarm.site",
)
SHORT_FORM = "   With the monsterstack command (see README.md): monsterstack apply"


class ActionModule(ActionBase):
    """Write a project's missing files on the controller."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        folder, dry = Path(args["path"]).resolve(), self._task.check_mode
        try:
            if folder.exists() and not folder.is_dir():
                raise ValueError(f"dir: {folder} is not a directory. Name another one.")
            plan = self._plan(folder, args)
            files = plan.files
            ignored = project.ignore(folder / ".gitignore", plan.ignored, dry)
            kept = [name for name in files if os.path.lexists(folder / name)]
            created = [name for name in files if name not in kept]
            for name in () if dry else created:
                project.create(folder / name, files[name])
        except ValueError as problem:
            return printing.refuse(self, str(problem))
        except OSError as problem:
            text = f"The project cannot be written: {problem}. Fix that and run this again."
            return printing.refuse(self, text)
        lines = [f"{'would create' if dry else 'created'} {name}" for name in created]
        lines += [f"kept {name}" for name in kept]
        if ignored:
            lines.append(f"{'would add' if dry else 'added'} to .gitignore: {' '.join(ignored)}")
        printing.say(self._display, lines if dry else lines + plan.lines)
        for warning in plan.warnings:
            self._display.warning(warning)
        # An existing .gitignore is kept, so it may let the password into the repository.
        if ".gitignore" in kept:
            self._warn_unless_ignored(folder / ".gitignore")
        return {"changed": bool(created or ignored), "created": created, "kept": kept}

    def _plan(self, folder: Path, args: Mapping[str, Any]) -> Plan:
        given = {one.name: args[one.name] for one in fields(Options) if args[one.name]}
        existing, url = application_project.existing_stack(folder), args["collection_url"]
        stack = project.stack_name(folder, args["stack"] or existing)
        if given:
            plan = application_project.new(folder, stack, Options(**given), self._ask)
        elif existing:
            plan = Plan({}, lines=[f"The project {folder} has the stack {existing}."])
        else:
            lines = [f"The project {folder} has the stack {stack}.", *NEXT]
            lines += [] if Invocation.current() else [SHORT_FORM]
            return Plan(project.files(folder, stack, url), lines=lines)
        if args["pipeline"] or (folder / "ci/playbook").is_file():
            return application_project.with_pipeline(plan, folder, stack, url)
        if url:
            raise ValueError("collection_url: only a pipeline uses it. Add -e pipeline=true.")
        return plan

    def _ask(self, question: str) -> str:
        try:
            return str(self._display.prompt_until(question).decode(errors="replace"))
        except (AnsiblePromptInterrupt, AnsiblePromptNoninteractive):
            return ""

    def _warn_unless_ignored(self, file: Path) -> None:
        text = file.read_text("utf-8", "replace") if file.is_file() else ""
        if missing := [n for n in (project.PASSWORD, "credentials", "backups") if n not in text]:
            lines = ", ".join(f"/{name}" for name in missing)
            self._display.warning(f"Add these secrets to {file} before you commit: {lines}")
