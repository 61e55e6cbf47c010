# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_verdict: see the module of that name for its documentation."""

from typing import Any

from ..plugin_utils.edge import wait as edge_wait
from ..plugin_utils.output import progress
from ..plugin_utils.preflight.skip_checks import is_return
from ..plugin_utils.release.run_locks import OwnedAction
from ..plugin_utils.release.secret_mask import SecretMask, with_masked_logs


class ActionModule(OwnedAction):
    """Prints the module's events, and masks Swarm secrets, whose values no manager reveals."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        settled: dict[str, Any] | None = self._task.args.get("settled")
        has_routes = self._task.args.get("routes") is not None
        if settled and not has_routes:
            return settled
        self._variables = task_vars or {}
        mask = SecretMask(self._templar, self._variables, self._display)
        if has_routes:
            edge_wait.wait(self._variables)
            if is_return(self._variables):
                self._task.args["routes"] = {**self._task.args["routes"], "is_return": True}
        with progress.following(self, task_vars, mask=mask):
            result = super().run(tmp, task_vars)
        return with_masked_logs(result, mask)
