# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""status_report: see the module of that name for its documentation."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, ClassVar

from ansible.errors import AnsibleError

from ..plugin_utils.output import cluster_reports, printing
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.stackfile.selection import listed_names

SPEC: dict[str, Any] = {
    "managers": {"type": "list", "elements": "str", "required": True},
    "releases": {"type": "str"},
    "template": {"type": "path"},
    "page": {"type": "path"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what the managers' tasks registered."""

    spec = SPEC
    constraints: ClassVar = {"required_by": {"page": "template"}}

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        results, managers = task_vars["hostvars"], args["managers"]
        if args["releases"]:
            report = cluster_reports.of_releases(results, managers, args["releases"])
        else:
            nodes = [*managers, *task_vars.get("groups", {}).get("workers", ())]
            addresses = {name: list(_addresses(name, results[name])) for name in nodes}
            stacks = listed_names(task_vars, self._templar)
            page = (args["template"], args["page"]) if args["page"] else None
            report = cluster_reports.of_status(results, managers, addresses, stacks, page)
        if report.failed:
            return printing.refuse(self, report.lines)
        # The page changes no host, so the task is never `changed`.
        printed = printing.say(self._display, report.quoted or report.lines, bool(report.quoted))
        return {**printed, "view": report.view} if report.view else printed


def _addresses(name: str, variables: Mapping[str, Any]) -> Iterator[str]:
    for variable in ("ansible_host", "swarm_advertise_address"):
        with suppress(AnsibleError):  # it may refer to facts, which the status does not gather
            yield str(variables.get(variable) or name)
