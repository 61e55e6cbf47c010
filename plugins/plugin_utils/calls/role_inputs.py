# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject misspelt inputs of a role: Ansible checks no names under `vars`."""

from ...module_utils.engine.signatures import CallError
from ...module_utils.preflight.variables import check_inputs
from .. import _compat
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import inputs_of


def check(controller: Controller, *, role: str) -> None:
    """Evaluates no value. The inventory's variables are not checked: they may be another's."""
    given = [*controller.task.get_play().vars, *_compat.role_call_variables(controller.task)]
    if findings := check_inputs(role, given, inputs_of(role)):
        raise CallError(*map(str, findings))


CALLS = (check,)
