# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""cis_report: see the module of that name for its documentation."""

from typing import Any

from ansible.errors import AnsibleActionFail

from ..module_utils.diagnostics import audit
from ..plugin_utils.output import printing, reports
from ..plugin_utils.runtime.controller_action import ControllerAction

# The variable in which the nodes' tasks have registered cis_checks.
REGISTERED = "__cis_checks"
FAILED = "These requirements are not met by the nodes or services that follow each:"
REMEDY = "docs/security.md shows how to harden a service, and how to add an exception."

SPEC: dict[str, Any] = {
    "nodes": {"type": "list", "elements": "str", "required": True},
    "exceptions": {"type": "dict", "default": {}},
    "file": {"type": "path"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what the nodes' tasks registered."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars = task_vars["hostvars"]
        found = {
            name: (hostvars[name].get(REGISTERED) or {}).get("checks") for name in args["nodes"]
        }
        try:
            table = audit.table(found, args["exceptions"])
        except ValueError as error:
            raise AnsibleActionFail(f"audit_exceptions: {error}") from error
        if not table["nodes"]:
            return printing.refuse(
                self, "No node could be audited. playbooks/doctor.yml shows the cause."
            )
        counts = ", ".join(f"{count} {result}" for result, count in table["counts"].items())
        summary = f"{counts} on {', '.join(table['nodes'])}"
        printed = printing.say(self._display, [table["markdown"], summary])
        writes = args["file"] and not self._task.check_mode
        if writes and (problem := reports.write(args["file"], table["markdown"])):
            return printing.refuse(self, problem)
        if table["failed"]:
            return printing.refuse(self, [FAILED, *table["failed"], REMEDY])
        # The report changes no host, so the task is never `changed`.
        return {**printed, "rows": table["rows"], "counts": table["counts"]}
