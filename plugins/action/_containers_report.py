# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_containers_report: see the module of that name for its documentation."""

import json
from collections.abc import Mapping
from typing import Any

from ..module_utils.diagnostics import stats
from ..module_utils.engine.client import short_name
from ..module_utils.model.api import Api
from ..plugin_utils.output import cluster_reports, printing, reports
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "operation": {"type": "str", "choices": ["logs", "stats"], "required": True},
    "nodes": {"type": "list", "elements": "str", "required": True},
    "stack": {"type": "str", "default": ""},
    "service": {"type": "str", "default": ""},
    "lines": {"type": "int", "default": 200},
    "report": {"type": "path"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what the nodes' tasks registered."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        results, nodes = task_vars["hostvars"], args["nodes"]
        if args["operation"] == "stats":
            return self._stats(args, cluster_reports.responses(results, nodes))
        stack, service = args["stack"], args["service"]
        report = cluster_reports.of_logs(results, nodes, stack, service, args["lines"])
        if report.failed:
            return printing.refuse(self, report.lines)
        # Only our advice is rewritten for the monsterstack command, never a container's lines.
        lines = [*report.quoted, *map(as_typed, report.lines)]
        return printing.say(self._display, lines, quoted=True)

    def _stats(self, args: Api, results: Mapping[str, Api]) -> dict[str, Any]:
        stack, service = args["stack"], short_name(args["stack"], args["service"])
        report = stats.report({node: results.get(node, {}).get("tasks") for node in args["nodes"]})
        lines = stats.lines(report, "_".join(filter(None, (stack, service))))
        if results and (problem := cluster_reports.wrong_name(stack, service, results.values())):
            return printing.refuse(self, [problem, *lines[1:]])
        printed = printing.say(self._display, lines)
        if problem := reports.write(args["report"], json.dumps(report, indent=2) + "\n"):
            return printing.refuse(self, problem)
        return {**printed, **report}
