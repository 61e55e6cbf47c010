# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the logs or the resource use that the nodes have registered."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...module_utils.diagnostics import stats
from ...module_utils.engine.client import short_name
from ...module_utils.engine.signatures import CallError
from ..output import cluster_reports, printing, reports
from ..output.advice import as_typed
from ..runtime.controller_calls import Controller


def print_logs(
    controller: Controller, *, nodes: Sequence[str], stack: str, service: str, lines: int
) -> Mapping[str, object]:
    report = cluster_reports.of_logs(controller.variables["hostvars"], nodes, stack, service, lines)
    if report.failed:
        raise CallError(*report.lines)
    # Only our advice is rewritten for the monsterstack command, never a container's lines.
    text = [*report.quoted, *map(as_typed, report.lines)]
    return printing.say(controller.display, text, quoted=True)


def print_stats(
    controller: Controller, *, nodes: Sequence[str], stack: str, service: str, report: Path
) -> Mapping[str, object]:
    """`report` is the JSON file to write."""
    results = cluster_reports.responses(controller.variables["hostvars"], nodes)
    service = short_name(stack, service)
    usage = stats.report({node: results.get(node, {}).get("tasks") for node in nodes})
    lines = stats.lines(usage, "_".join(filter(None, (stack, service))))
    if results and (problem := cluster_reports.wrong_name(stack, service, results.values())):
        raise CallError(problem, *lines[1:])
    printed = printing.say(controller.display, lines)
    if problem := reports.write(str(report), json.dumps(usage, indent=2) + "\n"):
        raise CallError(problem)
    return {**printed, **usage}


CALLS = (print_logs, print_stats)
