# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release adds to a stack file for its volumes: shared storage, and pins.

A pin is a node label with the volume's name, and a constraint for it. Swarm replaces no task whose
node meets a changed constraint, so a running service gets its pin without a restart.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..engine.client import short_name
from ..model import stopped
from ..model.api import Api
from ..model.ignored import MOVES
from ..model.placement import Node, node_from_api, read_constraints, satisfies
from ..stackfile import compose, compose_mounts, mounts
from ..stackfile.compose_values import ComposeError
from ..stackfile.mounts import Mount

LABEL = "node.labels."
# Shared volumes with explicit names go into this folder, beside the stacks'. No stack has its name.
NAMED = "_named"


@dataclass(frozen=True)
class Running:
    """A service as Swarm has it, a stopped one as it will start.

    `replicas` is None unless it is replicated. `ran` are the IDs of the nodes with its containers,
    by slot, or else of the node that had the last one.
    """

    mounts: Sequence[Mount] = ()
    constraints: Sequence[str] = ()
    replicas: int | None = 1
    ran: Sequence[str] = ()
    movable: Collection[str] = ()
    is_stopped: bool = False


@dataclass(frozen=True)
class Cluster:
    """The nodes, and a stack's services by short name."""

    nodes: Sequence[Node] = ()
    running: Mapping[str, Running] = field(default_factory=dict)

    def holders(self, label: str) -> list[Node]:
        return [node for node in self.nodes if node.labels.get(label) == "true"]

    def places(self, constraints: Iterable[str]) -> list[Node]:
        """The nodes that meet these constraints, also those that take no tasks now."""
        read, problems = read_constraints(constraints)
        return [] if problems else [n for n in self.nodes if all(satisfies(n, c) for c in read)]

    def homes(self, service: Running) -> list[Node]:
        """The nodes whose disks have what a service stored."""
        places = self.places(service.constraints)
        by_id = {node.node_id: node for node in self.nodes}
        return places if len(places) == 1 else [by_id[n] for n in service.ran if n in by_id]

    def is_tied(self, constraints: Iterable[str]) -> bool:
        """Whether these constraints name one node, now and after nodes are added."""
        return any(
            rule.key in ("node.hostname", "node.id")
            or (
                rule.key.startswith(LABEL)
                and rule.value.lower() == "true"
                and len(self.holders(rule.key.removeprefix(LABEL))) < 2
            )
            for rule in read_constraints(constraints)[0]
            if not rule.negated
        )


def running_of(service: Api, tasks: Iterable[Api]) -> Running:
    """Build a Running from an entry of /services; `tasks` may include other services' tasks."""
    spec = stopped.started(service["Spec"])
    mode = spec.get("Mode") or {"Replicated": {}}
    started = [
        task
        for task in tasks
        if task.get("ServiceID") == service["ID"]
        and task.get("NodeID")
        and (task["Status"].get("ContainerStatus") or {}).get("ContainerID")
    ]
    wanted = [task for task in started if task.get("DesiredState") == "running"]
    last = sorted(started, key=lambda task: str(task.get("CreatedAt")))[-1:]
    ordered = sorted(wanted, key=lambda task: task.get("Slot") or 0) or last
    return Running(
        mounts=mounts.of_spec(spec),
        constraints=stopped.constraints(spec),
        replicas=(mode["Replicated"] or {}).get("Replicas", 1) if "Replicated" in mode else None,
        ran=list(dict.fromkeys(task["NodeID"] for task in ordered)),
        movable=mounts.movable(spec.get("Labels")),
        is_stopped=stopped.is_stopped(service["Spec"]),
    )


def cluster_of(
    stack: str, nodes: Iterable[Api], services: Iterable[Api], tasks: Sequence[Api]
) -> Cluster:
    """Build a Cluster from the engine's /nodes, the stack's /services, and /tasks."""
    running = {short_name(stack, one["Spec"]["Name"]): running_of(one, tasks) for one in services}
    return Cluster([node_from_api(node) for node in nodes], running)


def prepared(
    stack: str, document: Api, wishes: Mapping[str, Api], ignored: Collection[str] = ()
) -> dict[str, Any]:
    """A stack file with `volumes` of its definition.yml applied; `ignored` are lint rules.

    Raises ComposeError.
    """
    result = copy.deepcopy(dict(document))
    defined = result.get("volumes") or {}
    for key, wish in wishes.items():
        if key in defined and (wish or {}).get("shared"):
            defined[key] = shared(stack, key, defined[key] or {})
    parsed = compose.parse(result)
    kinds = {kind for rule, kind in MOVES.items() if rule in ignored}
    caches = {key for key, wish in wishes.items() if (wish or {}).get("cache")}
    for name, service in parsed.services.items():
        free = {
            mount.name
            for volume in service.volumes
            for mount in [compose_mounts.of_volume(stack, parsed, volume)]
            if volume.source and mount.is_data and not mount.is_remote
            if volume.kind in kinds or volume.source in caches
        }
        if free != mounts.movable(service.labels):
            labels = {**service.labels, mounts.MOVABLE: ",".join(sorted(free))}
            kept = {key: text for key, text in labels.items() if text or key != mounts.MOVABLE}
            _set(result["services"][name], ("deploy", "labels"), kept)
    return result


def shared(stack: str, key: str, body: Api) -> dict[str, Any]:
    """The definition of a volume on the shared storage. Raises ComposeError.

    It has another name than the local one, because Docker never changes a volume that exists. Its
    folder is below the mount point, so a node without the mount cannot start the task.
    """
    name = mounts.volume_name(stack, key, body)
    if is_shared(body):
        return dict(body)
    if body.get("external") or body.get("driver_opts") or body.get("driver", "local") != "local":
        raise ComposeError(
            f"definition.yml makes the volume {key} shared, but the stack file sets its location "
            "too. Remove `shared`, or its `external`, `driver` and `driver_opts`."
        )
    folder = f"{stack}/{key}" if name == f"{stack}_{key}" else f"{NAMED}/{name}"
    options = {"type": "none", "o": "bind", "device": f"{mounts.SHARED_ROOT}/{folder}"}
    return {**body, "name": name + mounts.SHARED, "driver_opts": options}


def is_shared(body: Api) -> bool:
    """Whether a volume's definition is one that `shared` made."""
    device = str((body.get("driver_opts") or {}).get("device", ""))
    named = str(body.get("name", "")).endswith(mounts.SHARED)
    return named and device.startswith(f"{mounts.SHARED_ROOT}/")


def pinned(stack: str, document: Api, cluster: Cluster, new: bool = True) -> dict[str, Any]:
    """A stack file in which services stay with their local volumes. Raises ComposeError.

    A volume gets a pin when a service with one replica writes to it. Others that mount it follow,
    unless they already run with copies of their own. Without `new` only existing pins count.
    """
    result, parsed = copy.deepcopy(dict(document)), compose.parse(document)
    own = {
        name: [text for text in service.constraints if not mounts.pinned_volume(text)]
        for name, service in parsed.services.items()
    }
    users: dict[str, dict[str, Mount]] = {}
    for name, service in parsed.services.items():
        for mount in compose_mounts.of_service(stack, parsed, service):
            if mount.is_plain and mount.name not in mounts.movable(service.labels):
                users.setdefault(mount.name, {}).setdefault(name, mount)
    pins: dict[str, list[str]] = {name: [] for name in parsed.services}
    for volume, mounting in sorted(users.items()):
        rule = mounts.pin_constraint(volume)
        single = [name for name in mounting if _is_single(parsed.services[name])]
        writers = [n for n in single if not mounting[n].read_only and not mounting[n].external]
        writers = [name for name in writers if _has_node(own[name], cluster)]
        had = any(rule in one.constraints for one in cluster.running.values())
        exists = bool(cluster.holders(mounts.PIN + volume)) or (had and new)
        if not exists and not (new and writers and _together(volume, single, cluster)):
            continue
        leads = exists or any(not cluster.is_tied(own[name]) for name in writers)
        for name in mounting:
            follows = leads and _follows(parsed.services[name], cluster.running.get(name), rule)
            if (name in single or follows) and not cluster.is_tied(own[name]):
                pins[name].append(rule)
    for name, service in parsed.services.items():
        if (rules := own[name] + pins[name]) != list(service.constraints):
            constrain(result["services"][name], rules)
    return result


def _is_single(service: compose.Service) -> bool:
    return service.mode == "replicated" and service.replicas < 2


def _has_node(constraints: Iterable[str], cluster: Cluster) -> bool:
    """Whether a node meets the label and role constraints; else a pin would block the service."""
    return bool(cluster.places(t for t in constraints if LABEL in t or "node.role" in t))


def _together(volume: str, names: Iterable[str], cluster: Cluster) -> bool:
    """Return whether these services' copies of a volume are on at most one node."""
    running = [cluster.running[name] for name in names if name in cluster.running]
    having = [one for one in running if volume in (mount.name for mount in one.mounts)]
    return len({node.node_id for one in having for node in cluster.homes(one)[:1]}) < 2


def _follows(service: compose.Service, running: Running | None, rule: str) -> bool:
    """Whether a service with several tasks, or a job, gets a volume's pin."""
    if 0 < service.max_replicas_per_node < service.replicas:
        return False
    if running is None:
        return not service.mode.startswith("global")
    return rule in running.constraints or (running.replicas is not None and running.replicas < 2)


def unplaced(document: Api, cluster: Cluster) -> list[str]:
    """The services with a pin that no node has."""
    return [
        name
        for name, service in compose.parse(document).services.items()
        for volumes in [filter(None, map(mounts.pinned_volume, service.constraints))]
        if not all(cluster.holders(mounts.PIN + volume) for volume in volumes)
    ]


def constrain(body: dict[str, Any], rules: Sequence[str]) -> None:
    """Give a service of a stack file these constraints."""
    _set(body, ("deploy", "placement", "constraints"), list(rules))


def _set(body: dict[str, Any], path: Sequence[str], value: Any) -> None:
    """Set a nested key. Empty values are removed, as in the files that Docker's client prints."""
    if len(path) > 1:
        inner = dict(body.get(path[0]) or {})
        _set(inner, path[1:], value)
        value = inner
    if value:
        body[path[0]] = value
    else:
        body.pop(path[0], None)
