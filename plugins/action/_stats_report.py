# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_stats_report: see the module of that name for its documentation."""

from __future__ import annotations

import json
from typing import Any

from ..module_utils.diagnostics import stats
from ..plugin_utils.output import printing, reports
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "nodes": {"type": "list", "elements": "str", "required": True},
    "wanted": {"type": "str", "default": ""},
    "report": {"type": "path"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what the nodes' tasks registered."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars = task_vars["hostvars"]
        found = stats.report(
            {node: hostvars[node].get(stats.REGISTERED, {}).get("tasks") for node in args["nodes"]}
        )
        known = [hostvars[node].get(stats.REGISTERED, {}).get("exists") for node in args["nodes"]]
        if False in known and not any(known):
            text = f"No node knows a stack or service {args['wanted']}."
            return printing.refuse(self, [f"{text} Check its name.", *stats.lines(found)[1:]])
        printed = printing.say(self._display, stats.lines(found, args["wanted"]))
        text = json.dumps(found, indent=2) + "\n"
        if args["report"] and (problem := reports.write(args["report"], text)):
            return printing.refuse(self, problem)
        return {**printed, **found}
