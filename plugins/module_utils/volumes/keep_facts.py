# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what `volume keep` can copy from the containers of a node."""

from __future__ import annotations

import os
import posixpath
import shutil
import time
from collections.abc import Iterator, Sequence

from ..engine.client import Engine, epoch, short_name, stack_filter
from ..model.api import Api
from ..stackfile.mounts import is_within
from . import container_copy, container_layers, data_folders, folders
from .container_data import Written
from .container_walk import SYSTEM, THROWAWAY
from .container_writes import TASK, Scanner
from .keep_plan import NEW_FOLDERS, Item, Node, RejectedError, Task

SCAN_SECONDS = 60


class _Container:
    def __init__(self, engine: Engine, inspected: Api) -> None:
        self.engine, self.inspected = engine, inspected
        layers = container_layers.layers_of(inspected)
        self.upper = layers.upper if layers else ""

    def has_code(self, folder: str) -> bool:
        return container_copy.has_code(self.engine, self.inspected, folder)

    def items(self, found: Written) -> Iterator[Item]:
        """Yield a finding's folder, or its files if a volume there would hide the image's code."""
        is_database = bool(found.database)
        if not (found.among_sources and self.has_code(found.folder)):
            yield Item(found.folder, found.files, found.size, is_database)
        elif found.path != found.folder:
            yield Item(found.path, found.files, found.size, is_database, is_loose=True)
        else:
            created = epoch(self.inspected["Created"])
            with os.scandir(self.upper + found.folder) as entries:
                for entry in sorted(entries, key=lambda one: one.name):
                    status, path = entry.stat(follow_symlinks=False), f"{found.folder}/{entry.name}"
                    is_new = entry.is_file(follow_symlinks=False) and status.st_mtime >= created
                    if is_new and status.st_size and not THROWAWAY.fullmatch(entry.name):
                        yield Item(f"/{path.lstrip('/')}", 1, status.st_size, is_loose=True)

    def named(self, path: str) -> Iterator[Item]:
        """Yield a path that the user has named, if the container has written there."""
        on_host = self.upper + path
        mounted = (mount["Destination"] for mount in self.inspected.get("Mounts") or ())
        if not (self.upper and os.path.exists(on_host)) or any(is_within(path, m) for m in mounted):
            return
        if os.path.realpath(on_host) != os.path.realpath(self.upper) + path:
            raise RejectedError(f"{path} leads through a link. Name the path that it points to.")
        if not os.path.isdir(on_host):
            written = Written(path, posixpath.dirname(path), 1, os.stat(on_host).st_size, "", True)
            yield from self.items(written)
            return
        is_home = is_within(self.inspected["Config"].get("WorkingDir") or "/", path)
        if (is_home or SYSTEM.fullmatch(path)) and self.has_code(path):
            return  # the scan names the data in it
        if files := sum(len(names) for _folder, _inner, names in os.walk(on_host)):
            yield Item(path, files, folders.size_of(on_host))


def _merged(items: Sequence[Item]) -> list[Item]:
    """Return one item for each path."""
    found: dict[str, Item] = {}
    for item in items:
        old = found.get(item.path)
        if old and not item.is_loose:
            files, size = old.files + item.files, old.size + item.size
            item = Item(item.path, files, size, old.is_database or item.is_database)
        found[item.path] = old if old and item.is_loose else item
    return list(found.values())


def items_of(engine: Engine, inspected: Api, written: Sequence[Written]) -> list[Item]:
    """Return the paths to copy for the findings of a container's scan."""
    container = _Container(engine, inspected)
    return _merged([item for finding in written for item in container.items(finding)])


def tasks_of(engine: Engine, stack: str, service: str, paths: Sequence[str], to: str) -> list[Task]:
    """Return a stack's running and ended tasks that have data. `paths` are of `service`, or of all.

    Raises EngineError, OSError and RejectedError.
    """
    scanner, found = Scanner.of(engine), []
    for listed in engine.get("/containers/json", all="true", filters=stack_filter(stack)):
        inspected = TASK in listed["Labels"] and engine.find(f"/containers/{listed['Id']}/json")
        if not inspected:
            continue
        writes = scanner.container(inspected, SCAN_SECONDS, for_messages=False)
        name, container = short_name(stack, writes.service), _Container(engine, inspected)
        items = items_of(engine, inspected, writes.written)
        for path in paths if service in ("", name) else ():
            known = [item.path for item in items]
            items += [new for new in container.named(path) if new.path not in known]
        finished = time.gmtime(epoch(inspected["State"]["FinishedAt"]))
        ended = "" if writes.running else time.strftime("%Y-%m-%dT%H:%M:%SZ", finished)
        targets = ([to] if to else NEW_FOLDERS) if any(item.is_loose for item in items) else ()
        used, created = list(filter(container.has_code, targets)), epoch(inspected["Created"])
        if items:
            found.append(Task(writes.task, name, "", writes.container, created, ended, items, used))
    return found


def node_of(engine: Engine) -> Node:
    """Describe the node's free space and its plain volumes."""
    filled = {
        volume["Name"]: filling
        for volume in engine.get("/volumes")["Volumes"] or ()
        if data_folders.is_plain(volume) and (filling := container_copy.filling_of(volume))
    }
    return Node(shutil.disk_usage(engine.get("/info")["DockerRootDir"]).free, filled)
