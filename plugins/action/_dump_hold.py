# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_dump_hold: see the module of that name for its documentation."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from ..plugin_utils.output import printing, progress
from ..plugin_utils.runtime import left_out


class ActionModule(left_out.Skipping):
    """Prints that the job waits. A node that has gone down does not fail the release."""

    def may_skip(self, _task_vars: Mapping[str, Any]) -> bool:
        return True

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        variables = task_vars or {}
        node = printing.machine(self, variables)
        with progress.following(self, variables, f"{node}: "):
            # `following` has replaced this method, to print the events that the result brings.
            call = partial(self._execute_module, task_vars=variables)
            result = self.unless_unreachable(call, {**variables, "inventory_hostname": node})
        if not result.get("failed"):
            return result
        if not self._task.args["arguments"].get("services"):
            self._display.warning(f"{node}: its next dump may wait 15 minutes: {result.get('msg')}")
            return {"changed": False}
        # The rescue of a task with a loop does not get the message.
        printing.say(self._display, f"{node}: {result.get('msg')}")
        return result
