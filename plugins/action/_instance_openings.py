# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_instance_openings: see the module of that name for its documentation."""

from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.engine.calls import with_arguments
from ..module_utils.model.check_names import VARIABLE, skipped
from ..module_utils.model.findings import Finding, Level
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.stackfile.selection import entry_of


class ActionModule(ActionBase):
    """Gives the module the instance's entry, and applies `skip_checks` to its findings."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        stack = self._task.args["arguments"]["stack"]
        args = with_arguments(self._task.args, outside=bool(entry_of(stack, self._templar).outside))
        result = self._execute_module(module_args=args, task_vars=task_vars)
        if result.get("failed"):
            return printing.told(self, result, task_vars)
        skipping = skip_checks(self._templar, task_vars or {})
        found = skipped(map(Finding.from_json, result["openings"]), skipping)
        if not (errors := [finding for finding in found if finding.level is Level.ERROR]):
            return printing.say(self._display, [finding.with_rule() for finding in found])
        lines = [f"{stack} does not get production's data:", *map(Finding.with_rule, errors)]
        if rules := {error.rule for error in errors if error.rule}:
            option = f"-e {VARIABLE}={','.join(sorted({*rules, *skipping}))}"
            lines.append(f"Only if that is safe for this data, add {option}")
        return printing.refuse(self, lines)
