# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_absent: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.engine import lock
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.output.printing import Speaking
from ..plugin_utils.release.run_locks import RunLocks


class ActionModule(Speaking):
    """Records that the stack's lock was removed with the stack, so unlocking needs no call."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        result, args = super().run(tmp, task_vars), self._task.args
        is_removed = "removed" in result and not self._task.check_mode
        if is_removed and args["call"] == "remove_stack":
            RunLocks(controller_pid()).released(lock.config_name(args["arguments"]["stack"]))
        return result
