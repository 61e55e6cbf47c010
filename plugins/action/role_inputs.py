# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""role_inputs: see the module of that name for its documentation."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.checks.variables import check_inputs
from ..plugin_utils import _compat, printing
from ..plugin_utils.vocabulary import inputs_of

SPEC: dict[str, Any] = {"role": {"type": "str", "required": True}}


class ActionModule(ActionBase):
    """Works on the controller alone."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        given = [*self._task.get_play().vars, *_compat.role_call_variables(self._task)]
        if findings := check_inputs(args["role"], given, inputs_of(args["role"])):
            return printing.refuse(self, [str(finding) for finding in findings])
        return {"changed": False}
