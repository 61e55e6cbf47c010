# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_volume_fill: see the module of that name for its documentation."""

import math
import time
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from ..module_utils.backup import restores
from ..module_utils.engine.recovery_record import Record
from ..module_utils.model.api import Api
from ..module_utils.recovery import data, fill, mounted, report
from ..module_utils.recovery.data import Volume
from ..module_utils.recovery.fill import Existing, Rules
from ..module_utils.recovery.plan import RecoveryError
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "step": {"type": "str", "choices": ["volumes", "plan"], "required": True},
}


class ActionModule(ControllerAction):
    """Reads the input `stack_fill`, and the results that fill.yml of the role stack registers."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._variables = task_vars
        self._asked = self._templar.template(task_vars["stack_fill"])
        self._cluster, self._listed = task_vars["__stack_cluster_now"], task_vars["__stack_listed"]
        try:
            result = self._volumes() if args["step"] == "volumes" else self._plan()
        except RecoveryError as problem:
            return printing.refuse(self, str(problem).splitlines())
        return {"changed": False, **result}

    def _volumes(self) -> dict[str, Any]:
        if stack := self._asked.get("stack"):
            compared = self._variables["stack_plan"]
            specs = mounted.specs_of(stack, compared["compose"], compared["jobs"])
            entries = mounted.of_specs(specs, self._cluster["nodes"])
            loaders = {spec["Name"]: mounted.loader_of(spec) for spec in specs}
        else:
            nodes = {found["host"]: found["node_id"] for found in self._results("__stack_disks")}
            onto = {name: nodes[host] for name, host in self._asked["onto"].items()}
            entries, loaders = (
                mounted.moved(self._listed["volumes"], onto),
                self._cluster["loaders"],
            )
        stacks = sorted({name for entry in entries.values() for name in entry["stacks"]})
        volumes = data.volumes_of(stacks, entries, self._listed["snapshots"])
        dumped = {name for volume in volumes if volume.has_dump for name in volume.services}
        return {
            "mounted": entries,
            "volumes": [dict(vars(volume)) for volume in volumes],
            "loaders": {name: loaders[name] for name in dumped},
            "_ansible_no_log": True,  # a loader may have a password
        }

    def _plan(self) -> dict[str, Any]:
        mounts, asked = self._variables["__stack_mounts"], self._asked
        volumes = [Volume(**entry) for entry in mounts["volumes"]]
        seen = data.seen_by_volume(
            {found["host"]: found for found in self._results("__stack_seen")}
        )
        result = fill.plan(
            restores.request_of(self._listed, asked),
            mounts["mounted"],
            [restores.Node.of(found["host"], found) for found in self._results("__stack_disks")],
            restores.sources_of(self._listed["snapshots"]),
            volumes,
            seen,
            self._rules(volumes, seen),
        )
        printing.say(self._display, result.lines)
        filled = {entry["name"] for entries in result.hosts.values() for entry in entries}
        return {
            "hosts": result.hosts,
            "remote": result.remote,
            "dumps": [dict(vars(one)) for one in volumes if one.has_dump and one.name in filled],
            "data": [asdict(item) for item in result.data],
            "lines": report.table(result.data, time.time()),
        }

    def _rules(self, volumes: list[Volume], seen: fill.SeenByHost) -> Rules:
        existing = Existing(self._asked.get("existing") or "")
        if not (stack := self._asked.get("stack")):
            # The services may have run since an earlier attempt has restored their volumes.
            since = float(self._asked.get("since") or 0)
            held = [name for name in seen if any(one.is_own(since) for one in seen[name].values())]
            return Rules(existing, since, since, held=held)
        record = Record.of(self._cluster["record"])
        if stack in record.ready:  # another run has held the stack's lock first
            return Rules(own_since=record.began, held=[volume.name for volume in volumes])
        held = [*record.live_volumes(), *fill.in_use(volumes, self._listed["volumes"])]
        unused_since = math.inf if record.may_have_run(stack) else record.start
        return Rules(existing, record.began, unused_since, record.is_rehearsal, held, record.start)

    def _results(self, name: str) -> list[Api]:
        """Return each host's result of a task that loops over the hosts."""
        registered: Mapping[str, Any] = self._variables[name]
        return [{**result, "host": result["__stack_node"]} for result in registered["results"]]
