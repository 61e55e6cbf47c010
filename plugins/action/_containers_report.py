# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_containers_report: see the module of that name for its documentation."""

import json
from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import Any

from ..module_utils.diagnostics import containers, logs, stats
from ..module_utils.engine.client import short_name
from ..module_utils.model.api import Api
from ..plugin_utils.output import printing, reports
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
REGISTERED = "__containers"
JOB_ADVICE = "For a scheduled job: ansible-playbook playbooks/jobs.yml -e do=logs -e job=NAME"


class ActionModule(ControllerAction):
    """Works on the controller alone, from what the nodes' tasks registered."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        results = {}
        for node in args["nodes"]:
            result = task_vars["hostvars"][node].get(REGISTERED, {})
            if "has_containers" in result:
                results[node] = result
        if args["operation"] == "logs":
            return self._logs(args, results)
        return self._stats(args, results)

    def _logs(self, args: Api, results: Mapping[str, Api]) -> dict[str, Any]:
        stack, service = args["stack"], args["service"]
        lines, notes = [], []
        for result in results.values():
            lines += result["lines"]
            notes += result["notes"]
        if silent := [node for node in args["nodes"] if node not in results]:
            notes.append(f"Skipped, because they do not respond: {', '.join(silent)}.")
        if not results:
            return printing.refuse(self, notes)
        if service and not any(result["has_containers"] for result in results.values()):
            notes.insert(0, JOB_ADVICE)
        if problem := _wrong_name(stack, service, results.values()):
            return printing.refuse(self, [problem, *notes])
        newest = logs.newest(lines, args["lines"])
        width = max((len(line["task"]) for line in newest), default=0)
        rows = [f"{logs.prefix(line, width)} {line['text']}" for line in newest]
        rows = rows or [f"Nothing matches in the logs of {service or stack}."]
        # Only our advice is rewritten for the monsterstack command, never a container's lines.
        return printing.say(self._display, [*rows, *map(as_typed, notes)], quoted=True)

    def _stats(self, args: Api, results: Mapping[str, Api]) -> dict[str, Any]:
        stack, service = args["stack"], short_name(args["stack"], args["service"])
        report = stats.report({node: results.get(node, {}).get("tasks") for node in args["nodes"]})
        lines = stats.lines(report, "_".join(filter(None, (stack, service))))
        if results and (problem := _wrong_name(stack, service, results.values())):
            return printing.refuse(self, [problem, *lines[1:]])
        printed = printing.say(self._display, lines)
        if problem := reports.write(args["report"], json.dumps(report, indent=2) + "\n"):
            return printing.refuse(self, problem)
        return {**printed, **report}


def _wrong_name(stack: str, service: str, results: Iterable[Api]) -> str:
    known: dict[str, set[str]] = defaultdict(set)
    for result in results:
        if result["has_containers"]:
            return ""
        for known_stack, services in result["known"].items():
            known[known_stack].update(services)
    return containers.wrong_name(stack, service, known)
