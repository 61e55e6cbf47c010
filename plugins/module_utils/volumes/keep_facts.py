# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what `volume keep` can copy from the containers and saved copies of a node."""

from __future__ import annotations

import os
import posixpath
import re
import shutil
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ..engine.client import Engine, epoch, short_name, stack_filter
from ..model.api import Api
from ..stackfile.mounts import is_within
from . import container_copy, container_layers, data_folders, folders, keep_merge
from .container_archive import ContainerFiles
from .container_data import TaskWrites, Written
from .container_places import SYSTEM
from .container_writes import SERVICE, TASK, Scanner
from .keep_model import NEW_FOLDERS, Node, RejectedError, Source
from .restored_copies import copies_in
from .saved_copies import FILES, SavedCopy, SavedPath

SCAN_SECONDS = 60
_ANONYMOUS = re.compile("[0-9a-f]{64}")


@dataclass(frozen=True)
class Search:
    """`paths` count as data in `service`, or in all. `to` is the folder for loose files."""

    stack: str
    node: str
    service: str = ""
    paths: Sequence[str] = ()
    to: str = ""


def items_of(engine: Engine, inspected: Api, written: Sequence[Written]) -> list[SavedPath]:
    """Return the paths to copy for the findings of a container's scan."""
    return container_copy.files_of(engine, inspected).paths_of(written)


def _named(files: ContainerFiles, inspected: Api, path: str) -> list[SavedPath]:
    """Return a path that the user has named, if the container has written there."""
    layers = container_layers.layers_of(inspected)
    mounted = (mount["Destination"] for mount in inspected.get("Mounts") or ())
    if not layers or any(is_within(path, point) for point in mounted):
        return []
    if not os.path.exists(on_host := layers.upper + path):
        return []
    if os.path.realpath(on_host) != os.path.realpath(layers.upper) + path:
        raise RejectedError(f"{path} leads through a link. Name the path that it points to.")
    if not os.path.isdir(on_host):
        size = os.stat(on_host).st_size
        return files.paths_of([Written(path, posixpath.dirname(path), 1, size, "", True)])
    is_home = is_within(inspected["Config"].get("WorkingDir") or "/", path)
    if (is_home or SYSTEM.fullmatch(path)) and files.has_code(path):
        return []  # the scan names the data in it
    count = sum(len(names) for _folder, _inner, names in os.walk(on_host))
    return [SavedPath(path, count, folders.size_of(on_host))] if count else []


def _scans(engine: Engine, stack: str) -> Iterator[tuple[Api, TaskWrites]]:
    """Yield each task's inspected container with its scan."""
    listed = engine.get("/containers/json", all="true", filters=stack_filter(stack))
    tasks = [entry for entry in listed if TASK in entry["Labels"] and entry["State"] != "created"]
    containers = list(filter(None, (engine.find(f"/containers/{t['Id']}/json") for t in tasks)))
    scanner = Scanner.of(engine)
    # Only a running task shows how long the start takes.
    running = {
        container["Config"]["Labels"][SERVICE]: container
        for container in containers
        if container["State"]["Running"]
    }
    for container in containers:
        is_running = container["State"]["Running"]
        successor = None if is_running else running.get(container["Config"]["Labels"][SERVICE])
        start = scanner.start_seconds(successor) if successor else 0
        yield container, scanner.container(container, SCAN_SECONDS, False, start, successor)


def _of_container(engine: Engine, inspected: Api, writes: TaskWrites, search: Search) -> Source:
    service = short_name(search.stack, writes.service)
    files = container_copy.files_of(engine, inspected)
    items = files.paths_of([entry for entry in writes.written if not entry.is_leftover])
    named = list(search.paths) if search.service in ("", service) else []
    for path in named:
        known = [item.path for item in items]
        items += [item for item in _named(files, inspected, path) if item.path not in known]
    targets = named if writes.running else []
    if any(item.is_loose for item in items):
        targets += [search.to] if search.to else NEW_FOLDERS
    mounts = inspected.get("Mounts") or ()
    return Source(
        writes.task[:12],
        service,
        search.node,
        epoch(inspected["Created"]),
        0 if writes.running else max(epoch(inspected["State"]["FinishedAt"]), 1),
        writes.container,
        items=items,
        mounted=[m["Destination"] for m in mounts if not _ANONYMOUS.fullmatch(m.get("Name", ""))],
        used=list(filter(files.has_code, targets)),
    )


def _saved_items(copy: SavedCopy, folder: Path, search: Search) -> list[SavedPath]:
    """Return a copy's data. A leftover counts only in a folder that the user has named."""
    items = [entry for entry in copy.paths if not entry.is_leftover]
    for path in search.paths if search.service in ("", copy.service) else ():
        named = [
            entry
            for entry in copy.paths
            if entry.is_leftover and (is_within(path, entry.path) or is_within(entry.path, path))
        ]
        hides_code = any(is_within(entry.code_folder, path) for entry in named)
        if named and not hides_code and Path(f"{folder / FILES}{path}").is_dir():
            count, size = sum(one.files for one in named), sum(one.size for one in named)
            items.append(SavedPath(path, count, size))
    return items


def _of_saved_copies(volumes: Sequence[Api], search: Search) -> Iterator[Source]:
    for volume in volumes:
        for folder, copy in copies_in(volume).items():
            stamp = time.strftime("%Y%m%dT%H%M%S", time.gmtime(copy.time))
            is_restored = str(folder) != volume["Mountpoint"]
            name = f"backup-{copy.task[:6]}-{stamp}" if is_restored else copy.task[:12]
            if copy.stack == search.stack:
                source = Source(name, copy.service, search.node, copy.created, copy.time)
                yield replace(source, saved=str(folder), items=_saved_items(copy, folder, search))


def sources_of(engine: Engine, search: Search) -> list[Source]:
    """Return a stack's running tasks, and its ended tasks and saved copies that have data.

    Raises EngineError, OSError and RejectedError.
    """
    volumes = engine.get("/volumes")["Volumes"] or []
    sources = {source.id: source for source in _of_saved_copies(volumes, search)}
    for inspected, writes in _scans(engine, search.stack):
        source = _of_container(engine, inspected, writes, search)
        if copy := sources.get(source.id):
            items = {item.path: item for item in (*copy.items, *source.items)}
            source = replace(source, saved=copy.saved, items=list(items.values()))
        sources[source.id] = source
    return [source for source in sources.values() if source.items or not source.ended]


def node_of(engine: Engine) -> Node:
    """Describe the node's free space and its plain volumes."""
    volumes = list(filter(data_folders.is_plain, engine.get("/volumes")["Volumes"] or ()))
    with_files = [
        volume["Name"]
        for volume in volumes
        if os.path.isdir(volume["Mountpoint"]) and not folders.is_empty(volume["Mountpoint"])
    ]
    marks = {volume["Name"]: mark for volume in volumes if (mark := keep_merge.read_mark(volume))}
    return Node(shutil.disk_usage(engine.get("/info")["DockerRootDir"]).free, with_files, marks)
