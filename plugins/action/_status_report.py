# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""status_report: see the module of that name for its documentation."""

import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, ClassVar

from ansible.errors import AnsibleError

from ..module_utils.backup import report as backups
from ..module_utils.diagnostics import status, status_page
from ..module_utils.diagnostics.status_names import with_inventory_names
from ..module_utils.hosts import updates
from ..module_utils.model.node_names import KnownHost
from ..module_utils.postgres import report as postgres
from ..plugin_utils.output import printing, reports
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
        statuses = {
            name: task_vars["hostvars"][name].get(status.REGISTERED) for name in args["managers"]
        }
        found = status.first_answer(statuses)
        if not found:
            reasons = "; ".join(
                f"{name}: {(result or {}).get('error') or 'cannot be reached'}"
                for name, result in statuses.items()
            )
            msg = f"no manager reports a swarm ({reasons}). playbooks/doctor.yml shows the cause."
            if {(one or {}).get("error") for one in statuses.values()} == {status.NO_MANAGER}:
                msg = f"none of {', '.join(statuses)} is a manager of a swarm. site.yml makes one."
            return printing.refuse(self, msg)
        if args["releases"]:
            lines = status.releases_lines(found[1], args["releases"])
            return printing.say(self._display, lines, quoted=True)  # they have commits' subjects
        newest: list[dict[str, Any]] = next(
            (
                info["images"]
                for name in args["managers"]
                if "images" in (info := task_vars["hostvars"][name].get(status.NEWEST) or {})
            ),
            [],
        )
        asked = [task_vars["hostvars"][name].get("__backups") or {} for name in args["managers"]]
        listed = next((one for one in asked if "snapshots" in one or "error" in one), None)
        ages = backups.ages(listed, time.time()) if listed else []
        members = (host.get(postgres.REGISTERED) or {} for host in task_vars["hostvars"].values())
        stacks = listed_names(task_vars, self._templar)
        shown = with_inventory_names(found[1], list(_known_hosts(task_vars, statuses)))
        free = {one.get("node_id"): one.get("free_bytes") for one in statuses.values() if one}
        shown = {**shown, "free_bytes_by_node": free}
        view = status_page.make_view(shown, found[0], time.time(), newest, ages, members, stacks)
        view["updates"] = [
            {"node": name, "summary": result["summary"], **result["pending"]}
            for name, variables in task_vars["hostvars"].items()
            if "pending" in (result := variables.get(updates.REGISTERED) or {})
        ]
        table = status_page.table(view)
        lines = table.splitlines()
        if args["page"]:
            page = status_page.render(view, Path(args["template"]).read_text(encoding="utf-8"))
            if problem := reports.write(args["page"], page):
                return printing.refuse(self, [*lines, problem])
            lines += ["", f"As an HTML page: {args['page']}"]
        # The page changes no host, so the task is never `changed`.
        printed = printing.say(self._display, lines)
        return {**printed, "view": view}


def _known_hosts(task_vars: Mapping[str, Any], statuses: Mapping[str, Any]) -> Iterator[KnownHost]:
    """Yield the inventory's nodes. The status contacts no worker, so those have only addresses."""
    for name in dict.fromkeys([*statuses, *task_vars.get("groups", {}).get("workers", ())]):
        addresses = []
        for variable in ("ansible_host", "swarm_advertise_address"):
            with suppress(AnsibleError):  # it may refer to facts, which the status does not gather
                addresses.append(str(task_vars["hostvars"][name].get(variable) or name))
        yield KnownHost(name, (statuses.get(name) or {}).get("node_id") or "", addresses=addresses)
