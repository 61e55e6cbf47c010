# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan an import: the node that gets the data, and the services to stop.

An import sets no pin. A first release pins a volume to the node that has its data.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..backup.restores import STACK, Plan
from ..model.api import Api
from ..model.codec import decode
from ..model.text import did_you_mean
from ..model.units import size_text
from ..release import volumes
from ..stackfile import compose, compose_mounts, mounts
from .folders import SPARE_BYTES
from .import_source import Contents, overlap


class RejectedError(Exception):
    """The import cannot work; the message is meant for the operator."""


@dataclass(frozen=True)
class Target:
    """A stack's volume. Nodes are given by their IDs."""

    name: str
    create: dict[str, Any] | None  # the engine's request; None if it would show a password
    remote: bool
    together: list[str]  # the volumes that must be on one node, including this one
    allowed: list[str]  # the nodes that the stack file allows
    homes: list[str]  # the nodes where the services have run
    is_pinned: bool
    services: list[str]  # the released services that mount it
    interrupted: list[str]  # those that an earlier run left stopped
    new_folders: list[str]  # on the shared storage


@dataclass(frozen=True)
class Seen:
    """What one node has of the target and of the source."""

    node_id: str
    free: int
    volumes: list[str] = field(default_factory=list)
    filled: list[str] = field(default_factory=list)  # those of Target.together that have data
    path: str = ""  # of the target's data
    containers: list[str] = field(default_factory=list)  # its users that are no tasks
    last: str = ""  # the fingerprint of its last import
    source: Contents | None = None


@dataclass(frozen=True)
class Request:
    """The extra variables, and the run's time. `local` describes a source on the controller."""

    stack: str
    volume: str
    source: str
    stamp: str
    to: str = ""
    aside: bool = False
    again: bool = False
    local: Contents | None = None


def locate(
    stack: str, key: str, document: Api, cluster: volumes.Cluster, mounted: Mapping[str, Api]
) -> Target:
    """Find a volume in a prepared stack file; `mounted` is the result of restores.mounted.

    Raises RejectedError and ComposeError.
    """
    parsed = compose.parse(volumes.pinned(stack, document, cluster))
    used = {
        name: compose_mounts.of_service(stack, parsed, one) for name, one in parsed.services.items()
    }
    # A release adds the volumes for an image's VOLUME, so the file does not have them all.
    for name, running in cluster.running.items():
        used[name] = [*running.mounts, *used.get(name, ())]
    mount = _named(stack, key, parsed, used)
    users = {name for name in used if mount.name in (one.name for one in used[name])}
    rules = {name: one.constraints for name, one in cluster.running.items()}
    rules |= {name: one.constraints for name, one in parsed.services.items()}
    pins = {name: set(filter(None, map(mounts.pinned_volume, rules[name]))) for name in rules}
    together = {mount.name}
    for _round in () if mount.is_remote else pins:
        together = together.union(*(pins[name] for name in users))
        users |= {name for name in pins if pins[name] & together}
    own = [rule for name in users for rule in rules[name] if not mounts.pinned_volume(rule)]
    ran = [cluster.running[name] for name in users & cluster.running.keys()]
    live = mounted.get(mount.name, {})
    homes = {node.node_id for service in ran for node in cluster.homes(service)}
    labels = {} if mount.external else {STACK: stack}
    create = {"Name": mount.name, "Labels": labels, "DriverOpts": dict(mount.options)}
    return Target(
        name=mount.name,
        create=create if mounts.masked(mount.options) == mount.options else None,
        remote=mount.is_remote,
        together=sorted(together),
        allowed=[node.node_id for node in cluster.places(() if mount.is_remote else own)],
        homes=[] if mount.is_remote else sorted(live.get("running") or homes),
        is_pinned=any(pins[name] for name in users),
        services=live.get("services", []),
        interrupted=live.get("interrupted", []),
        new_folders=[mount.path] if mount.is_shared and not live else [],
    )


def _named(
    stack: str, key: str, parsed: compose.Compose, used: Mapping[str, Sequence[mounts.Mount]]
) -> mounts.Mount:
    keys = {mounts.volume_name(stack, name, body): name for name, body in parsed.volumes.items()}
    known = {
        keys.get(mount.name, mount.name.removeprefix(f"{stack}_")): (service, mount)
        for service, own in used.items()
        for mount in own
        if mount.kind == "volume" and "{{" not in mount.name
        if mount.options.get("type") != "tmpfs"
    }
    found = known.get(key) or next((one for one in known.values() if one[1].name == key), None)
    if not found:
        listed = ", ".join(f"{name} ({user}:{one.target})" for name, (user, one) in known.items())
        raise RejectedError(
            f"The stack {stack} has no volume {key}. It has {listed or 'none'}. For another path, "
            "add a volume to its service in the stack file."
        )
    mount = found[1]
    if mount.driver != "local" or mounts.SYSTEM.fullmatch(mount.path):
        what = mount.path or f"a volume of the driver {mount.driver}"
        raise RejectedError(f"{key} is {what}, which an import cannot write to.")
    return mount


def _source_node(request: Request, nodes: Mapping[str, Seen]) -> tuple[str, Contents]:
    """Return the source with its node, which is empty for the controller."""
    if request.local:
        return "", request.local
    having = {name: seen.source for name, seen in nodes.items() if seen.source}
    if len(having) > 1:
        raise RejectedError(f"{', '.join(having)} each have {request.source}. Add -e node=NAME.")
    if not having:
        names = {name for seen in nodes.values() for name in seen.volumes} - {request.source}
        remedy = (
            did_you_mean(request.source, sorted(names)) or "See 'docker volume ls' on its node."
        )
        raise RejectedError(f"The volume {request.source} was not found. {remedy}")
    return having.popitem()


def _target_node(request: Request, target: Target, nodes: Mapping[str, Seen], holder: str) -> str:
    ids = target.homes or target.allowed
    possible = [name for name, seen in nodes.items() if seen.node_id in ids]
    if not (target.homes or target.remote):
        possible = [name for name in possible if nodes[name].filled] or possible
    if not possible:
        raise RejectedError(
            f"No node that responds can run the services of {target.name}. Check the nodes, and "
            "the services' constraints."
        )
    chosen, listed = holder or request.to, " or ".join(possible)
    if not chosen and len(possible) > 1 and not target.remote:
        raise RejectedError(f"{target.name} can be on {listed}. Choose one: -e to={possible[0]}")
    if chosen and chosen not in possible:
        remedy = "Import a tar file of the source instead." if holder else "Name that node."
        if target.services and target.is_pinned:
            remedy = (
                "Move it first: ansible-playbook playbooks/volume_move.yml "
                f"-e stack={request.stack} -e volume={request.volume} -e to={chosen}"
            )
        raise RejectedError(
            f"{target.name} must be on {listed}, with its services and their data, and not on "
            f"{chosen}. {remedy}"
        )
    return chosen or possible[0]


def plan(request: Request, target: Target, nodes: Mapping[str, Seen]) -> Plan:
    """Plan an import; `nodes` are by inventory name. Raises RejectedError."""
    holder, source = _source_node(request, nodes)
    node = _target_node(request, target, nodes, holder)
    seen, where = nodes[node], f"{target.name} on {node}"
    is_filled = target.name in seen.filled
    if holder and (request.source == target.name or source.path == seen.path):
        text = f"{where} is the source itself. The stack uses it in place, so nothing is copied."
        return Plan(start=target.interrupted, lines=[text])
    if is_filled and seen.last == source.fingerprint and not request.again:
        text = f"{where} already got {request.source}. To import it once more, add -e again=true."
        return Plan(start=target.interrupted, lines=[text])
    if holder and seen.path and overlap(source.path, seen.path):
        raise RejectedError(f"{where} overlaps {source.path}. Import a copy of that folder.")
    if is_filled and not request.aside:
        raise RejectedError(
            f"{where} has data. To replace it, and keep it in another volume, add -e aside=true."
        )
    peers = list(nodes.values()) if target.remote else [seen]
    if users := ", ".join(name for peer in peers for name in peer.containers):
        raise RejectedError(f"{where} is in use by {users}. Stop that container first.")
    if not (target.create or target.name in seen.volumes):
        raise RejectedError(f"{where} has a password in its options. Create that volume first.")
    # A source on the controller is on the node twice: packed and unpacked.
    needed = source.size * (1 if holder else 2) + SPARE_BYTES
    if needed > seen.free:
        raise RejectedError(
            f"{where} needs {size_text(needed)}, and has {size_text(seen.free)}. Free space there."
        )
    aside = f"{target.name}.before.{request.stamp}"
    lines = [f"{where} gets {request.source} ({size_text(source.size)})."]
    if is_filled:
        lines.append(f"Its present data is kept there as {aside}.")
    if target.services:
        lines.append(f"Stopped while the data is replaced: {', '.join(target.services)}.")
    if len(target.allowed) > 1 and not (target.is_pinned or target.remote):
        lines.append(f"No pin keeps its services on {node}. Constrain them to that node.")
    work = {
        "name": target.name,
        "source": source.fingerprint,
        "imported": request.source,
        "file": "" if holder else "data.tar",
        "aside": aside,
        "create": target.create,
    }
    remote = [target.name] if target.remote else []
    return Plan({node: [work]}, remote, stop=target.services, start=target.services, lines=lines)


def plan_from_results(request: Api, target: Api, seen: Mapping[str, Api]) -> dict[str, Any]:
    """Return the plan as a dictionary, from the results that the playbook registered."""
    nodes = {name: decode(Seen, found) for name, found in seen.items()}
    try:
        return vars(plan(decode(Request, request), decode(Target, target), nodes))
    except RejectedError as problem:
        return vars(Plan(errors=[str(problem)]))
