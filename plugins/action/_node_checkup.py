# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node_checkup: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.engine.calls import with_arguments
from ..plugin_utils.output import printing


class ActionModule(printing.Speaking):
    """Runs the module, and gives it the path of the results file for the argument `job`."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        # The module waits on the node. Polling with async_status starts Python for every attempt.
        if job := self._task.args.get("arguments", {}).get("job"):
            folder = self.get_shell_option("async_dir", default="~/.ansible_async")
            path = f"{folder}/{str(job).rpartition('/')[2]}"
            self._task.args = with_arguments(self._task.args, job=path)
        return super().run(tmp, task_vars)
