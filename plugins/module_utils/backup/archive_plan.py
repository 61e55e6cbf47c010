# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a backup: which state and volumes to copy from which hosts, and which archives to prune."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model import quorum
from ..model.units import size_text
from ..nodes.plan_types import Host
from ..release import pins
from ..stackfile.mounts import SHARED

# A version that cannot load dumps rejects the second format, and so restores no empty database.
FORMAT, FORMAT_WITH_DUMPS = 1, 2

# This replaces the stack's name in an archive of several stacks. No stack has this name.
ALL_STACKS = "all.stacks"

# The names of the two files that backup.yml writes; the time is in UTC.
ARCHIVE = re.compile(r"(?P<stack>.+)-(?P<at>\d{8}T\d{6}Z)\.(?P<kind>cluster|credentials)")


def outdated(
    manifests: Mapping[str, Mapping[str, Any]],
    others: Iterable[str],
    new: str,
    keep: int,
) -> list[str]:
    """Return the files to remove so that the newest `keep` archives of a cluster's stack stay.

    `manifests` are those of the `.cluster` files of a folder that the key opens, by name; `others`
    the folder's other files. Only what is of the same stack and cluster as `new` is counted, by the
    time in its name. `new` itself always stays. Credentials go before the archive that they belong
    to, so that an interrupted removal leaves nothing that the next one would not find.
    """
    newest = manifests.get(new)
    name = ARCHIVE.fullmatch(new)
    if not keep or newest is None or name is None:
        return []
    dated: list[tuple[str, str]] = []
    for filename, manifest in manifests.items():
        found = ARCHIVE.fullmatch(filename)
        if (
            found
            and filename != new
            and found["stack"] == name["stack"]
            and all(manifest.get(key) == newest.get(key) for key in ("stack", "cluster_id"))
        ):
            dated.append((found["at"], filename))
    left = set(others)
    removed: list[str] = []
    for _at, filename in sorted(dated, reverse=True)[keep - 1 :]:
        pair = filename.removesuffix(".cluster")
        files = (f"{pair}.credentials", filename, f"{pair}.json")
        removed += [file for file in files if file == filename or file in left]
    return removed


@dataclass
class BackupPlan:
    """The steps and the manifest of a backup.

    The engine of `copied_from` stops while its Raft log is copied. `without_quorum` accepts that
    the swarm has no quorum meanwhile. `through` is a manager that keeps running, if there is one.
    """

    copied_from: str = ""
    through: str = ""
    without_quorum: bool = False
    manifest: dict[str, Any] = field(default_factory=dict)
    steps: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    notices: list[str] = field(default_factory=list)


def volumes_to_archive(
    stacks: Mapping[str, Mapping[str, Any]], running: Mapping[str, Any]
) -> list[Mapping[str, Any]]:
    """Return the stacks' `backup` entries, and with `backup_all` one for each other plain volume.

    `running` is host_info's `stacks`. An entry has no service if no task needs to run with its
    volume, as after a job.
    """
    listed = [entry for inputs in stacks.values() for entry in inputs["backup"]]
    users: dict[str, str] = {}
    for stack in (name for name, inputs in stacks.items() if inputs.get("backup_all")):
        for name, service in running.get(stack, {}).get("services", {}).items():
            is_due = service["stopped"] or not (service["may_end"] or service["replicas"] == 0)
            for volume in service["plain_volumes"]:
                users[volume] = users.get(volume) or (f"{stack}_{name}" if is_due else "")
    others = sorted(users.keys() - {entry["name"] for entry in listed})
    return [*listed, *({"name": name, "service": users[name]} for name in others)]


def plan_backup(
    hosts: Sequence[Host],
    looked: Mapping[str, Mapping[str, Any]],
    volumes: Sequence[Mapping[str, Any]],
    at: str,
    force: bool = False,
    stack: str = "",
    stacks: Collection[str] = (),
    state: bool = True,
) -> BackupPlan:
    """Plan the backup of `stack`, or of all `stacks`, at the time `at`.

    `looked` is node_archive's result by host. Without `state` only volumes are copied, and no
    engine stops.
    """
    plan = BackupPlan()
    stacks = stacks or [stack]
    if not any(host.member for host in hosts if host.group == "managers"):
        plan.errors.append(
            "There is no cluster yet, so there is nothing to back up: run site.yml first."
        )
        return plan
    nodes: Sequence[Mapping[str, Any]] = next(
        (host.swarm["nodes"] for host in hosts if host.swarm.get("nodes")), []
    )
    by_id = {node["id"]: node for node in nodes}
    managers = [
        host
        for host in hosts
        if host.answers
        and by_id.get(host.swarm.get("node_id"), {}).get("reachability") == "reachable"
    ]
    if not managers:
        plan.errors.append("no manager of the inventory reports a quorum: run site.yml.")
        return plan
    leader = next((h for h in managers if by_id[h.swarm["node_id"]]["leader"]), managers[0])
    chosen = leader
    unused = [volume for volume in volumes if not _nodes_with(volume["name"], looked)]
    if idle := [volume["name"] for volume in unused if not volume["service"]]:
        plan.notices.append(f"not kept, because no running task uses them: {', '.join(idle)}.")
    volumes = [volume for volume in volumes if volume["name"] not in idle]
    if state:
        total = quorum.managers(nodes).total
        chosen = _choose_manager(plan, managers, leader, total, looked, force)
        if plan.errors:
            return plan
        plan.copied_from = chosen.name
        plan.steps = [f"copies the state of {chosen.name}"]
    elif not volumes:
        plan.errors.append(
            "There is no volume to copy: list them under `backup` in the stack's definition.yml."
        )
    others_up = [h for h in (leader, *managers) if h.name != plan.copied_from]
    plan.through = (others_up or [leader])[0].name
    lacks = [volume for volume in unused if volume["service"]]
    if copied := [volume["name"] for volume in volumes if volume not in lacks]:
        plan.steps.append(f"copies {', '.join(copied)}")
    if state and chosen.swarm.get("autolock"):
        plan.steps.append("turns autolock off for the copy, and on again with a new key")
    if force:
        plan.notices += map(_unused_volume_message, lacks)
    else:
        way_out = "With -e force=true everything else is kept."
        plan.errors += [f"{_unused_volume_message(volume)} {way_out}" for volume in lacks]
    plan.errors += _check_space(looked, plan.copied_from)
    for volume in volumes:
        holders = _nodes_with(volume["name"], looked)
        if len(holders) > 1:
            plan.notices.append(
                f"the volume {volume['name']} is on {', '.join(holders)}, and each may hold "
                "something else: a copy of each is kept, and a restore puts each back on the node "
                "that it is from."
            )
    silent = [host.name for host in hosts if not host.answers]
    if silent:
        plan.notices.append(
            f"{', '.join(silent)} cannot be reached: volumes there are not backed up, and copies "
            "elsewhere may be older. Run this again when all hosts respond."
        )
    stored = _volume_index(chosen)
    kept = {volume["name"] for volume in volumes}
    mounted = [name for covered in stacks for name in stored["stacks"].get(covered, [])]
    plan.notices += _omission_notices(mounted, looked, stacks, {*kept, *idle})
    plan.notices += [
        f"not kept: the data of the stack {other} ({', '.join(names)}). They need a run of their "
        f"own: backup.yml -e stack={other}."
        for other, names in stored["stacks"].items()
        if other not in stacks and not kept.issuperset(names)
    ]
    copies = sum(len(_nodes_with(name, looked)) for name in kept)
    plan.manifest = {
        "format": FORMAT,
        "at": at,
        "cluster_id": chosen.cluster_id,
        "copied_from": hostname_of(chosen),
        "lacks": [volume["name"] for volume in lacks]
        + [f"what volumes hold on {name}" for name in silent],
        "nodes": [
            {key: node[key] for key in ("hostname", "role", "addr", "labels", "availability")}
            for node in nodes
        ],
        **stored,
        **({"covers": list(stacks)} if len(stacks) > 1 else {}),
        **({} if state else {"only": "volumes", "copies": copies}),
    }
    return plan


def _omission_notices(
    mounted: Sequence[str],
    inspected: Mapping[str, Mapping[str, Any]],
    stacks: Collection[str],
    kept: Collection[str],
) -> list[str]:
    """Return notices about written data that the archive lacks; `mounted` lists local volumes."""
    entries = [entry for found in inspected.values() for entry in found.get("written") or ()]
    written = sorted({entry["name"] for entry in entries if entry["stack"] in stacks})
    names = [name for name in dict.fromkeys([*mounted, *written]) if not is_archived(name, kept)]
    notices = []
    if volumes := ", ".join(name for name in names if "/" not in name):
        notices.append(f"not kept, because the stack does not name them under `backup`: {volumes}.")
    if paths := ", ".join(name for name in names if "/" in name):
        notices.append(
            f"not kept, because an archive takes only named volumes: {paths}. Scheduled backups "
            "take host folders."
        )
    return notices


def is_archived(volume: str, kept: Collection[str]) -> bool:
    """Return whether a volume is in `kept`, where shared volumes have no suffix."""
    return volume in kept or volume.removesuffix(SHARED) in kept


def _choose_manager(
    plan: BackupPlan,
    managers: Sequence[Host],
    leader: Host,
    total: int,
    inspected: Mapping[str, Mapping[str, Any]],
    force: bool,
) -> Host:
    """Return the manager whose engine and containers stop for the copy.

    Prefer a manager without tasks that have local data, because those tasks cannot move; then a
    follower; then the fewest tasks. The swarm loses its quorum during the copy if it has two
    managers, or if too few respond and `force` is set.
    """

    def cost(host: Host) -> tuple[bool, bool, int]:
        found = inspected.get(host.name) or {}
        return bool(found.get("stateful")), host is leader, int(found.get("tasks", 0))

    chosen = min(managers, key=cost)
    _stateful, _leads, tasks = cost(chosen)
    spared = len(managers) - 1 >= total // 2 + 1
    if total == 1:
        plan.notices.append(
            f"{chosen.name} is the only manager: while its state is copied, its engine and the "
            f"{tasks} tasks on it stop, and may take a minute to return."
        )
    elif not (spared or force or total == 2):
        plan.errors.append(
            f"of {total} managers {len(managers)} respond: one more must stop while its state is "
            "copied, and then there would be no quorum. Start the others first, or pass -e "
            "force=true: then nothing can be deployed during the seconds of the copy, and tasks "
            "run on."
        )
    elif len(managers) == 1:
        plan.errors.append("no manager but the leader responds: start the others first.")
    else:
        if not spared:
            plan.without_quorum = True
            plan.notices.append(
                f"while the state of {chosen.name} is copied, {len(managers) - 1} of {total} "
                "managers respond, which is not a quorum: for some seconds nothing can be "
                "deployed."
            )
        if tasks:
            plan.notices.append(
                f"{chosen.name} runs {tasks} tasks, which stop with its engine for some seconds."
            )
    if stateful := (inspected.get(chosen.name) or {}).get("stateful"):
        plan.notices.append(
            f"Every manager has services with local data. On {chosen.name} these stop meanwhile: "
            f"{', '.join(stateful)}. With -e only=volumes no engine stops."
        )
    return chosen


def _volume_index(manager: Host) -> dict[str, Any]:
    """Return the manifest's `stacks` {stack: [volume]} and `bound` {volume: pin of one node}."""
    known = manager.info or {}
    stacks = {
        stack: sorted(
            {v for service in body["services"].values() for v in service.get("volumes") or []}
        )
        for stack, body in (known.get("stacks") or {}).items()
        if stack not in ("", "registry")
    }
    bound = {
        volume: label
        for label, entry in (known.get("bound_labels") or {}).items()
        for volume in entry["volumes"]
        if len(pins.holders(label, manager.swarm["nodes"])) == 1
    }
    return {"stacks": stacks, "bound": bound}


def hostname_of(host: Host) -> str:
    return str((host.info or {}).get("hostname") or host.name)


def _nodes_with(volume: str, inspected: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the hosts on which a running task uses this volume."""
    return [
        name
        for name, found in inspected.items()
        if volume in [entry["name"] for entry in found.get("volumes") or []]
    ]


def _unused_volume_message(volume: Mapping[str, Any]) -> str:
    return (
        f"the volume {volume['name']} is not kept: no running task of the service "
        f"{volume['service']} uses it on a host that responds. Start the stack if it is stopped "
        f"(start.yml), or fix the service ('docker service ps {volume['service']}'). If it runs, "
        "correct both names under `backup` in definition.yml."
    )


def _check_space(inspected: Mapping[str, Mapping[str, Any]], copied_from: str) -> list[str]:
    errors = []
    for name, found in inspected.items():
        needed = sum(volume["bytes"] for volume in found.get("volumes") or [])
        if name == copied_from:
            needed += (found.get("swarm") or {}).get("bytes", 0)
        if needed and needed > found.get("free_bytes", 0):
            errors.append(
                f"{name} has {size_text(found.get('free_bytes', 0))} free, and the temporary "
                f"copies need {size_text(needed)}: free space there."
            )
    return errors
