# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a restore into a running cluster: each copy's target node, and the services to stop.

A host folder or file is handled as a volume whose name is its path.
"""

from __future__ import annotations

import calendar
import math
import re
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..model import stopped
from ..model.api import Api
from ..model.task_presence import is_there
from ..model.times import last_second, shown_time
from ..nodes import drain
from ..stackfile import mounts
from ..stackfile.schedule import is_run
from .snapshot_choice import THIS, Choice, Source, Target, choose, cluster_name, is_of, until

# The label of a service that a restore has stopped: the IDs of the nodes that had its tasks.
PAUSED = stopped.RESTORING
# The label of a restarting service: the temporary constraints that keep it on those nodes.
STEERED = "monsterstack.swarm.restoring.constraints"
STACK = "com.docker.stack.namespace"
# A volume has these lists for each service under `users`, and merged for all its services.
MERGED = ("stacks", "services", "interrupted", "running", "eligible")
LINEAGE = ("cluster", "joined", "born", "restored", "empty", "tagged")
SNAPSHOT_ID = re.compile("[0-9a-f]{8,64}")


def is_path(name: str) -> bool:
    """Whether the name is that of a host folder or file."""
    return name.startswith("/")


def plain_name(volume: str) -> str:
    """Return a volume's name without the suffix that it gets on shared storage."""
    return volume if is_path(volume) else volume.removesuffix(mounts.SHARED)


def _label(spec: Api, name: str) -> list[str]:
    return [one for one in (spec.get("Labels") or {}).get(name, "").split(",") if one]


def is_paused(service: Api) -> bool:
    """Whether a restore has stopped the service, and has not finished starting it."""
    return PAUSED in (service["Spec"].get("Labels") or {})


def nodes_of(service: Api, tasks: Iterable[Api]) -> list[str]:
    """The IDs of the nodes with the service's tasks, or that had them when a restore stopped it."""
    now = {
        task["NodeID"]
        for task in tasks
        if task.get("ServiceID") == service["ID"] and task.get("NodeID")
        if task["DesiredState"] == "running" and is_there(task)
    }
    return sorted(now) or _label(service["Spec"], PAUSED)


def paused(spec: Api, on: Sequence[str]) -> dict[str, Any]:
    """Return the Spec stopped for a restore. Jobs and stopped services stay unchanged."""
    if stopped.is_stopped(spec) or not stopped.can_stop(spec):
        return dict(spec)
    result = stopped.stopped(released(spec))
    return {**result, "Labels": {**result["Labels"], PAUSED: ",".join(on)}}


def resumed(spec: Api, nodes: Sequence[str]) -> dict[str, Any]:
    """Return the Spec started again. Swarm would place new tasks anywhere, so a replicated service
    with a local volume or folder is kept off the other `nodes` until `released`."""
    if not is_paused({"Spec": spec}):
        return dict(spec)
    on, result = _label(spec, PAUSED), released(stopped.started(spec))
    local = any(
        not (one.is_remote or mounts.SYSTEM.fullmatch(one.path)) for one in mounts.of_spec(spec)
    )
    pinned = any(mounts.pinned_volume(rule) for rule in stopped.constraints(result))
    rules = [f"node.id != {node}" for node in nodes if on and node not in on]
    if pinned or not (local and rules and "Replicated" in result["Mode"]):
        return result
    labels = {**result["Labels"], PAUSED: ",".join(on), STEERED: ",".join(rules)}
    return stopped.constrained({**result, "Labels": labels}, [*stopped.constraints(result), *rules])


def released(spec: Api) -> dict[str, Any]:
    """Return the Spec without a restore's additions. Dropping a constraint restarts no task."""
    rules = stopped.constraints(spec)
    added = _label(spec, STEERED)
    labels = {k: v for k, v in (spec.get("Labels") or {}).items() if k not in (PAUSED, STEERED)}
    result = {**spec, "Labels": labels}
    return stopped.constrained(result, rules[: -len(added)]) if added else result


def mounted(services: Iterable[Api], tasks: Sequence[Api], nodes: Sequence[Api]) -> dict[str, Any]:
    """Build the result `volumes` of the module volume_backup_info, from the engine's lists."""
    found: dict[str, dict[str, Any]] = {}
    for service in services:
        if is_run(service):
            continue  # its scheduled service has the same mounts
        spec = released(stopped.started(service["Spec"]))
        eligible = [node.node_id for node in drain.places({"Spec": spec}, nodes)]
        entries = spec["TaskTemplate"].get("ContainerSpec", {}).get("Mounts") or ()
        labels = {one.get("Source"): one.get("VolumeOptions", {}).get("Labels") for one in entries}
        for mount in mounts.of_spec(spec):
            if mount.options.get("type") == "tmpfs":
                continue
            create = {"Name": mount.name, "Labels": labels[mount.name], "DriverOpts": mount.options}
            entry = found.setdefault(
                mounts.normal(mount.name),
                {
                    **{key: [] for key in (*MERGED, "users")},
                    "path": mounts.normal(mount.path),
                    "place": mount.place,
                    "driver": mount.driver,
                    "remote": mount.is_remote,
                    # Options with a password stay out of results.
                    "create": create if mounts.masked(mount.options) == mount.options else None,
                },
            )
            entry["users"].append(
                {
                    "stacks": [spec["Labels"].get(STACK, "")],
                    "services": [spec["Name"]],
                    "interrupted": [spec["Name"]] if is_paused(service) else [],
                    "running": nodes_of(service, tasks),
                    "eligible": eligible,
                    "read_only": mount.read_only,
                    "target": mounts.normal(mount.target),
                }
            )
    return {name: used_by(entry, entry["users"]) for name, entry in found.items()}


def active(services: Iterable[Api], tasks: Sequence[Api]) -> dict[str, dict[str, bool]]:
    """Return the services that may write to a database: {stack: {name: a restore stopped it}}."""
    found: dict[str, dict[str, bool]] = {}
    for service in services:
        spec = service["Spec"]
        runs = stopped.can_stop(spec) and not is_run(service) and nodes_of(service, tasks)
        if runs or is_paused(service):
            stack = (spec.get("Labels") or {}).get(STACK, "")
            found.setdefault(stack, {})[spec["Name"]] = is_paused(service)
    return found


def used_by(entry: Api, users: Sequence[Api]) -> dict[str, Any]:
    """Return an entry of `mounted` as if only these services mounted it."""
    merged = {key: sorted({one for user in users for one in user[key]}) for key in MERGED}
    return {**entry, **merged, "users": list(users)}


@dataclass(frozen=True)
class Node:
    """A host that responded. The last three are results of _volume_restore's `find`."""

    name: str
    hostname: str
    node_id: str
    volumes: Mapping[str, Api]
    binds: Sequence[Api] = ()
    network: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, name: str, found: Api) -> Node:
        """Read a host's result of `find`."""
        keys = ("hostname", "node_id", "volumes", "binds", "network")
        return cls(name, *(found[key] for key in keys))

    def origin(self, path: str) -> tuple[str, str]:
        """Return (node, path) for a local path, or ("", source) on a network file system."""
        points = [point for point in self.network if mounts.is_within(path, point)]
        point = max(points, key=len, default="")
        return ("", self.network[point] + path[len(point) :]) if point else (self.name, path)


@dataclass(frozen=True)
class Request:
    """The extra variables. `stamp` is the run's time, for the names of the replaced data.

    `founded` is when the swarm was created, and `active` the stack's part of `active()`.
    `cluster` is the swarm's ID, and `joined` when it began to use the repository, if it has.
    """

    stack: str
    stamp: str
    volume: str = ""
    snapshot: str = ""
    again: bool = False
    founded: float = 0
    active: Mapping[str, bool] = field(default_factory=dict)
    cluster: str = ""
    joined: float = 0
    from_cluster: str = ""
    is_copy: bool = False  # the snapshots are another stack's
    before_release: int = 0


@dataclass
class Plan:
    """`hosts`: the `volumes` for _volume_restore, by host. `remote`: volumes that other nodes
    may have cached. `stop` and `start` are services, of which `first` are the databases."""

    hosts: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    remote: list[str] = field(default_factory=list)
    stop: list[str] = field(default_factory=list)
    start: list[str] = field(default_factory=list)
    first: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


def request_of(listed: Api, choice: Api) -> Request:
    """Return a request without a stack, from _volume_backup_info and the extra variables."""
    return Request(
        stack="",
        stamp=time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()),
        snapshot=choice.get("snapshot", ""),
        from_cluster=choice.get("from_cluster", ""),
        founded=listed["founded"],
        cluster=listed.get("cluster", ""),
        joined=listed.get("joined", 0),
    )


def sources_of(snapshots: Sequence[Api]) -> list[Source]:
    """Read the result `snapshots` of _volume_backup_info."""
    return [
        Source(
            **{key: snapshot[key] for key in ("id", "volume", "host", "time", "used")},
            stack=snapshot.get("stack", ""),
            path=snapshot.get("path", ""),
            is_dump=bool(snapshot.get("dump")),
            before=snapshot.get("before", 0),
            **{key: snapshot[key] for key in LINEAGE if key in snapshot},
        )
        for snapshot in snapshots
    ]


def archived(archives: Sequence[Api]) -> list[Source]:
    """Return the volumes in the result `archives` of archive.read."""
    return [
        Source(
            archive["path"].rpartition("/")[2],
            volume["name"],
            volume["hostname"],
            at,
            at,
            f"{number}/{volume['file']}",
            is_dump=bool(volume.get("dump")),
        )
        for number, archive in enumerate(archives)
        for at in [calendar.timegm(time.strptime(archive["manifest"]["at"], "%Y%m%dT%H%M%SZ"))]
        for volume in archive["manifest"]["volumes"]
    ]


def plan(
    request: Request, volumes: Mapping[str, Api], nodes: Sequence[Node], sources: Sequence[Source]
) -> Plan:
    """Plan which copy is restored on which node; `volumes` is the result of `mounted`."""
    result = Plan()
    asked = mounts.normal(request.volume)
    own = _of_stack(request.stack, asked, volumes, sources)
    if mounts.SYSTEM.fullmatch(asked):
        result.errors.append(f"{asked} is a system path or a socket, so it is never restored.")
        return result
    names = {plain_name(asked), plain_name(f"{request.stack}_{request.volume}")}
    chosen = [name for name in sorted(own) if not request.volume or plain_name(name) in names]
    if not chosen:
        result.errors.append(
            f"No service of the stack {request.stack} mounts {request.volume or 'a volume'}. "
            + (f"They mount {', '.join(sorted(own))}." if own else "Deploy it first: site.yml.")
        )
        return result
    if not request.cluster:  # the node's program is too old to tell: the swarm's age decides
        request = replace(request, cluster=THIS)
        sources = [
            replace(one, cluster=THIS, joined=request.founded)
            if one.time >= request.founded and not one.cluster
            else one
            for one in sources
        ]
    if problem := _cluster_error(request, sources) or _release_error(request, sources):
        result.errors.append(problem)
        return result
    by_id, sources = _is_id(request.snapshot, sources), selected(request, sources)
    copies = {
        name: [one for one in sources if plain_name(name) in (plain_name(one.volume), one.path)]
        for name in chosen
    }
    if not any(copies.values()):
        when = f" for snapshot={request.snapshot}" if request.snapshot else ""
        when += f" from before release {request.before_release}" if request.before_release else ""
        result.errors.append(
            f"There is no backup of {', '.join(chosen)}{when}. To list the snapshots: "
            "ansible-playbook playbooks/volume_backup.yml -e do=list"
        )
    for name in chosen:
        if mounts.SYSTEM.fullmatch(path := own[name].get("path", "")):
            text = f"{name} is the system path {path}, so it is never restored."
            (result.errors if asked else result.lines).append(text)
        elif any(own[one].get("path") == name and copies[one] for one in chosen if one != name):
            continue  # the path is restored with the volume that is bound to it
        elif copies[name]:
            volume = {**own[name], "others": users_of_path(path, volumes)}
            result.start += [s for one in (volume, *volume["others"]) for s in one["interrupted"]]
            if any(one.is_dump for one in copies[name]):
                result.first += volume["services"]
                result.start += [service for service, waits in request.active.items() if waits]
            _plan_volume(result, request, name, volume, nodes, copies[name])
        elif not by_id:
            result.lines.append(f"{name}: there is no backup of it, so it stays as it is.")
    idle = {name for one in volumes.values() if one.get("is_idle") for name in one["services"]}
    result.stop = sorted(set(result.stop) - idle)
    result.start = sorted({*result.start, *result.stop})
    if result.stop:
        result.lines.append(f"Stopped while the data is replaced: {', '.join(result.stop)}.")
    return result


def _is_id(text: str, sources: Sequence[Source]) -> bool:
    """Whether the text is a snapshot's ID. Eight digits that begin none can be a day."""
    is_known = any(one.id.startswith(text) for one in sources)
    return bool(SNAPSHOT_ID.fullmatch(text)) and (is_known or last_second(text) is None)


def _cluster_error(request: Request, sources: Sequence[Source]) -> str:
    """Return an error unless from_cluster is empty or names one cluster that has snapshots."""
    named = {one.cluster for one in sources if is_of(one, request.from_cluster, request.cluster)}
    if not request.from_cluster or len(named) == 1:
        return ""
    known = sorted({cluster_name(one.cluster, request.cluster) for one in sources})
    return (
        f"from_cluster={request.from_cluster} names {'several clusters' if named else 'no cluster'}"
        f" of the repository. Pass one of these: {', '.join(known) or 'it has no snapshots'}."
    )


def _before_releases(request: Request, sources: Sequence[Source]) -> list[Source]:
    """Return the snapshots that the stack's releases took. Each cluster counts its own releases."""
    cluster = request.from_cluster or THIS
    own = (one for one in sources if one.before and one.stack == request.stack)
    return [one for one in own if is_of(one, cluster, request.cluster)]


def _release_error(request: Request, sources: Sequence[Source]) -> str:
    """Return an error unless before_release is unset or names a release that took a backup."""
    known = sorted({one.before for one in _before_releases(request, sources)})
    if request.before_release in (0, *known):
        return ""
    return (
        f"{request.stack} has no backup from before release {request.before_release}. Releases "
        f"with one: {', '.join(map(str, known)) or 'none'}. To restore a scheduled backup, pass a "
        "time before the release began: -e snapshot=TIME"
    )


def selected(request: Request, sources: Sequence[Source]) -> list[Source]:
    """Return the sources that snapshot, before_release and from_cluster allow."""
    if number := request.before_release:
        return [one for one in _before_releases(request, sources) if one.before == number]
    allowed = [one for one in sources if is_of(one, request.from_cluster, request.cluster)]
    if _is_id(request.snapshot, sources):
        return [one for one in allowed if one.id.startswith(request.snapshot)]
    end = last_second(request.snapshot)
    return allowed if end is None else until(allowed, end)


def _of_stack(
    stack: str, asked: str, volumes: Mapping[str, Api], sources: Sequence[Source]
) -> dict[str, Api]:
    """The stack's volumes, the host paths that it writes to, and backed-up paths inside those.

    The same path on another stack's node holds other data, so only this stack's services count.
    """
    own: dict[str, Api] = {}
    for name, entry in volumes.items():
        if not is_path(name):
            own |= {name: entry} if stack in entry["stacks"] else {}
            continue
        users = [one for one in entry["users"] if stack in one["stacks"]]
        writes = not all(one["read_only"] for one in users)
        if users and (writes or name == asked) and not mounts.SYSTEM.fullmatch(name):
            own[name] = view = used_by(entry, users)
            for source in sources:
                if writes and source.stack == stack and mounts.is_within(source.volume, name):
                    own.setdefault(source.volume, {**view, "path": source.volume})
    return own


def users_of_path(path: str, volumes: Mapping[str, Api]) -> list[Api]:
    """Return the services of all stacks that mount a host path in any way."""
    return [
        user
        for entry in volumes.values()
        for user in entry.get("users", ())
        if mounts.is_affected(entry["path"], user["read_only"], path)
    ]


def _plan_volume(
    result: Plan,
    request: Request,
    name: str,
    volume: Api,
    nodes: Sequence[Node],
    copies: Sequence[Source],
) -> None:
    if volume["driver"] != "local":
        result.errors.append(
            f"{name} has the driver {volume['driver']}, and only the local one can be written to. "
            "Restore it with 'swarm-backup restic', and name the other volumes with -e volume=."
        )
        return
    folder = is_path(name)
    ours = [one for one in copies if not folder or one.stack == request.stack]
    targets = _targets(volume, name, nodes, ours or copies)
    real = max(ours or copies, key=lambda one: one.time).path or name
    if folder:  # nodes that mount the same export have one folder
        targets = list({node.origin(real): node for node in targets}.values())
    if not targets:
        result.errors.append(
            f"{name}: no node that responds can run {', '.join(volume['services'])}, or the one "
            "that does is down. Start that node, or replace it first: playbooks/node_replace.yml."
        )
    for node in targets:
        own = [one for one in copies if one.host == node.hostname]
        # Each of several nodes has data of its own.
        if not (usable := own if len(targets) > 1 else [*own, *ours]):
            result.lines.append(f"{name} on {node.name}: no backup is from there, so it stays.")
            continue
        sharing = [
            one
            for one in nodes
            if one is node or volume["remote"] or (folder and one.origin(real) == node.origin(real))
        ]
        holders = [one for one in sharing if name in one.volumes]
        marks = [one.volumes[name]["restored"] for one in holders if one.volumes[name]["restored"]]
        last: Api = max(marks, key=lambda mark: mark["time"], default={})
        ranked = sorted(usable, key=lambda one: (one.used, one.time, one in own))
        choice = _choose(request, ranked, node, name, last)
        if not (source := choice.source):
            result.errors.append(f"{name} on {node.name}: {choice.text}")
            continue
        result.lines += [f"{name}: {choice.text}"] if choice.text else []
        if last.get("source") == source.id and not request.again:
            result.lines.append(
                f"{name} was restored from {source} at {shown_time(last['time'])} UTC, and stays "
                "as it is. To restore it once more, add -e again=true."
            )
            continue
        result.errors += [
            f"{name} on {peer.name} is in use by {', '.join(others)}, which is not a service. Stop "
            "that container, and run this again."
            for peer in sharing
            if (others := _containers(peer, name))
        ]
        # Replaced copies share one name, so that rehearsals do not fill the disk.
        stamp = mounts.LOADED if request.is_copy and last.get("is_copy") else request.stamp
        aside = f"{mounts.volume_stem(name)}.before.{stamp}"
        result.hosts.setdefault(node.name, []).append(
            {
                "name": name,
                "source": source.id,
                "file": source.file,
                "aside": aside,
                "is_copy": request.is_copy,
                "create": None if folder else volume["create"],
            }
        )
        result.remote += [name] if volume["remote"] or len(sharing) > 1 else []
        result.stop += volume["services"]
        result.stop += list(request.active) if any(one.is_dump for one in copies) else []
        ids = {one.node_id for one in sharing}
        near = [one for one in volume["others"] if ids & set(one["running"] or one["eligible"])]
        result.stop += [service for one in near for service in one["services"]]
        present = "Any" if volume.get("is_idle") else "Its"
        result.lines.append(
            f"{name} on {node.name} gets {source}. {present} present data is kept there as {aside}."
        )


def _choose(request: Request, ranked: Sequence[Source], node: Node, name: str, last: Api) -> Choice:
    """Choose the copy of a volume to restore; `last` is the mark of its last restore."""
    if ranked[-1].file or _is_id(request.snapshot, ranked):
        return Choice(ranked[-1])
    if request.before_release:
        # An interrupted release gets no record, so the next one has the same number.
        newest = max(ranked, key=lambda one: one.time)
        earlier = [one for one in ranked if one.host == newest.host and one.time < newest.time]
        if not earlier:
            return Choice(newest)
        other = max(earlier, key=lambda one: one.time)
        return Choice(newest, f"an earlier attempt at that release took {other}.")
    target = Target(
        request.cluster,
        request.joined if request.joined and not request.from_cluster else math.inf,
        request.founded,
        node.hostname,
        node.volumes.get(name, {}).get("created"),
        last.get("source", ""),
        last.get("time", 0),
        request.snapshot not in ("", "latest"),
    )
    return choose(ranked, target)


def _containers(node: Node, name: str) -> list[str]:
    """Return the running standalone containers that use a volume or host path on a node."""
    bound = [
        bind["container"]
        for bind in node.binds
        if is_path(name) and mounts.is_affected(bind["path"], bind["read_only"], name)
    ]
    return [*node.volumes.get(name, {}).get("containers", ()), *bound]


def _targets(volume: Api, name: str, nodes: Sequence[Node], copies: Sequence[Source]) -> list[Node]:
    """Return the nodes that run the services or, if stopped, last used the volume."""
    running = [node for node in nodes if node.node_id in volume["running"]]
    if volume["running"] and not volume["remote"]:
        return running if len(running) == len(volume["running"]) else []
    # A recovery cannot know where tasks will run, so each node gets back the copy that it had.
    hosts = {one.host for one in copies} if volume.get("is_idle") else ()
    homes = [one for one in nodes if one.node_id in volume["eligible"] and one.hostname in hosts]
    if len(homes) > 1 and not volume["remote"]:
        return homes
    newest = max(copies, key=lambda one: (one.used, one.time))
    ranked = sorted(
        (node for node in nodes if node.node_id in volume["eligible"]),
        key=lambda node: (
            node in running,
            node.volumes.get(name, {}).get("used", 0),
            node.hostname == newest.host,
        ),
    )
    return ranked[-1:]


def plan_from_results(
    request: Api,
    volumes: Api,
    hosts: Api,
    found: Api,
    snapshots: Sequence[Api],
    archives: Sequence[Api],
    planner: Callable[..., Plan] = plan,
) -> dict[str, Any]:
    """Return the restore plan as a dictionary, from the results that the playbook registered."""
    nodes = [
        Node(
            name,
            info["hostname"],
            info["swarm"]["node_id"],
            found[name]["volumes"],
            found[name].get("binds", ()),
            found[name].get("network", {}),
        )
        for name, info in hosts.items()
    ]
    sources = [*sources_of(snapshots), *archived(archives)]
    # Not asdict: it cannot copy the lists and dictionaries that Ansible passes in.
    return vars(planner(Request(**request), volumes, nodes, sources))
