# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the CIS checks of all nodes as one table."""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail

from ...module_utils.diagnostics import audit
from ...module_utils.engine.signatures import CallError
from ..output import printing, reports
from ..runtime.controller_calls import Controller

# The variable in which the nodes' tasks have registered cis_checks.
REGISTERED = "__cis_checks"
FAILED = "These requirements are not met by the nodes or services that follow each:"
REMEDY = "docs/security.md shows how to harden a service, and how to add an exception."


def print_table(
    controller: Controller, *, nodes: Sequence[str], exceptions: Mapping[str, Any], file: Path
) -> Mapping[str, object]:
    """Fails if a check fails that has no exception."""
    hostvars = controller.variables["hostvars"]
    found = {name: (hostvars[name].get(REGISTERED) or {}).get("checks") for name in nodes}
    try:
        table = audit.table(found, exceptions)
    except ValueError as error:
        raise AnsibleActionFail(f"audit_exceptions: {error}") from error
    if not table["nodes"]:
        raise CallError("No node could be audited. playbooks/doctor.yml shows the cause.")
    counts = ", ".join(f"{count} {result}" for result, count in table["counts"].items())
    summary = f"{counts} on {', '.join(table['nodes'])}"
    printed = printing.say(controller.display, [table["markdown"], summary])
    if not controller.check_mode and (problem := reports.write(str(file), table["markdown"])):
        raise CallError(problem)
    if table["failed"]:
        raise CallError(FAILED, *table["failed"], REMEDY)
    # The report changes no host, so the task is never `changed`.
    return {**printed, "rows": table["rows"], "counts": table["counts"]}


CALLS = (print_table,)
