# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for volumes, bind mounts and the databases in them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..model.findings import Finding
from ..model.references import image_name
from ..stackfile import compose_mounts, mounts
from ..stackfile.compose import Compose, Service, Volume
from ..stackfile.database_folders import holds_database
from ..stackfile.dialect import ADVICE
from .facts import Swarm, eligible_nodes, service_finding

SOCKET = re.compile(r"(?:/var)?/run/docker\.sock")


def _can_move(service: Service, swarm: Swarm) -> bool:
    """Return whether a service's tasks may run on more than one node."""
    if swarm.free:
        return len(eligible_nodes(service, swarm)) > 1
    return not any("node.role" not in text for text in service.constraints)


def _is_remote(volume: Volume, compose: Compose) -> bool:
    return compose_mounts.of_volume("", compose, volume).is_remote


def check_databases(service: Service, compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    """Check that only one server at a time writes to a service's first database volume."""
    volume = next((mount for mount in service.volumes if holds_database(service, mount)), None)
    if volume is None:
        return
    remote = _is_remote(volume, compose)
    if remote and compose_mounts.of_volume("", compose, volume).driver == "local":
        text = f"keeps a database on a network file system, in {volume.source}"
        remedy = (
            "Use a local volume and backups: after a network failure Swarm starts a second server "
            "while the first one may still write."
        )
        yield service_finding("database-remote", service, text, remedy, volume.source)
    apart = service.max_replicas_per_node == 1 and not remote
    if service.update.order == "start-first" and not apart:
        text = f"its update starts a second server on {volume.source} before the first has stopped"
        remedy = "Use the order stop-first: two servers destroy each other's data."
        yield service_finding("database-start-first", service, text, remedy, volume.source)
    if service.mode != "replicated" or service.replicas < 2 or apart:
        return
    nodes = len(eligible_nodes(service, swarm))
    if remote or 0 < nodes < service.replicas:
        text = f"{service.replicas} servers write to one volume, {volume.source}"
        remedy = "Use replicas: 1, and the database's own replication for more."
        yield service_finding("database-shared", service, text, remedy, volume.source)
    elif volume.source not in swarm.caches:
        text = f"each of its {service.replicas} tasks has data of its own in {volume.source}"
        remedy = "Use replicas: 1, or deploy.placement.max_replicas_per_node: 1 if they replicate."
        yield service_finding("database-replicas", service, text, remedy, volume.source)


def check_shared_data(compose: Compose, stack: str, swarm: Swarm) -> Iterator[Finding]:
    """Find database servers of the same image that share a volume on one node.

    Other stacks count too, because `name` can give two instances the same volume.
    """
    taken = {key: [owner] for key, owner in swarm.taken_data.items()}
    for service in compose.services.values():
        if not service.replicas or service.mode.endswith("-job") or service.is_awaited:
            continue
        nodes = frozenset(node.node_id or node.name for node in eligible_nodes(service, swarm))
        for volume in service.volumes:
            if volume.kind != "volume" or not holds_database(service, volume):
                continue
            body = compose.volumes.get(volume.source) or {}
            own = volume.source if body.get("external") else f"{stack}_{volume.source}"
            key = (str(body.get("name") or own), image_name(service.image))
            others = taken.setdefault(key, [])
            if owner := next((name for name, used in others if used & nodes), None):
                text = f"writes to the volume {key[0]}, as does the service {owner}"
                remedy = "Give each a volume of its own: two servers destroy each other's data."
                yield service_finding("database-shared", service, text, remedy, key[0])
            others.append((service.name, nodes))


def check_volumes(service: Service, compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    unnamed = [
        mount.target for mount in service.volumes if mount.kind == "volume" and not mount.source
    ]
    if unnamed:
        text = f"has a new, empty volume at {unnamed[0]} in every task"
        remedy = f"Give the volume a name if its data should persist. {ADVICE}"
        yield service_finding("volume-unnamed", service, text, remedy, unnamed[0])
    local = [
        volume.source
        for volume in service.volumes
        if volume.kind == "volume" and volume.source and not _is_remote(volume, compose)
        if volume.source not in swarm.caches
        if compose_mounts.of_volume("", compose, volume).options.get("type") != "tmpfs"
    ]
    if not local or service.mode.startswith("global") or not _can_move(service, swarm):
        return
    text = f"can move to another node, where its volume {local[0]} is empty"
    has_node_each = service.replicas > 1 and service.max_replicas_per_node == 1
    fix = "Use mode: global on chosen nodes" if has_node_each else "Constrain it to one node"
    remedy = f"{fix}, or mark the volume as `shared` or as a `cache` in definition.yml."
    yield service_finding("volume-moves", service, text, remedy, local[0])


def check_binds(service: Service, swarm: Swarm) -> Iterator[Finding]:
    binds = {mount.source: mount.read_only for mount in service.volumes if mount.kind == "bind"}
    paths = list(binds)
    if relative := [path for path in paths if path.startswith((".", "~"))]:
        text = f"mounts {relative[0]}, and no node has the folder that this file lies in"
        remedy = "Write files as configs, and the full path of folders that the nodes have."
        if relative[0].startswith("~"):
            text = f"mounts {relative[0]}, and Swarm knows no home folder on the nodes"
            remedy = (
                f"Mount a named volume for data. {remedy} To drop the mount, list only the others "
                "under `volumes: !override` in the override file."
            )
        yield service_finding("bind-relative", service, text, remedy, relative[0])
    if not _can_move(service, swarm):
        return
    written = [
        mount.name
        for path, read_only in binds.items()
        for mount in [mounts.Mount("bind", path, "", read_only)]
        if path.startswith("/") and mount.is_data and not mount.is_remote
        if path not in mounts.movable(service.labels)
    ]
    if written and not service.mode.startswith("global"):
        text = f"can run on several nodes, and what it writes to {written[0]} stays on one"
        remedy = "Constrain it to one node, or use a volume that all nodes reach."
        yield service_finding("bind-moves", service, text, remedy, written[0])
    on_workers = not swarm.free and not any("node.role" in text for text in service.constraints)
    on_workers |= any(node.role == "worker" for node in eligible_nodes(service, swarm))
    if service.mode == "replicated" and on_workers and any(map(SOCKET.fullmatch, paths)):
        text = "mounts the engine's socket, and a worker's engine knows nothing of the swarm"
        remedy = "If it lists services or nodes, constrain it to node.role == manager."
        yield service_finding("socket-worker", service, text, remedy)
