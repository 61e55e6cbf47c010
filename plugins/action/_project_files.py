# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_files: see the module of that name for its documentation."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import fields
from pathlib import Path
from typing import Any

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive

from ..module_utils.engine import private_files
from ..module_utils.model.findings import Finding, Level
from ..module_utils.stackfile.definition import FILE
from ..plugin_utils.applications.web_service import Hidden
from ..plugin_utils.output import printing
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.output.subcommands import Invocation
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.scaffold import compose_project, example, first_vault, project
from ..plugin_utils.scaffold.application_report import offline_lint
from ..plugin_utils.scaffold.compose_project import Options, Plan

SPEC: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "stack": {"type": "str"},
    **{name: {"type": "str"} for name in ("collection_url", "domain", "email", "service")},
    **{name: {"type": "list", "elements": "str"} for name in ("host", "compose_file", "expose")},
    "port": {"type": "int"},
    **{name: {"type": "bool", "default": False} for name in ("pipeline", "public")},
}
READY = "Next, in {}, run: {}"
READ_FIRST = "Read the warnings above first: a site can start and still be wrong or unsafe."
NOT_READY = (
    "The project is written, but cannot be released yet. Correct the errors above, and in {} run: "
    "ansible-playbook monsterstack.swarm.lint -e offline=true -e stack={}"
)


class ActionModule(ControllerAction):
    """Write a project's missing files on the controller."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        dry = self._task.check_mode
        try:
            folder, plan, must_pass = self._planned(args, task_vars)
            files = first_vault.with_moved_secrets(folder, plan.linted, plan.files)
            ignored = project.ignore(folder / ".gitignore", plan.ignored, dry)
            for file, patterns in plan.docker_ignored.items():
                project.append(file, patterns, dry)
            kept = [name for name in files if os.path.lexists(folder / name)]
            created = [name for name in files if name not in kept]
            for name in () if dry else created:
                project.create(folder / name, files[name])
            is_new_stack = f"stacks/{plan.linted}/{FILE}" in created
            if is_new_stack and dry:
                plan.lines.append("Production would get its own copy of the values, in the vault.")
            elif is_new_stack:
                is_new = "ansible.cfg" in files
                inventory = folder / "inventory" if is_new else Path(task_vars["inventory_dir"])
                told = first_vault.for_new_stack(folder, inventory, plan.linted, is_new, plan.typed)
                plan.lines.extend(told)
            # Last, so that the inventory never lists a stack without its files.
            for name, new in () if dry else plan.replaced.items():
                private_files.rewrite(folder / name, new.content())
        except ValueError as problem:
            return printing.refuse(self, str(problem))
        except OSError as problem:
            text = f"The project cannot be written: {problem}. Fix that and run this again."
            return printing.refuse(self, text)
        lines = [f"{'would create' if dry else 'created'} {name}" for name in created]
        lines += [f"{'would change' if dry else 'changed'} {name}" for name in plan.replaced]
        lines += [f"kept {name}" for name in kept if name not in plan.replaced]
        added = {folder / ".gitignore": ignored, **plan.docker_ignored}
        lines += [
            f"{'would add' if dry else 'added'} to {os.path.relpath(file, folder)}: {' '.join(new)}"
            for file, new in added.items()
            if new
        ]
        printing.say(self._display, lines + plan.lines if plan.linted or not dry else lines)
        changed = bool(created or plan.replaced or any(added.values()))
        result = {"changed": changed, "created": created, "kept": kept}
        if dry or not plan.linted:
            said = {found.problem for found in plan.findings}
            self._warn([*plan.findings, *(f for f in plan.predicted if f.problem not in said)])
        elif obstacle := self._report(folder, plan):
            if must_pass:
                return printing.refuse(self, obstacle) | result
            self._display.warning(as_typed(obstacle))
        return result

    def _planned(
        self, args: Mapping[str, Any], _task_vars: Mapping[str, Any]
    ) -> tuple[Path, Plan, bool]:
        """Return (the project, its plan, whether its lint must pass). Raises ValueError."""
        folder = Path(args["path"]).resolve()
        if folder.exists() and not folder.is_dir():
            raise ValueError(f"dir: {folder} is not a directory. Name another one.")
        # Without servers, the run only completes a project, whose variables may be elsewhere.
        return folder, self._plan(folder, args), bool(args["host"])

    def _report(self, folder: Path, plan: Plan) -> str:
        """Print the lint and the next step. Return why `apply` would fail."""
        passed, output = offline_lint(folder, plan.linted)
        printing.say(self._display, output, quoted=True)
        # A lint that cannot read the stack stops before its own rules.
        self._warn([one for one in plan.findings if one.problem not in " ".join(output)])
        if not passed or any(found.level == Level.ERROR for found in plan.findings):
            return NOT_READY.format(folder, plan.linted)
        has_warnings = plan.findings or any("[WARNING]" in line for line in output)
        printing.say(self._display, [READ_FIRST] if has_warnings else [])
        printing.say(self._display, READY.format(folder, plan.command))
        return ""

    def _warn(self, findings: Sequence[Finding]) -> None:
        for found in findings:
            if found.level == Level.ERROR:
                printing.say(self._display, f"Error: {found}")
            else:
                # Ansible holds its own warnings back until the task ends, after the next step.
                printing.say(self._display, f"[WARNING]: {found}", quoted=True)

    def _plan(self, folder: Path, args: Mapping[str, Any]) -> Plan:
        given = {one.name: args[one.name] for one in fields(Options) if args[one.name]}
        existing, url = compose_project.existing_stack(folder), args["collection_url"]
        stack = project.stack_name(folder, args["stack"] or existing)
        has_pipeline = (folder / "ci/playbook").is_file()
        if given.keys() <= {"public"} and example.is_wanted(folder, stack):
            plan = example.plan(folder, stack, args["public"])
            return compose_project.with_pipeline(plan, folder, stack, url)
        if existing and not given:
            plan = compose_project.existing(folder, existing)
        elif has_pipeline and not given:
            # A project around a stack file for Swarm has the pipeline's lists in its root.
            return Plan(project.pipeline(folder, stack, url), compose_project.IGNORED)
        else:
            plan = compose_project.new(folder, stack, Options(**given), self._ask)
        if args["pipeline"] or has_pipeline:
            return compose_project.with_pipeline(plan, folder, stack, url)
        if url:
            raise ValueError("collection_url: only a pipeline uses it. Add -e pipeline=true.")
        return plan

    def _ask(self, question: str) -> str:
        """Return the answer, or "" if nothing is asked. Raises ValueError after Ctrl-C."""
        invocation = Invocation.current()
        if invocation and invocation.yes:
            return ""
        try:
            answer = self._display.prompt_until(question, private=isinstance(question, Hidden))
        except AnsiblePromptNoninteractive:
            return ""
        except AnsiblePromptInterrupt:
            raise ValueError("Cancelled. Nothing was written.") from None
        self._display.display("")  # Ansible does not echo the Enter key
        return str(answer.decode(errors="replace"))
