# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_postgres_upgrade: see the module of that name for its documentation."""

import json
from functools import partial
from typing import Any

from ..module_utils.postgres import upgrade
from ..plugin_utils.databases.postgres import versioned_env
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release import further_run
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "versions": {"type": "list", "elements": "int", "required": True},
    "image": {"type": "str", "required": True},
}
# The copy takes as long as the data needs. definition.yml reads the second variable.
WITH_COPY: dict[str, Any] = {"stack_timeout": 86400, "postgres_is_upgrade": True}
FAILED = (
    "The upgrade has failed, as above. No data is lost. Correct the cause, and run this command "
    "again. Until then, doctor.yml shows whether the databases are still closed."
)


class ActionModule(ControllerAction):
    """Releases the stack with the upgrade's job, and then as it usually runs."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        values = Context(self._loader, self._templar, task_vars).values
        env = versioned_env(values.templar, values.get("postgres_env") or {})
        try:
            plan = upgrade.plan(env, args["versions"], args["image"])
        except ValueError as problem:
            return printing.refuse(self, str(problem))
        show = partial(printing.say, self._display, quoted=True)
        variables: dict[str, Any] = {"stack": "postgres", "tag": plan.tag, "probe": "false"}
        run = partial(further_run.run, "rolling_update", show, values=values, own=["service"])
        if plan.is_due and not run(**variables, **WITH_COPY):
            return printing.refuse(self, FAILED)
        if plan.is_due and self._task.check_mode:
            return {"changed": True}
        if not run(**variables):
            return printing.refuse(self, FAILED)
        printing.say(self._display, f"The stack postgres runs PostgreSQL {plan.version}.")
        is_changed = plan.is_due or json.loads(further_run.RELEASE_RESULT.read_bytes())["changed"]
        return {"changed": is_changed}
