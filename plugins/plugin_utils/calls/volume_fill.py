# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which backups the volumes get before their services start.

The functions read the input `stack_fill`, and the results that fill.yml of the role stack
registers. These are no arguments, because they may have passwords.
"""

import math
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.backup import restores
from ...module_utils.engine.recovery_record import Record
from ...module_utils.model.api import Api
from ...module_utils.recovery import data, fill, mounted, report
from ...module_utils.recovery.data import Volume
from ...module_utils.recovery.fill import Existing, Rules
from ...module_utils.recovery.plan import RecoveryError
from ...module_utils.recovery.report import Item
from ..output import printing
from ..runtime.controller_calls import Controller
from ._refusing import refusing

CLUSTER, LISTED, DISKS = "__stack_cluster_now", "__stack_listed", "__stack_disks"


@dataclass(frozen=True)
class Filling:
    hosts: Mapping[str, Sequence[Api]]  # the volumes that each host restores
    remote: list[str]
    dumps: list[Volume]
    data: list[Item]
    lines: list[str]


@refusing(RecoveryError)
def list_mounts(controller: Controller) -> Mapping[str, object]:
    variables, asked = controller.variables, _asked(controller)
    cluster, listed = variables[CLUSTER], variables[LISTED]
    if stack := asked.get("stack"):
        compared = variables["stack_plan"]
        specs = mounted.specs_of(stack, compared["compose"], compared["jobs"])
        entries = mounted.of_specs(specs, cluster["nodes"])
        loaders = {spec["Name"]: mounted.loader_of(spec) for spec in specs}
    else:
        disks = _by_host(variables[DISKS])
        onto = {name: disks[host]["node_id"] for name, host in asked["onto"].items()}
        entries, loaders = mounted.moved(listed["volumes"], onto), cluster["loaders"]
    stacks = sorted({name for entry in entries.values() for name in entry["stacks"]})
    volumes = data.volumes_of(stacks, entries, listed["snapshots"])
    dumped = {name for volume in volumes if volume.has_dump for name in volume.services}
    return {
        "mounted": entries,
        "volumes": volumes,
        "loaders": {name: loaders[name] for name in dumped},
        "_ansible_no_log": True,  # a loader may have a password
    }


@refusing(RecoveryError)
def choose_snapshots(controller: Controller) -> Filling:
    variables, asked = controller.variables, _asked(controller)
    mounts, listed = variables["__stack_mounts"], variables[LISTED]
    volumes = [Volume(**entry) for entry in mounts["volumes"]]
    seen = data.seen_by_volume(_by_host(variables["__stack_seen"]))
    result = fill.plan(
        restores.request_of(listed, asked),
        mounts["mounted"],
        [restores.Node.of(host, found) for host, found in _by_host(variables[DISKS]).items()],
        restores.sources_of(listed["snapshots"]),
        volumes,
        seen,
        _rules(asked, Record.of(variables[CLUSTER]["record"]), listed["volumes"], volumes, seen),
    )
    printing.say(controller.display, result.lines)
    filled = {entry["name"] for entries in result.hosts.values() for entry in entries}
    dumps = [volume for volume in volumes if volume.has_dump and volume.name in filled]
    table = report.table(result.data, time.time())
    return Filling(result.hosts, result.remote, dumps, result.data, table)


def _rules(
    asked: Api, record: Record, mounts: Api, volumes: Sequence[Volume], seen: fill.SeenByHost
) -> Rules:
    """`mounts` are those of the cluster's services."""
    existing = Existing(asked.get("existing") or "")
    if not (stack := asked.get("stack")):
        # The services may have run since an earlier attempt has restored their volumes.
        since = float(asked.get("since") or 0)
        held = [name for name in seen if any(state.is_own(since) for state in seen[name].values())]
        return Rules(existing, since, since, held=held)
    if stack in record.ready:  # another run has held the stack's lock first
        return Rules(own_since=record.began, held=[volume.name for volume in volumes])
    held = [*record.live_volumes(), *fill.in_use(volumes, mounts)]
    unused_since = math.inf if record.may_have_run(stack) else record.start
    return Rules(existing, record.began, unused_since, record.is_rehearsal, held, record.start)


def _asked(controller: Controller) -> Api:
    asked: Api = controller.templar.template(controller.variables["stack_fill"])
    return asked


def _by_host(registered: Api) -> dict[str, Api]:
    """Return each host's result of a task that loops over the hosts."""
    return {result["__stack_node"]: result for result in registered["results"]}


CALLS = (list_mounts, choose_snapshots)
