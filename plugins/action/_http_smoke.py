# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""http_smoke: see the module of that name for its documentation."""

import time
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.probe import filtered, smoke
from ..plugin_utils import _compat
from ..plugin_utils.edge import wait as edge_wait
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.output.printing import UNPRINTED, machine, told
from ..plugin_utils.probe import filtered_ports

PAUSE = 2.0  # seconds between two scans while a port is closed from inside too
LEAST_SECONDS = 5  # for the requests, however long the ports took to open


class ActionModule(ActionBase):
    """Sends the requests from the controller or the host, and prints any failures."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        # A form may contain a password, which must stay out of the host's journal.
        task_vars = {**(task_vars or {}), "ansible_no_target_syslog": True}
        _validation, args = self.validate_argument_spec(argument_spec=smoke.SPEC)
        if args["edge"]:
            edge_wait.wait(task_vars)
        if args["asked_from"] == "controller":
            result = self._from_here(args, task_vars)
        else:
            result = self._execute_module(module_args=dict(args), task_vars=task_vars)
        if result.get("findings") and _compat.is_rescued(self._task):  # the rescue reports them
            return {**result, "findings": list(map(as_typed, result["findings"])), UNPRINTED: True}
        return told(self, result, task_vars)

    def _from_here(self, args: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Request reachable targets from the controller, and filtered ones from the host."""
        if not args["inside"]:
            return smoke.look(args)
        deadline = time.monotonic() + args["timeout"]
        while True:
            outside, found = filtered_ports.find(self, args, task_vars)
            left = deadline - time.monotonic()
            if set(filtered.closed(outside)) <= set(found.targets) or left < PAUSE:
                break
            time.sleep(PAUSE)
        args = {**args, "timeout": max(int(left), min(LEAST_SECONDS, args["timeout"]))}
        if not found.targets:
            return smoke.look(args)
        given = {**filtered.narrowed(args, found.inside.values()), "asked_from": "host"}
        other = self._execute_module(module_args=given, task_vars=task_vars)
        if "results" not in other:
            return dict(other)
        filtered_ports.name_once(found, args["port"], machine(self, task_vars))
        rest = [target for target in outside if target not in found.targets]
        results = [*smoke.look(filtered.narrowed(args, rest))["results"], *other["results"]]
        more = {"inside": other["results"], "filtered": found.targets}
        return {**smoke.outcome(results, args["port"]), **more}
