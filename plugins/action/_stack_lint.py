# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_lint: see the module of that name for its documentation."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleOptionsError
from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.lint import runner as lint
from ..module_utils.lint import swarmkit
from ..module_utils.model.check_names import rejections
from ..module_utils.preflight.definition_keys import check_lint
from ..module_utils.release import jobs
from ..module_utils.stackfile import compose
from ..module_utils.stackfile.compose_values import ComposeError
from ..plugin_utils.output import lint_report, printing
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.stackfile.selection import listed_stacks


class ActionModule(printing.Speaking):
    """Reports the module's findings, or lints against the inventory if there is no swarm."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        given = self._task.args
        planned = boolean(given.get("inventory", False), strict=False)
        result = self._planned(task_vars or {}) if planned else super().run(tmp, task_vars)
        if result.get("failed"):
            return result
        if problem := lint_report.publish(self._display, given, planned, result):
            return printing.refuse(self, problem)
        if result["errors"] and boolean(given.get("fail", True), strict=False):
            # Return only what Ansible itself prints; the rest has been printed already.
            return printing.refuse(self, result["errors"], warnings=result.get("warnings", []))
        if planned:
            printing.say(self._display, [f"Error: {text}" for text in result["errors"]])
        return result

    def _planned(self, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Lint against the swarm that the inventory describes, and return the result."""
        _validation, args = self.validate_argument_spec(argument_spec=lint.SPEC)
        wishes = {key: args[key] for key in lint.WISHES}
        if wrong := rejections("stack-files", check_lint("lint", wishes)):
            return printing.refuse(self, wrong)
        swarm = lint.of_inventory(task_vars, args["pins"])
        with suppress(AnsibleOptionsError):  # preflight reports an invalid list
            listed = listed_stacks(task_vars, self._templar)
            swarm = replace(swarm, stacks=frozenset(one.name for one in listed))
        stack, document, volumes = args["stack"], args["compose"], args["volumes"]
        try:
            if volumes is None:
                found = lint.lint(compose.parse(document), stack, swarm)
            else:
                found = lint.planned_findings(stack, document, swarm, volumes, args["jobs"])
            lasting, before = jobs.split(document, args["jobs"])
            whole = {**lasting, "services": {**lasting["services"], **before}}
            found += swarmkit.check(stack, whole, swarm.free, subnet_size=_subnet_size(task_vars))
        except ComposeError as problem:
            text = f"the stack {stack} cannot be checked: {problem}"
            return printing.refuse(self, rejections("stack-files", [text]))
        skip = skip_checks(self._templar, task_vars)
        judged = lint.judge(found, wishes, args["remarks"], skip, force=args["force"])
        result = lint.outcome(judged)
        return {"changed": False, "room": [], **result}


def _subnet_size(task_vars: Mapping[str, Any]) -> int | None:
    """Return the inventory's prefix length for new networks; None unless it is a number."""
    size = str(task_vars.get("swarm_subnet_size", 24))
    return int(size) if size.isdecimal() and int(size) <= 32 else None
