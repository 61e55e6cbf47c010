# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_upgrade_release: see the module of that name for its documentation."""

import json
from functools import partial
from typing import Any

from ..module_utils.lint.database_versions import RULE
from ..module_utils.model.check_names import VARIABLE as SKIP_CHECKS
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.release import further_run
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {"trial": {"type": "bool", "default": False}}
AS_IT_RUNS = {"build": "false", "pull": "false", "probe": "false"}


class ActionModule(ControllerAction):
    """Starts a further run of rolling_update.yml."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        context = Context(self._loader, self._templar, task_vars)
        variables: dict[str, Any] = {**AS_IT_RUNS, "stack": context.run.stack}
        run = partial(further_run.run, "rolling_update", values=context.values, own=["service"])
        show = partial(printing.say, self._display, quoted=True)
        if not args["trial"]:
            if run(show, **variables):
                return {"changed": json.loads(further_run.RELEASE_RESULT.read_bytes())["changed"]}
            text = "The database runs in its new version, but the release has failed."
            return printing.refuse(self, f"{text} Fix the cause above, and run rolling_update.yml.")
        lines: list[str] = []
        variables[SKIP_CHECKS] = ",".join([*skip_checks(self._templar, task_vars), RULE])
        if run(lines.append, more=["--check"], **variables):
            return {"changed": False}
        show(lines)
        return printing.refuse(self, "The release would fail, as above. Nothing was changed.")
