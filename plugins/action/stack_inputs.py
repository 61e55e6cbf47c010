# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_inputs: see the module of that name for its documentation."""

from __future__ import annotations

from typing import Any

from ..module_utils.records.rollback import MissingReleaseError
from ..plugin_utils.output import printing
from ..plugin_utils.release import stack_inputs
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.stackfile.selection import DefinitionError

SPEC: dict[str, Any] = {
    "stacks": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "file": {"type": "path", "required": True},
            "folder": {"type": "path", "required": True},
        },
    },
    "asked": {
        "type": "dict",
        "default": {},
        "apply_defaults": True,
        "options": {
            "tag": {"type": "raw"},
            "services": {"type": "list", "elements": "str", "default": []},
            "scaled": {"type": "bool", "default": False},
            "load": {"type": "bool", "default": False},
            "pull": {"type": "bool", "default": False},
            "recorded": {"type": "bool", "default": False},
            "release": {"type": "raw"},
        },
    },
    "running": {"type": "dict", "default": {}},
}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            stacks = stack_inputs.take(self._loader, self._templar, task_vars, **args)
        except MissingReleaseError as problem:
            return printing.refuse(self, str(problem))
        except DefinitionError as problem:
            return printing.refuse(self, problem.message)
        stack_inputs.announce(self._display, stacks)
        # The callbacks minimal and oneline would print the result, with environments' passwords.
        return {"changed": False, "stacks": stacks, "_ansible_no_log": True}
