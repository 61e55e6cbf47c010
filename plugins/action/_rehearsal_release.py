# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_rehearsal_release: see the module of that name for its documentation."""

import json
from functools import partial
from typing import Any

from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release import further_run
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {"snapshot": {"default": ""}, "from_cluster": {"default": ""}}
REPEATS_JOBS = "stack_repeats_jobs"


class ActionModule(ControllerAction):
    """Starts the two runs of a rehearsal."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        context = Context(self._loader, self._templar, task_vars)
        stack, show = context.run.stack, partial(printing.say, self._display, quoted=True)
        run = partial(further_run.run, show=show, values=context.values, stack=stack)
        choice = {name: args[name] for name in SPEC if args[name]}
        if not run(
            "volume_load", own=[REPEATS_JOBS], again="true", stack_repeats_jobs=True, **choice
        ):
            return printing.refuse(self, f"The rehearsal has failed: {stack} did not get the data.")
        own = [REPEATS_JOBS, *choice]
        if not run("rolling_update", own=own, probe="false", stack_repeats_jobs=True):
            text = f"The rehearsal has failed: the release does not work in {stack}."
            return printing.refuse(self, f"{text} Production is unchanged.")
        releases = json.loads(further_run.RELEASE_RESULT.read_bytes())["releases"]
        services: dict[str, Any] = next(
            (one["services"] for one in releases if one["stack"] == stack), {}
        )
        seconds = {name: result["seconds"] for name, result in services.items()}
        return {"changed": True, "seconds": seconds}
