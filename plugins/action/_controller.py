# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_controller: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.engine.signatures import CallError, invoke
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_calls import Controller, find

SPEC: dict[str, Any] = {
    "call": {"type": "str", "required": True},
    "arguments": {"type": "dict", "default": {}},
}


class ActionModule(Controller):
    """Calls the function, and prints why it fails."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self.variables = task_vars
        try:
            return invoke(find(args["call"]), {"controller": lambda: self}, args["arguments"])
        except CallError as error:
            return printing.refuse(self, str(error), False, **error.result)
