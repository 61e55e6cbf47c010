# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the data that only dead nodes had, and choose the nodes that get it back."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..backup import restores
from ..credential.plan import REGISTRY
from ..engine.host import ON_LABEL, STACK_LABEL
from ..engine.replacement_record import LostData, Replacement
from ..model import stopped
from ..model.api import Api
from ..model.placement import Node, node_from_api, satisfies
from ..model.run_labels import labels_of
from ..nodes import drain
from ..postgres import creation as postgres
from ..stackfile import mounts
from ..stackfile.routes import EDGE
from ..stackfile.schedule import is_run

# The bundled stacks fill these volumes by themselves.
SELF_FILLING = (f"{REGISTRY}_data", postgres.VOLUME, f"{EDGE}_files", f"{EDGE}_acme")


@dataclass(frozen=True)
class Homes:
    """`pins` has the node IDs for the pins that no node has, and `onto` the host name for each
    volume that is due. The `starting` services have a node. The `waiting` ones have none, or
    their data is undecided."""

    pins: dict[str, str] = field(default_factory=dict)
    onto: dict[str, str] = field(default_factory=dict)
    starting: list[str] = field(default_factory=list)
    waiting: list[str] = field(default_factory=list)


def loss_of(
    dead: Collection[str], services: Iterable[Api], nodes: Sequence[Api], kept: Collection[str] = ()
) -> Replacement:
    """Return what only the nodes with these IDs had. `kept` are volumes still on their disks.

    A service that other nodes may run has its own data on each of them, or none worth a pin.
    """
    every = [node_from_api(node) for node in nodes]
    confined = [
        service
        for service in _as_started(services)
        if (places := _places([service], every))
        if all(node.node_id in dead for node in places)
    ]
    data: dict[str, LostData] = {}
    for service in confined:
        for mount in _own_data(service):
            name = mounts.normal(mount.name)
            if name not in SELF_FILLING and (mount.path or name not in kept):
                users = [drain.name_of(user) for user in confined if _uses(user, mount)]
                stack = labels_of(service).get(STACK_LABEL, "")
                data.setdefault(name, LostData(stack, name, sorted(users), bool(mount.path)))
    holders = [node for node in every if node.node_id in dead]
    labels = {label for service in confined for label in _labels_of(service)}
    return Replacement(
        data=[data[name] for name in sorted(data)],
        pins=sorted(label for label in labels if any(label in node.labels for node in holders)),
        lacks_images=REGISTRY in map(drain.name_of, confined),
    )


def tied_data(services: Iterable[Api], nodes: Sequence[Api]) -> dict[str, list[str]]:
    """Return by node ID the data that has no pin, because its service names the node otherwise."""
    every = [node_from_api(node) for node in nodes]
    tied: dict[str, set[str]] = {}
    for service in _as_started(services):
        names = {mounts.normal(mount.name) for mount in _own_data(service)} - {*SELF_FILLING}
        if names and stopped.constraints(service["Spec"]) and not _labels_of(service):
            places = _places([service], every)
            if len(places) == 1:
                tied.setdefault(places[0].node_id, set()).update(names)
    return {node_id: sorted(names) for node_id, names in tied.items()}


def with_backups(data: Sequence[LostData], snapshots: Sequence[Api]) -> list[LostData]:
    """Return the data with `has_backup`."""
    return [
        replace(item, has_backup=bool(snapshots_of(item, snapshots)), is_undecided=False)
        for item in data
    ]


def postponed(data: Sequence[LostData]) -> list[LostData]:
    """Return the data as it waits for a repository that cannot be read."""
    return [replace(item, has_backup=True, is_undecided=True) for item in data]


def snapshots_of(item: LostData, snapshots: Sequence[Api]) -> list[Api]:
    """Return the snapshots of a volume or folder. A folder may have only those of its parts."""
    name = restores.plain_name(item.name)
    return [
        snapshot
        for snapshot in snapshots
        if name in (restores.plain_name(snapshot["volume"]), snapshot.get("path"))
        or (snapshot.get("stack") == item.stack and mounts.is_within(snapshot["volume"], name))
    ]


def held(spec: Api) -> dict[str, Any]:
    """Return a service's Spec without tasks. It starts wherever its constraints allow."""
    return restores.paused(spec, on=())


def let_go(spec: Api) -> dict[str, Any]:
    """Return the Spec as it was before `held`. A service that the user has stopped stays so."""
    is_held = restores.is_paused({"Spec": spec})
    return restores.released(stopped.started(spec)) if is_held else dict(spec)


def homes_of(record: Replacement, services: Iterable[Api], nodes: Sequence[Api]) -> Homes:
    """Return where the recorded data goes. Data that a service uses again is left alone."""
    own = [service for service in services if drain.name_of(service) in record.services]
    in_use = {
        drain.name_of(service)
        for service in own
        if stopped.can_stop(service["Spec"]) and not stopped.is_stopped(service["Spec"])
    }
    dead = {node.node_id for node in record.nodes}
    living = [node for node in map(node_from_api, nodes) if node.node_id not in dead]
    # Other labels may describe a machine, so only the inventory gives them to another one.
    free = {
        label
        for label in record.pins
        if label.startswith(mounts.PIN) and not any(label in node.labels for node in living)
    }
    undecided = {name for item in record.undecided for name in item.services}
    homes = Homes()
    for group in _groups(_as_started(own), record.data, free):
        names = [drain.name_of(service) for service in group]
        pins = {label: "true" for service in group for label in _labels_of(service) & free}
        labelled = [replace(node, labels={**node.labels, **pins}) for node in living]
        places = [node for node in _places(group, labelled) if not node.down]
        if not places or undecided & set(names):
            homes.waiting.extend(name for name in names if name not in in_use)
            continue
        home = min(places, key=_rank)
        homes.pins.update(dict.fromkeys(pins, home.node_id))
        homes.starting.extend(names)
        for item in record.data:
            if set(item.services) & set(names) and not set(item.services) & in_use:
                homes.onto[item.name] = home.name
    return homes


def _groups(services: Sequence[Api], data: Sequence[LostData], pins: set[str]) -> list[list[Api]]:
    """Group the services that need one node, because they share data or one of the `pins`."""
    groups: list[tuple[set[str], list[Api]]] = []
    for service in services:
        ties = {item.name for item in data if drain.name_of(service) in item.services}
        ties |= _labels_of(service) & pins
        members = [service]
        for group in [group for group in groups if group[0] & ties]:
            groups.remove(group)
            ties, members = ties | group[0], [*group[1], *members]
        groups.append((ties, members))
    return [members for _ties, members in groups]


def _rank(node: Node) -> tuple[Any, ...]:
    """Prefer what a release prefers for a new pin."""
    pins = sum(label.startswith(mounts.PIN) for label in node.labels)
    return not node.available, pins, node.role != "worker", -node.memory, node.name


def _as_started(services: Iterable[Api]) -> list[Api]:
    """Return the services without the constraints of a stop, and without the runs of jobs."""
    return [
        {**service, "Spec": restores.released(stopped.started(service["Spec"]))}
        for service in services
        if not is_run(service)
    ]


def _places(services: Sequence[Api], nodes: Sequence[Node]) -> list[Node]:
    """Return the nodes that meet all constraints, whether they take tasks now or not."""
    constraints = [rule for service in services for rule in drain.constraints_of(service)]
    return [node for node in nodes if all(satisfies(node, rule) for rule in constraints)]


def _labels_of(service: Api) -> set[str]:
    matches = map(ON_LABEL.fullmatch, stopped.constraints(service["Spec"]))
    return {match[1] for match in matches if match}


def _own_data(service: Api) -> list[mounts.Mount]:
    movable = mounts.movable(labels_of(service))
    return [
        mount
        for mount in mounts.of_spec(service["Spec"])
        if mount.is_data and not mount.is_remote and mount.name not in movable
        if not mounts.SYSTEM.fullmatch(mount.path)
    ]


def _uses(service: Api, data: mounts.Mount) -> bool:
    return any(
        mount.name == data.name or mounts.is_affected(mount.path, mount.read_only, data.path)
        for mount in mounts.of_spec(service["Spec"])
    )
