# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_volume_restore: see the module of that name for its documentation.

meta/runtime.yml gives this action to the other modules that copy volumes too.
"""

from typing import Any

from ..module_utils.engine.calls import with_arguments
from ..plugin_utils.backup.zipped_program import zipped_program
from ..plugin_utils.output import printing, progress


class ActionModule(printing.Speaking):
    """Prints the module's events with the host's name, and sends the program that loads dumps."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        options = self._task.args
        arguments = options.get("arguments", {})
        is_staging = self._task.action.endswith("_volume_restore") and options["call"] == "stage"
        volumes = arguments["volumes"] if is_staging else ()
        loads = any(volume.get(key) for volume in volumes for key in ("file", "is_copy", "upgrade"))
        if loads or arguments.get("passwords"):
            self._task.args = with_arguments(options, program=zipped_program())
        with progress.following(self, task_vars, f"{printing.machine(self, task_vars or {})}: "):
            return super().run(tmp, task_vars)
