# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_pgcluster: see the module of that name for its documentation."""

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ..module_utils.engine.calls import with_arguments
from ..module_utils.postgres.creation import LONG_COMMANDS
from ..module_utils.stackfile import databases
from ..plugin_utils.output import printing, progress
from ..plugin_utils.release.inputs import RoleInputs


class ActionModule(printing.Speaking):
    """Derives the passwords on the controller, uploads a dump, and prints progress and result."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        args, task_vars = self._task.args["arguments"], task_vars or {}
        self.says_lines = args["command"] != "status"
        if args["command"] == "provide":
            config = task_vars["stack_plan"]["request"]["config"]
            key = str(RoleInputs(self._templar).value("secret_key"))
            names = [databases.full_name(config["name"], name) for name in config["databases"]]
            passwords = {name: databases.password(name, key) for name in names}
            settings = databases.settings(config["name"], config["databases"])
            self._pass(passwords=passwords, request={**args.get("request", {}), **settings})
        try:
            if args["command"] == "load":
                return self._load(Path(args["dump"]).expanduser(), args["request"], task_vars)
            if args["command"] in LONG_COMMANDS:
                return self._run_with_progress(task_vars)
            return super().run(tmp, task_vars)
        except AnsibleConnectionFailure as error:
            # Report a failure. For an unreachable host, Ansible would skip the `always` section
            # that unlocks the stack.
            refusal = printing.refuse(self, f"{printing.machine(self, task_vars)}: {error}")
            return {**refusal, "is_unreached": True}

    def _pass(self, **arguments: object) -> None:
        self._task.args = with_arguments(self._task.args, **arguments)

    def _run_with_progress(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """The result's lines follow the last events, which `following` prints at its end."""
        self.says_lines = False
        with progress.following(self, task_vars, f"{printing.machine(self, task_vars)}: "):
            result = super().run(None, task_vars)
        if not result.get("failed"):
            printing.say(self._display, result.get("lines") or [])
        return result

    def _load(
        self, dump: Path, request: Mapping[str, object], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        """A dry run comes first, so that only a member that accepts the dump gets the upload."""
        if not (dump.is_file() and os.access(dump, os.R_OK)):
            remedy = "Give a file of pg_dump in the format custom, tar or plain."
            return printing.refuse(self, f"dump: {dump} is not a readable file. {remedy}")
        request = {**request, "dump_bytes": dump.stat().st_size}
        self._pass(dump="", request={**request, "dry": True})
        self.says_lines = bool(self._task.check_mode)
        result = super().run(None, task_vars)
        if self._task.check_mode or result.get("failed") or "lines" not in result:
            return result
        folder = self._make_tmp_path()
        try:
            uploaded = f"{folder}/dump"
            self._pass(dump=uploaded, request={**request, "dry": False})
            progress.event(self._display, f"uploading {dump.name}")
            self._connection.put_file(str(dump.absolute()), uploaded)
            return self._run_with_progress(task_vars)
        finally:
            self._remove_tmp_path(folder, force=True)
