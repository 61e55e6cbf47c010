# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the data that a release would abandon after a rename, or on a node that a service leaves."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ..model.findings import Finding, Level
from ..model.placement import Node
from ..model.references import image_name
from ..release.volumes import Running
from ..stackfile import compose, compose_mounts, mounts
from ..stackfile.compose import Service
from ..stackfile.compose_values import ComposeError
from ..stackfile.database_folders import is_database_folder
from ..stackfile.mounts import Mount
from ..volumes.image_volumes import is_job
from .data_facts import Release, consent, names
from .facts import service_finding

RULE = "data-abandoned"
# Unrelated images keep their data here, so this path links no service to one of an older release.
COMMON_PATH = "/data"


@dataclass(frozen=True)
class Dropped:
    """A service's data that the stack file no longer mounts. `running` is None if it is gone."""

    service: str
    image: str
    mount: Mount
    running: Running | None = None


def _stores(mount: Mount, movable: Iterable[str]) -> bool:
    is_cache = mount.kind == "volume" and mount.name in movable
    return mount.is_data and not (mount.read_only or is_cache)


def _is_replaced_in_place(release: Release, dropped: Dropped) -> bool:
    """Return whether the service stays, with its image and other data at that path.

    No new service succeeds it then, and the service's own check reports the change.
    """
    service = release.compose.services.get(dropped.service)
    if not service or image_name(service.image) != image_name(dropped.image):
        return False
    return any(
        mount.is_data and mount.target == dropped.mount.target
        for mount in release.mounts_of(service)
    )


def _dropped_now(release: Release) -> list[Dropped]:
    return [
        Dropped(name, running.image, mount, running)
        for name, running in release.cluster.running.items()
        for mount in running.mounts
        if _stores(mount, running.movable) and not release.is_wanted(mount)
    ]


def _dropped_earlier(release: Release) -> list[Dropped]:
    """Return the data of services that earlier releases removed, and that nothing has replaced."""
    running_images = {image_name(running.image) for running in release.cluster.running.values()}
    by_place: dict[str, Dropped] = {}
    for document in release.earlier:
        with suppress(ComposeError):  # an old record may lack its file
            parsed = compose.parse(document)
            for name, service in parsed.services.items():
                has_successor = image_name(service.image) in running_images
                if name in release.cluster.running or has_successor:
                    continue
                for mount in compose_mounts.of_service(release.stack, parsed, service):
                    is_used = release.is_wanted(mount) or release.is_mounted(mount)
                    if _stores(mount, mounts.movable(service.labels)) and not is_used:
                        by_place.setdefault(mount.place, Dropped(name, service.image, mount))
    return list(by_place.values())


def _predecessors(release: Release, service: Service) -> Iterator[tuple[Dropped, Mount | None]]:
    """Yield the dropped data that a new service may be meant to have, with its mount there."""
    if service.name in release.cluster.running or is_job(service):
        return
    own = [mount for mount in release.mounts_of(service) if mount.is_data and not mount.read_only]
    now = [old for old in _dropped_now(release) if not _is_replaced_in_place(release, old)]
    for dropped in (*now, *_dropped_earlier(release)):
        target = mounts.normal(dropped.mount.target)
        new = next((mount for mount in own if mounts.normal(mount.target) == target), None)
        if new and release.is_mounted(new):
            continue
        is_telling = dropped.running or target != COMMON_PATH or dropped.service == service.name
        if image_name(dropped.image) == image_name(service.image) or (new and is_telling):
            yield dropped, new


def to_inspect(release: Release) -> list[Mount]:
    """Return the mounts whose content decides whether a new service lacks old data."""
    return [
        dropped.mount
        for service in release.services
        for dropped, _new in _predecessors(release, service)
    ]


def is_empty(release: Release, mount: Mount, nodes: Iterable[Node]) -> bool:
    """Return whether all of these nodes are known to have nothing in a local mount."""
    if mount.is_remote or not (mount.path or mount.is_plain):
        return False
    entries = [release.entry(node, mount) for node in nodes]
    return all(entry is not None and (not entry or entry["empty"]) for entry in entries)


def _may_write(running: Running | None) -> bool:
    return bool(running and running.ran and running.replicas != 0 and not running.is_stopped)


def keeping(release: Release, old: Mount, new: Mount | None) -> str:
    """Return the one edit that gives a service the old data in place of the new mount."""
    if new and new.is_plain and old.is_plain:
        line = f"{release.key_of(new)}: {{name: {old.name}}}"
        return f"To keep the data, write `{line}` under the top-level `volumes`."
    if new and new.is_shared and old.is_shared and new.kind == old.kind == "volume":
        key = old.name.removesuffix(mounts.SHARED).removeprefix(f"{release.stack}_")
        return f"To keep the data, call the volume {key} again."
    if old.is_plain:
        key = old.name.removeprefix(f"{release.stack}_")
        definition = f"{key}: {{name: {old.name}}}"
        return (
            f"To keep the data, mount `{key}:{old.target}`, with `{definition}` under the "
            "top-level `volumes`."
        )
    return f"To keep the data, mount {old.place} at {old.target} as before."


def check_renamed(release: Release, service: Service) -> Iterator[Finding]:
    """Report a new service that would start without the data of the one that it replaces."""
    for dropped, new in _predecessors(release, service):
        old, nodes = dropped.mount, release.cluster.nodes
        if dropped.running:
            homes = release.cluster.homes(dropped.running) or list(nodes)
            if is_empty(release, old, homes) and not _may_write(dropped.running):
                continue
        else:
            if is_empty(release, old, nodes) or (new and _has_data(release, new)):
                continue
            homes = [node for node in nodes if release.holds(node, old) is not False]
        where = f" on {names(homes)}" if homes and not old.is_remote else ""
        verb = "has" if dropped.running else "had"
        text = (
            f"would start without the data that the service {dropped.service} {verb} at "
            f"{old.target}, in {old.place}{where}"
        )
        yield service_finding(RULE, service, text, f"{keeping(release, old, new)} {consent(RULE)}")


def _has_data(release: Release, mount: Mount) -> bool:
    return any(release.holds(node, mount) for node in release.cluster.nodes)


def check_last_writes(
    release: Release, service: Service, old: Mount, new: Mount | None
) -> Iterator[Finding]:
    """Report the replacement of an empty mount whose task may still write, as Redis does."""
    if new is None or not _may_write(release.cluster.running[service.name]):
        return
    if new.is_shared and not is_database_folder(service, old.target):
        return
    text = (
        f"would get {new.place} at {old.target}. Its {old.place} is empty now, but the running "
        "task may save its data there as it stops"
    )
    yield service_finding(RULE, service, text, f"{keeping(release, old, new)} {consent(RULE)}")


def check_parts(
    release: Release, service: Service, mount: Mount, places: Sequence[Node]
) -> Iterator[Finding]:
    """Report a service whose replicas have each written a part of its data on their own node."""
    before = release.cluster.running.get(service.name)
    if not before or not before.has(mount) or (before.replicas or 0) < 2:
        return
    is_apart = service.max_replicas_per_node == 1 or service.mode != "replicated"
    if is_apart or mount.is_remote or mount.read_only or not mount.is_data:
        return
    if mount.name in mounts.movable(service.labels):
        return
    homes = release.cluster.homes(before)
    parts = [node for node in homes if release.holds(node, mount) is not False]
    eligible = {node.node_id for node in places}
    left = [node for node in parts if node.node_id not in eligible]
    gather = f"Copy the files of {mount.place} to one node, and constrain the service to it."
    if len(homes) > 1 and left and places:
        text = f"would lose the part of its data that is in {mount.place} on {names(left)}"
        remedy = f"Copy those files to {names(places)} first. {consent(RULE)}"
        yield service_finding(RULE, service, text, remedy)
    elif len(parts) > 1:
        text = f"its replicas on {names(parts)} each see only their own part of {mount.place}"
        yield replace(service_finding(RULE, service, text, gather), level=Level.WARNING)
    elif len(places) == 1 and not any(map(mounts.pinned_volume, before.constraints)):
        others = [node for node in release.cluster.nodes if node.node_id not in eligible]
        if former := [node for node in others if node not in homes and release.holds(node, mount)]:
            text = f"stays on {names(places)}, and {mount.place} also has files on {names(former)}"
            remedy = f"Copy those that it needs to {names(places)}."
            yield replace(service_finding(RULE, service, text, remedy), level=Level.WARNING)


def unused_lines(release: Release) -> list[str]:
    """Return the plan's lines about the volumes that no service mounts after the release."""
    lines: dict[str, str] = {}
    for name, running in release.cluster.running.items():
        homes = release.cluster.homes(running)
        for mount in running.mounts:
            if mount.kind == "volume" and mount.is_data and not release.is_wanted(mount):
                where = f" on {names(homes)}" if homes and not mount.is_remote else ""
                text = f"volume {mount.name}: no longer used by {name}; its data stays{where}"
                lines.setdefault(mount.name, text)
    return list(lines.values())
