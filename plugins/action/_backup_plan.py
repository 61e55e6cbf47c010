# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""backup_plan: see the module of that name for its documentation."""

import dataclasses
import time
from pathlib import Path
from typing import Any

from ..module_utils.backup.archive import KEYS, ArchiveError, Keys
from ..module_utils.backup.archive_plan import BackupPlan, plan_backup
from ..module_utils.backup.archive_restore import Archive, RestorePlan, plan_restore
from ..module_utils.nodes.plan_types import inventory_hosts
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "managers": {"type": "list", "elements": "str"},
    "workers": {"type": "list", "elements": "str"},
    "looked_variable": {"type": "str", "default": "__looked"},
    "volumes": {"type": "list", "elements": "dict", "default": []},
    "stack": {"type": "str", "default": ""},
    "stacks": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "bool", "default": True},
    "force": {"type": "bool", "default": False},
    "without": {"type": "list", "elements": "str", "default": []},
    "aside": {"type": "bool", "default": False},
    "archives": {"type": "list", "elements": "dict", "default": []},
    "keys": KEYS,
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what was registered on every host."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hosts = inventory_hosts(task_vars, args)
        plan: BackupPlan | RestorePlan
        looked = {
            host.name: task_vars["hostvars"][host.name].get(args["looked_variable"]) or {}
            for host in hosts
        }
        if not args["archives"]:
            at = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
            plan = plan_backup(
                hosts,
                looked,
                args["volumes"],
                at,
                args["force"],
                args["stack"],
                args["stacks"],
                args["state"],
            )
        else:
            archives = [
                Archive(path.name, Path(entry["folder"]).name, entry["manifest"], entry["path"])
                for entry in args["archives"]
                for path in [Path(entry["path"])]
            ]
            there = {name: found.get("volumes") or [] for name, found in looked.items()}
            states = {name: found.get("swarm") or {} for name, found in looked.items()}
            unfinished = [name for name, state in states.items() if state.get("unfinished")]
            plan = plan_restore(hosts, archives, there, args["without"], args["aside"], unfinished)
        if args["keys"] and not plan.errors:
            try:
                Keys(args["keys"]).recipients(make=False)
            except ArchiveError as error:
                plan.errors.append(f"{error}.")
        if plan.errors:
            return printing.refuse(self, plan.errors)
        return {
            **dataclasses.asdict(plan),
            **printing.say(self._display, plan.steps + plan.notices),
        }
