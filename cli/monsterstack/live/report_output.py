"""Print a report and write its result.json, as the callbacks do for a playbook."""

import contextlib
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import updates
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import as_lines
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import report as postgres
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import (
    cluster_reports,
    reports,
)

from ..collection import BUNDLED, COLLECTION, Invocation, reworded
from ..request import Request
from .inventory import Inventory
from .terminal import note, show

REGISTERED = {
    "_swarm_info": status.REGISTERED,
    "_volume_backup_info": cluster_reports.BACKUPS,
    "_pgcluster": postgres.REGISTERED,
    "_patches": updates.REGISTERED,
    "_containers": cluster_reports.CONTAINERS,
}
TEMPLATE = BUNDLED / COLLECTION / "playbooks/templates/status.html.j2"
FAILED = 2  # Ansible's exit code


class Output:
    """`results` are the modules', by node and module. `left_out` has the causes by node."""

    def __init__(
        self,
        request: Request,
        inventory: Inventory,
        stack: str,
        results: Mapping[str, Mapping[str, Mapping[str, Any]]],
        left_out: Mapping[str, str],
    ) -> None:
        self._result = RunResult(request.command.playbook, "", left_out=sorted(left_out))
        warnings = [f"{node} is unreachable: {cause}" for node, cause in left_out.items()]
        registered: dict[str, dict[str, Any]] = {node: {} for node in results}
        for node, own in results.items():
            for module, result in own.items():
                registered[node][REGISTERED[module]] = result
                self._result.take(module, node, {}, result)
                warnings += result.get("warnings", ())
        report = _report(request, inventory, stack, registered)
        typed = {"stack": stack} if "stack" in request.values else {}
        invocation = Invocation(request.access.repeatable(), typed)
        advice = [reworded(line, invocation) for line in as_lines(report.lines)]
        self._lines, self._has_failed = [*as_lines(report.quoted), *advice], report.failed
        self._warnings = [reworded(text, invocation) for text in dict.fromkeys(warnings)]
        self.text = "\n".join([*self._warnings, *self._lines])

    def print(self, began: float) -> int:
        """Return the exit code of the run that began at this time."""
        seconds, lines, result = time.time() - began, self._lines, self._result
        result.started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(began))
        document = result.document(seconds, False, lines if self._has_failed else [], [])
        problem = reports.write_result(reports.result_file(result.playbook), document)
        for warning in filter(None, [*self._warnings, problem]):
            note(f"[WARNING]: {warning}")
        if self._has_failed:
            lines = [f"Failed after {seconds:.0f} s:", *lines]
        elif nodes := ", ".join(result.left_out):
            lines = [*lines, f"Finished in {seconds:.0f} s. Warning: unreachable nodes: {nodes}."]
        with contextlib.suppress(SystemExit):  # a playbook outlives its reader too
            show("\n".join(lines))
        return FAILED if self._has_failed else 0


def _report(
    request: Request, inventory: Inventory, stack: str, results: cluster_reports.Results
) -> cluster_reports.Report:
    command, values = request.command, request.values
    if command.name == "logs":
        count = int(values.get("lines", command.variables["lines"].usual))
        return cluster_reports.of_logs(results, [*results], stack, values.get("service", ""), count)
    managers = [host.name for host in inventory.hosts if host.is_manager]
    if command.name == "releases":
        return cluster_reports.of_releases(results, managers, stack)
    addresses = {
        host.name: [host.ssh.get("host") or host.name, host.advertised or host.name]
        for host in inventory.hosts
    }
    page = (str(TEMPLATE), str(Path("artifacts/status.html").absolute()))
    return cluster_reports.of_status(results, managers, addresses, inventory.listed, page)
