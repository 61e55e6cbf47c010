# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plan for moving a volume to another node, to the shared storage, or back from there."""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..model.placement import Node, read_constraints, satisfies
from ..model.units import size_text
from ..release import volumes
from ..release.volumes import Cluster, Running
from ..stackfile import compose, compose_mounts, mounts
from ..stackfile.mounts import Mount

TO_SHARED = "shared"


class MoveError(Exception):
    """A volume cannot be moved; the message gives the reason and the remedy."""


@dataclass(frozen=True)
class Request:
    """`volume` is a name in the stack file, and `to` a node's host name or `shared`.

    `pins` are the labels of definition.yml. `is_shared` is what that file says of the volume.
    """

    stack: str
    volume: str
    to: str
    pins: Collection[str] = ()
    is_shared: bool = False


@dataclass
class Move:
    """A planned move. `copies` are {source, target}, volumes or paths; none if already done.

    `sender` and `receiver` are host names, the same where one side is the shared storage. After the
    copy, nodes get `labels` by ID, and `services` start as they are in `document`. The labels
    `unpinned` go after that.
    """

    services: list[str]
    document: dict[str, Any]
    sender: str = ""
    receiver: str = ""
    copies: list[dict[str, str]] = field(default_factory=list)
    labels: dict[str, str] = field(default_factory=dict)
    unpinned: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


def plan(
    request: Request, document: Mapping[str, Any], cluster: Cluster, others: Mapping[str, Running]
) -> Move:
    """Plan a move. `document` is the current release's stack file, and the nodes of `cluster` have
    the resources that other stacks leave. `others` are those stacks' services, by name.

    Raises MoveError and ComposeError.
    """
    defined = document.get("volumes") or {}
    if request.volume not in defined:
        raise MoveError(
            f"the stack {request.stack} has no volume {request.volume}. It has: "
            f"{', '.join(sorted(defined)) or 'none'}."
        )
    if (request.to == TO_SHARED) != request.is_shared:
        line = f"`volumes: {{{request.volume}: {{shared: true}}}}`"
        verb = f"take {line} out of" if request.is_shared else f"write {line} into"
        raise MoveError(f"first {verb} the stack's definition.yml, so that releases follow.")
    body = defined[request.volume] or {}
    name = mounts.volume_name(request.stack, request.volume, body)
    local = name.removesuffix(mounts.SHARED) if volumes.is_shared(body) else name
    found = [
        mount
        for service in cluster.running.values()
        for mount in service.mounts
        if mount.name in (local, local + mounts.SHARED)
    ]
    if not found:
        raise MoveError(f"no service of the stack {request.stack} mounts {request.volume}.")
    if any(not (one.is_plain or (one.is_shared and one.name != local)) for one in found):
        raise MoveError(
            f"{request.volume} has a driver or options of its own, so its data is not in Docker's "
            "folder. Copy it with the tools of that storage."
        )
    # An interrupted start leaves local and shared mounts; the copy was complete before that.
    was_shared = volumes.is_shared(body) and all(one.is_shared for one in found)
    is_there = any(one.is_shared for one in found)
    move = Move(_users({local, local + mounts.SHARED}, cluster), copy.deepcopy(dict(document)))
    if request.to == TO_SHARED:
        _check_other_stacks(request, {local}, (), others)
        _to_shared(request, move, cluster, "" if is_there else local)
        move.unpinned = [mounts.PIN + local] if cluster.holders(mounts.PIN + local) else []
    elif volumes.is_shared(body):
        _check_other_stacks(request, {name}, (), others)
        _from_shared(request, move, cluster, local, was_shared)
    else:
        _to_node(request, move, cluster, others, local)
    return move


def _users(names: Collection[str], cluster: Cluster) -> list[str]:
    running = cluster.running.items()
    return sorted(key for key, one in running if any(m.name in names for m in one.mounts))


def _pins_of(service: Running, pins: Collection[str]) -> set[str]:
    """Return the pins that a service is constrained to."""
    named = {
        rule.key.removeprefix(volumes.LABEL)
        for rule in read_constraints(service.constraints)[0]
        if not rule.negated and rule.value.lower() == "true"
    }
    return {label for label in named if label in pins or label.startswith(mounts.PIN)}


def _local(user: Running) -> list[Mount]:
    """Return the mounts that a service must not leave behind."""
    return [m for m in user.mounts if m.is_data and not m.is_remote and m.name not in user.movable]


def _check_other_stacks(
    request: Request, names: Collection[str], labels: Collection[str], others: Mapping[str, Running]
) -> None:
    for service, other in others.items():
        bound = _pins_of(other, labels) & set(labels) and _local(other)
        if bound or any(mount.name in names for mount in other.mounts):
            raise MoveError(
                f"{service}, which is not in the stack {request.stack}, has data in the same "
                "volume or under the same pin. Remove that service for the move."
            )


def _data_node(move: Move, cluster: Cluster) -> Node:
    """Return the one node that has the data of the services."""
    running = [cluster.running[name] for name in move.services]
    homes = {node.node_id: node for one in running for node in cluster.homes(one)}
    if len(homes) != 1:
        where = ", ".join(sorted(node.name for node in homes.values()))
        raise MoveError(
            f"{', '.join(move.services)} has a copy of its own on each of {where}. Constrain it to "
            "the node with the right one first."
            if homes
            else f"nothing tells on which node {', '.join(move.services)} ran. Start it first."
        )
    (home,) = homes.values()
    if home.down:
        raise MoveError(
            f"the data is on {home.name}, which is down. Start it, or restore a backup."
        )
    return home


def _target(request: Request, cluster: Cluster) -> Node:
    named = [node for node in cluster.nodes if node.name == request.to]
    usable = [node for node in named if node.available]
    if len(usable) != 1:
        names = ", ".join(sorted(node.name for node in cluster.nodes if node.available))
        why = "takes no tasks now" if named else "is not a node of the swarm"
        raise MoveError(f"to={request.to} {why}. Use one of {names}, or {TO_SHARED}.")
    return usable[0]


def _to_shared(request: Request, move: Move, cluster: Cluster, source: str) -> None:
    defined = move.document["volumes"]
    body = volumes.shared(request.stack, request.volume, defined[request.volume] or {})
    defined[request.volume] = body
    move.document = volumes.pinned(request.stack, move.document, cluster, new=False)
    if source:
        move.sender = move.receiver = _data_node(move, cluster).name
        move.copies = [{"source": source, "target": body["driver_opts"]["device"]}]
        move.lines = [f"{source}: from {move.sender} to {body['driver_opts']['device']}"]


def _from_shared(request: Request, move: Move, cluster: Cluster, local: str, copies: bool) -> None:
    target, body = _target(request, cluster), move.document["volumes"][request.volume]
    for name in move.services:
        service = cluster.running[name]
        elsewhere = [node.name for node in cluster.homes(service) if node.node_id != target.node_id]
        if elsewhere and _local(service):
            raise MoveError(f"{name} has local data on {elsewhere[0]}. Use to={elsewhere[0]}.")
    path = body.pop("driver_opts")["device"]
    body["name"] = local
    if local == f"{request.stack}_{request.volume}":
        del body["name"]
    _pin_to_target(request, move, cluster, target, {local}, set())
    if copies:
        move.sender = move.receiver = target.name
        move.copies = [{"source": path, "target": local}]
        move.lines.insert(0, f"{local}: from {path} to {target.name}")


def _to_node(
    request: Request, move: Move, cluster: Cluster, others: Mapping[str, Running], local: str
) -> None:
    """Plan a move to a node, with the other volumes of the same services and the same pin."""
    names, labels, size = {local}, set[str](), 0
    while size != len(move.services):
        size = len(move.services)
        running = [cluster.running[name] for name in move.services]
        names.update(mount.name for one in running for mount in _local(one))
        labels.update(label for one in running for label in _pins_of(one, request.pins))
        bound = [k for k, v in cluster.running.items() if _pins_of(v, request.pins) & labels]
        storing = [name for name in bound if _local(cluster.running[name])]
        move.services = sorted({*_users(names, cluster), *storing})
    _check_other_stacks(request, names, labels, others)
    target = _target(request, cluster)
    # After an interrupted start some services are on the target already, with all of the data.
    behind = [one for one in running if cluster.homes(one) != [target]]
    arrived = len(behind) < len(running) and all(one.is_stopped for one in behind)
    home = target if arrived else _data_node(move, cluster)
    for name, service in zip(move.services, running):
        if not arrived and (odd := [mount for mount in _local(service) if not mount.is_plain]):
            raise MoveError(
                f"{name} also has data in {odd[0].place} on {home.name}, which is not a plain "
                "volume. Put that into a volume or on shared storage first."
            )
    if home != target:
        _check_capacity(move, target)
        move.sender, move.receiver = home.name, target.name
        move.copies = [{"source": name, "target": name} for name in sorted(names)]
        move.lines = [f"{', '.join(sorted(names))}: from {home.name} to {target.name}"]
    recorded = compose.parse(move.document).services
    rules = [text for name in move.services for text in _constraints(recorded, name)]
    if home != target or target not in cluster.places(rules):
        _pin_to_target(request, move, cluster, target, names, labels)


def _constraints(services: Mapping[str, compose.Service], name: str) -> Sequence[str]:
    if name not in services:
        raise MoveError(f"{name} is not in the last good release. Run site.yml first.")
    return services[name].constraints


def _check_capacity(move: Move, target: Node) -> None:
    services = compose.parse(move.document).services
    moving = [services[name] for name in move.services if name in services]
    memory = sum(one.memory * one.replicas for one in moving)
    cpus = sum(one.cpus * one.replicas for one in moving)
    if memory > target.memory or cpus > target.cpus + 1e-9:
        raise MoveError(
            f"{', '.join(move.services)} reserves {cpus:g} CPU and {size_text(memory)}, and "
            f"{target.name} has {target.cpus:.2f} CPU and {size_text(target.memory)} free."
        )


def _pin_to_target(
    request: Request, move: Move, cluster: Cluster, target: Node, names: set[str], labels: set[str]
) -> None:
    """Constrain the services to the target, by their pins or by new ones."""
    there = replace(target, labels={**target.labels, **dict.fromkeys(labels, "true")})
    parsed = compose.parse(move.document)
    move.labels = dict.fromkeys(sorted(labels), target.node_id)
    for name in move.services:
        rules = list(_constraints(parsed.services, name))
        for text in tuple(rules):
            if not all(satisfies(there, one) for one in read_constraints([text])[0]):
                rules.remove(text)
                move.lines.append(
                    f"{name}: `{text}` excludes {target.name} and is dropped. Releases are "
                    "rejected while the stack file has it."
                )
        if not cluster.is_tied(text for text in rules if not mounts.pinned_volume(text)):
            mounted = compose_mounts.of_service(request.stack, parsed, parsed.services[name])
            own = sorted({mount.name for mount in mounted} & names)
            rules += [rule for rule in map(mounts.pin_constraint, own) if rule not in rules]
            move.labels |= {mounts.PIN + volume: target.node_id for volume in own}
        volumes.constrain(move.document["services"][name], rules)
