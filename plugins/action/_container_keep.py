# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_container_keep: see the module of that name for its documentation."""

from functools import partial
from typing import Any

from ..module_utils.engine import lock
from ..module_utils.volumes.container_data import keep_command
from ..plugin_utils import _compat
from ..plugin_utils.output import printing
from ..plugin_utils.release import further_run
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.variables import Variables

SPEC: dict[str, Any] = {
    "stack": {"type": "str", "required": True},
    "services": {"type": "list", "elements": "str", "required": True},
}


class ActionModule(ControllerAction):
    """Starts a further run, or names its command if that cannot work."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        stack, services = args["stack"], args["services"]
        service = services[0] if len(services) == 1 else ""
        if _can_run() and self._keep(stack, service, task_vars):
            return {"changed": True}
        command = keep_command(stack, service)
        return printing.refuse(self, f"The data is not kept yet. To keep it, run: {command}")

    def _keep(self, stack: str, service: str, task_vars: dict[str, Any]) -> bool:
        chosen: dict[str, Any] = {"service": service} if service else {}
        return further_run.run(
            "volume_keep",
            partial(printing.say, self._display, quoted=True),
            values=Variables(self._templar, task_vars),
            own=list(_compat.extra_variables()),
            stack=stack,
            **chosen,
        )


def _can_run() -> bool:
    """Return whether a further run does not wait for this run's lock."""
    return lock.CLUSTER not in RunLocks(_compat.controller_pid()).names
