# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""role_inputs: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.preflight.variables import check_inputs
from ..plugin_utils import _compat
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.vocabulary import inputs_of

SPEC: dict[str, Any] = {"role": {"type": "str", "required": True}}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], _task_vars: dict[str, Any]) -> dict[str, Any]:
        given = [*self._task.get_play().vars, *_compat.role_call_variables(self._task)]
        if findings := check_inputs(args["role"], given, inputs_of(args["role"])):
            return printing.refuse(self, [str(finding) for finding in findings])
        return {"changed": False}
