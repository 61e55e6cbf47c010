# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_smoke_outage: see the module of that name for its documentation."""

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.probe import outage
from ..plugin_utils.runtime import left_out

SPEC: dict[str, Any] = {
    name: {"type": "dict", "required": True} for name in ("result", "smoke", "hosts")
}


class ActionModule(ActionBase):
    """Asks the task's host, a manager, which nodes are down."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        result, hosts = args["result"], args["hosts"]
        if not (hosts and outage.has_unanswered(result)):
            return {"changed": False, "result": result}
        swarm = self._execute_module(
            "monsterstack.swarm._swarm_info", {"call": "read"}, task_vars=task_vars
        )
        down = outage.down_nodes(swarm.get("nodes", ()), hosts)
        return {
            "changed": False,
            "result": outage.without_nodes(result, args["smoke"], down),
            left_out.KEY: dict.fromkeys(down, "Swarm reports it as down."),
        }
