# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add the controller's part to host_info: its clock, the distributions, and the stacks' facts."""

import json
import time
from collections.abc import Mapping
from typing import Any

from ..module_utils.engine import envelope
from ..module_utils.engine.observation import RecordedEngine
from ..module_utils.model.registries import image_in
from ..module_utils.model.run import flag
from ..module_utils.preflight import stack_facts
from ..module_utils.preflight.stack_requests import Recording
from ..plugin_utils.output.printing import machine, refuse, say, told
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.distributions import is_supported
from ..plugin_utils.preflight.skip_checks import RECOVERS
from ..plugin_utils.release import recordings
from ..plugin_utils.runtime import node_cache
from ..plugin_utils.runtime.left_out import Skipping
from ..plugin_utils.runtime.tags import selects


class ActionModule(Skipping):
    """Runs the module, which changes nothing on the host."""

    _requires_connection = True

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        node_cache.use(self)
        variables = task_vars or {}
        result = self.unless_unreachable(lambda: self._gather(variables), variables)
        return {**result, "skippable": True} if self.may_skip(variables) else result

    def may_skip(self, task_vars: Mapping[str, Any]) -> bool:
        """Allow skipping the host unless the run applies a role, which needs every node."""
        roles = self._templar.template(task_vars.get("preflight_roles", []))
        applies = any(selects(role, self._task.tags, task_vars) for role in roles)
        return super().may_skip(task_vars) and not applies

    def _gather(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self._run_timed(task_vars, 0)
        seconds = self._task.args.get("cloud_init_within")
        if seconds and result.get("busy", {}).get("cloud_init"):
            name = task_vars.get("inventory_hostname")
            say(self._display, f"{name}: waiting for cloud-init to finish, up to {seconds} s.")
            result = self._run_timed(task_vars, seconds)
            if result.get("busy", {}).get("cloud_init"):
                return refuse(
                    self,
                    f"{name}: cloud-init has not finished after {seconds} s. 'cloud-init status "
                    "--long' on that host shows what it waits for.",
                )
        return told(self, result, task_vars)

    def _run_timed(self, task_vars: dict[str, Any] | None, wait: int) -> dict[str, Any]:
        """Run the module between two clock readings, which bound the host's clock skew."""
        key = envelope.new_key()
        args = {**self._task.args, "cloud_init_within": wait, "envelope_key": key}
        if args.get("for_release"):
            args |= self._release_options(task_vars or {})
        if (args.get("for_release") or args.get("releases")) and node_cache.environment(self):
            args["cache"] = {node_cache.FOLDER: node_cache.SOURCE}
        before = time.time()
        result: dict[str, Any] = self._execute_module(module_args=args, task_vars=task_vars)
        result["controller_before"] = before
        result["controller_after"] = time.time()
        if "os" in result:
            result["os"]["supported"] = is_supported(result["os"])
        if sealed := result.pop("recording", None):
            result |= facts_of(envelope.unseal(sealed, key))
            if args.get("releases"):
                recordings.keep(machine(self, task_vars or {}), sealed)
                result[recordings.FACT] = key
        return result

    def _release_options(self, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Name the images that the run may build. A recovery may ask about any image."""
        if flag(task_vars, RECOVERS):
            return {"for_release": False}
        context = Context(self._loader, self._templar, task_vars)
        builds = [
            f"{image_in(context.run.image_prefix, build['repository'])}:{inputs['tag']}"
            for inputs in context.stacks.values()
            for build in inputs["build"].values()
        ]
        return {"builds": builds}


def facts_of(recording: Recording) -> dict[str, Any]:
    """Return the facts about stacks in JSON's types, like the rest of the module's result."""
    engine = RecordedEngine(recording["responses"], recording["now"])
    return dict(json.loads(json.dumps(stack_facts.summarise(engine, recording["stacks"]))))
