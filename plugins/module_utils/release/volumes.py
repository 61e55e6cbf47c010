# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release adds to a stack file for its volumes: shared storage, and pins.

A pin is a node label with the name of a volume or host folder, and a constraint for it. Swarm
replaces no task whose node meets a changed constraint, so a service gets its pin without a restart.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..engine.client import short_name
from ..model import stopped
from ..model.api import Api
from ..model.placement import Node, node_from_api, read_constraints, satisfies
from ..stackfile import compose, compose_mounts, mounts
from ..stackfile.compose_values import ComposeError
from ..stackfile.database_folders import is_database_folder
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
    image: str = ""

    def has(self, mount: Mount) -> bool:
        """Whether the service mounts this data."""
        return any(own.place == mount.place for own in self.mounts)


@dataclass(frozen=True)
class Cluster:
    """The nodes, and a stack's services by short name.

    `network_mounts` has the mount points of network file systems, by the inspected nodes' names.
    """

    nodes: Sequence[Node] = ()
    running: Mapping[str, Running] = field(default_factory=dict)
    network_mounts: Mapping[str, Sequence[str]] = field(default_factory=dict)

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

    def shares(self, path: str, constraints: Iterable[str]) -> bool:
        """Whether a host path is on a network file system on all inspected, eligible nodes."""
        own_rules = [text for text in constraints if not mounts.pinned_volume(text)]
        inspected = [node for node in self.places(own_rules) if node.name in self.network_mounts]
        return bool(inspected) and all(
            any(mounts.is_within(path, point) for point in self.network_mounts[node.name])
            for node in inspected
        )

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
        image=((spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}).get("Image", ""),
    )


def cluster_of(
    stack: str, nodes: Iterable[Api], services: Iterable[Api], tasks: Sequence[Api]
) -> Cluster:
    """Build a Cluster from the engine's /nodes, the stack's /services, and /tasks."""
    running = {short_name(stack, one["Spec"]["Name"]): running_of(one, tasks) for one in services}
    return Cluster([node_from_api(node) for node in nodes], running)


def prepared(
    stack: str, document: Api, wishes: Mapping[str, Api], cluster: Cluster | None = None
) -> dict[str, Any]:
    """A stack file with `volumes` of its definition.yml applied. Raises ComposeError.

    A service may leave its caches behind, and the host folders that the `cluster` shares.
    """
    result = copy.deepcopy(dict(document))
    defined = result.get("volumes") or {}
    for key, wish in wishes.items():
        if key in defined and (wish or {}).get("shared"):
            defined[key] = shared(stack, key, defined[key] or {})
    parsed = compose.parse(result)
    caches = {key for key, wish in wishes.items() if (wish or {}).get("cache")}
    for name, service in parsed.services.items():
        free = {
            mount.name
            for volume in service.volumes
            for mount in [compose_mounts.of_volume(stack, parsed, volume)]
            if volume.source and mount.is_data and not mount.is_remote
            if volume.source in caches
            or (cluster and mount.path and cluster.shares(mount.path, service.constraints))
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


def pin_name(stack: str, mount: Mount) -> str:
    """Return the name in a mount's pin, or "" if no pin can locate its data."""
    if mount.is_plain:
        return mount.name
    is_folder = mount.path.startswith("/") and not mount.is_remote
    # Two stacks may use one path on different nodes.
    return f"{stack}_{mounts.volume_stem(mount.path)}" if is_folder and mount.is_data else ""


def pinned(stack: str, document: Api, cluster: Cluster, new: bool = True) -> dict[str, Any]:
    """A stack file in which services stay with their local data. Raises ComposeError.

    A volume or host folder gets a pin when a service whose tasks can share a node writes to it.
    Others that mount it follow, unless they already run with copies of their own. Without `new`
    only existing pins count.
    """
    result, parsed = copy.deepcopy(dict(document)), compose.parse(document)
    own = {
        name: [text for text in service.constraints if not mounts.pinned_volume(text)]
        for name, service in parsed.services.items()
    }
    users: dict[str, dict[str, Mount]] = {}
    for name, service in parsed.services.items():
        for mount in compose_mounts.of_service(stack, parsed, service):
            if (pin := pin_name(stack, mount)) and mount.name not in mounts.movable(service.labels):
                users.setdefault(pin, {}).setdefault(name, mount)
    folders = {pin for pin, mounting in users.items() if any(m.path for m in mounting.values())}
    pins: dict[str, list[str]] = {name: [] for name in parsed.services}
    for pin in sorted(users, key=lambda pin: (pin in folders, pin)):
        rule, mounting = mounts.pin_constraint(pin), users[pin]
        # A restore or a move takes a volume's pin elsewhere, and a second pin would block that.
        if pin in folders and all(pins[name] for name in mounting):
            continue
        united = {
            name: mount
            for name, mount in mounting.items()
            if _can_unite(parsed.services[name], mount, cluster)
        }
        writers = [name for name, mount in united.items() if not mount.read_only]
        writers = [name for name in writers if not united[name].external]
        writers = [name for name in writers if _has_node(own[name], cluster)]
        had = any(rule in one.constraints for one in cluster.running.values())
        exists = bool(cluster.holders(mounts.PIN + pin)) or (had and new)
        if not exists and not (new and writers and _together(united, cluster)):
            continue
        leads = exists or any(not cluster.is_tied(own[name]) for name in writers)
        for name, mount in mounting.items():
            running = cluster.running.get(name)
            earlier = running if running and running.has(mount) else None
            follows = leads and _follows(parsed.services[name], earlier, rule)
            if (name in united or follows) and not cluster.is_tied(own[name]):
                pins[name].append(rule)
    for name, service in parsed.services.items():
        if (rules := own[name] + pins[name]) != list(service.constraints):
            constrain(result["services"][name], rules)
    return result


def placed(
    stack: str, document: Api, wishes: Mapping[str, Api], cluster: Cluster
) -> dict[str, Any]:
    """Return a stack file that is `prepared` and `pinned`. Raises ComposeError."""
    return pinned(stack, prepared(stack, document, wishes, cluster), cluster)


def _can_unite(service: compose.Service, mount: Mount, cluster: Cluster) -> bool:
    """Whether all tasks of a service belong on one node with a mount, and lose nothing there."""
    if service.mode != "replicated":
        return False
    if service.replicas < 2:
        return True
    if mount.read_only or _needs_several_nodes(service):
        return False
    running = cluster.running.get(service.name)
    is_split = bool(running and running.has(mount) and len(cluster.homes(running)) > 1)
    # Two servers on one volume destroy a database.
    return not (is_split or is_database_folder(service, mount.target))


def _needs_several_nodes(service: compose.Service) -> bool:
    takes_host_port = any(port.mode == "host" and port.published for port in service.ports)
    most = 1 if takes_host_port else service.max_replicas_per_node
    return 0 < most < service.replicas


def _has_node(constraints: Iterable[str], cluster: Cluster) -> bool:
    """Whether a node meets the label and role constraints; else a pin would block the service."""
    return bool(cluster.places(t for t in constraints if LABEL in t or "node.role" in t))


def _together(mounting: Mapping[str, Mount], cluster: Cluster) -> bool:
    """Return whether these services' copies of a mount are on at most one node."""
    having = [
        running
        for name, running in cluster.running.items()
        if name in mounting and running.has(mounting[name])
    ]
    return len({node.node_id for one in having for node in cluster.homes(one)[:1]}) < 2


def _follows(service: compose.Service, earlier: Running | None, rule: str) -> bool:
    """Whether a service with several tasks, or a job, gets a pin. `earlier` has the mount too."""
    if _needs_several_nodes(service):
        return False
    if earlier is None:
        return not service.mode.startswith("global")
    return rule in earlier.constraints or (earlier.replicas is not None and earlier.replicas < 2)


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
