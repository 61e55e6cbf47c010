# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_files: see the module of that name for its documentation."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils import printing, project
from ..plugin_utils.subcommands import Invocation

SPEC: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "stack": {"type": "str"},
    "collection_url": {"type": "str"},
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
            stack = project.stack_name(folder, args["stack"])
            files = project.files(folder, stack, args["collection_url"])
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
        lines += [f"The project {folder} has the stack {stack}.", *NEXT] if not dry else []
        if not dry and not Invocation.current():
            lines.append(SHORT_FORM)
        printing.say(self._display, lines)
        # An existing .gitignore is kept, so it may let the password into the repository.
        if ".gitignore" in kept:
            self._warn_unless_ignored(folder / ".gitignore")
        return {"changed": bool(created), "created": created, "kept": kept}

    def _warn_unless_ignored(self, file: Path) -> None:
        text = file.read_text("utf-8", "replace") if file.is_file() else ""
        if missing := [n for n in (project.PASSWORD, "credentials", "backups") if n not in text]:
            lines = ", ".join(f"/{name}" for name in missing)
            self._display.warning(f"Add these secrets to {file} before you commit: {lines}")
