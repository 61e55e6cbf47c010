# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_pgcluster: see the module of that name for its documentation."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ..module_utils.model import databases
from ..plugin_utils import printing
from ..plugin_utils.release_inputs import RoleInputs


class ActionModule(printing.Speaking):
    """Derives the passwords on the controller, and prints the command's result."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        args, task_vars = self._task.args, task_vars or {}
        self.says_lines = args["command"] != "status"
        if args["command"] == "provide":
            config = task_vars["stack_plan"]["request"]["config"]
            key = str(RoleInputs(self._templar).value("secret_key"))
            names = [databases.full_name(config["name"], name) for name in config["databases"]]
            args["passwords"] = {name: databases.password(name, key) for name in names}
            settings = databases.settings(config["name"], config["databases"])
            args["request"] = {**args.get("request", {}), **settings}
        try:
            return super().run(tmp, task_vars)
        except AnsibleConnectionFailure as error:
            # After an unreachable host, no `always` would unlock the stack.
            return printing.refuse(self, f"{printing.machine(self, task_vars)}: {error}")
