# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""say: see the module of that name for its documentation."""

from typing import Any

from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "lines": {"type": "raw", "required": True},
    "refuse": {"type": "bool", "default": False},
    "quoted": {"type": "bool", "default": False},
}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], _task_vars: dict[str, Any]) -> dict[str, Any]:
        if args["refuse"] and args["lines"]:
            return printing.refuse(self, args["lines"], quoted=args["quoted"])
        return printing.say(self._display, args["lines"], quoted=args["quoted"])
