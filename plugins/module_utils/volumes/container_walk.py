# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Walk a container's layer, and note its databases and its other data.

The backup program runs this file too.
"""

from __future__ import annotations

import heapq
import os
import posixpath
import stat
import time
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from . import container_packages, database_headers
from .container_data import disposable_paths, is_under, narrower_than
from .container_layers import START_SECONDS, Layers, seconds_of
from .container_places import SIDE_FILE, Kind, Places

# A server prepares its own files for this long after its process has begun.
GRACE_SECONDS = 3
# These limits bound the memory of a walk. Caches and installed packages need none.
MOST_ENTRIES, MOST_FOLDERS = 250_000, 20_000
# So many folders and files are read however slow the node is.
LEAST_STEPS = 500
# So many files of each folder are read before the rest of any folder.
FIRST_FILES = 16
BATCH = 1000

# By folder and name, each file's second after the container's start, and its size.
Files = dict[str, dict[str, tuple[int, int]]]


class Database(NamedTuple):
    """`changed` is the time of its last change, or 0 if it is as the image has it."""

    format: database_headers.Format
    changed: float
    size: int


class _Folder(NamedTuple):
    """A folder to read. A quiet one rarely has data, and comes last.

    The rank grows with its depth and its elder siblings. So a wide tree of uploads does not hide
    its neighbour.
    """

    is_quiet: bool
    rank: int
    path: str
    kind: Kind


class Walk:
    """Reads one tree: all folders with their first files, the remaining files, and the caches."""

    def __init__(self, layers: Layers, top: str, container: Mapping[str, Any], end: float) -> None:
        self.layers, self.top, self.end = layers, top.rstrip("/"), end
        self.created = seconds_of(container["Created"])
        self.started = seconds_of(container["State"].get("StartedAt")) or self.created
        self.disposable = disposable_paths(container["Config"].get("Labels") or {})
        self.mounts = {one["Destination"] for one in container.get("Mounts") or ()}
        self.mounts |= {"/proc", "/sys", "/dev"}
        self.places = Places(layers.lower, self.top, container["Config"].get("WorkingDir") or "")
        self._installations = container_packages.Installations(self._written)
        self.files: Files = {}
        self.databases: dict[str, Database] = {}
        self.temporary: set[str] = set()
        self._folders: list[_Folder] = []
        self._listed, self._counted, self._steps = 0, 0, 0
        self.unread: set[str] = set()  # the folders that a limit has cut short

    def run(self) -> None:
        folders, rest = self._folders, deque[tuple[_Folder, list[str]]]()
        self._queue(self.top, 1, Kind.PLAIN)
        while (folders or rest) and self._has_time():
            is_new = not rest or (folders and not folders[0].is_quiet)
            folder, names = (heapq.heappop(folders), []) if is_new else rest.popleft()
            if folder.kind < Kind.CACHE and not self._has_room():
                self.unread.add(folder.path)
                continue
            if is_new:
                names = self._list(folder)
                first = 0 if folder.is_quiet else FIRST_FILES
                self._inspect(folder, names[:first], reads_all=True)
                del names[:first]
            if folder.is_quiet or not is_new:
                self._inspect(folder, names[-BATCH:])
                del names[-BATCH:]
            rest += [(folder, names)] if names else []
        self.unread.update(folder.path for folder, _names in rest)
        self.unread.update(folder.path for folder in folders)
        self.unread -= self.temporary
        self.unread = {path for path in self.unread if not is_under(path, self.disposable)}

    def _has_time(self) -> bool:
        return self._steps < LEAST_STEPS or time.monotonic() < self.end

    def _has_room(self) -> bool:
        return self._counted < MOST_ENTRIES and len(self.files) < MOST_FOLDERS

    def on_host(self, path: str) -> str:
        return self.layers.upper + path[len(self.top) :]

    def _queue(self, path: str, rank: int, outer: Kind) -> None:
        kind = self.places.kind_of(path, outer)
        if self.disposable and is_under(path, self.disposable):
            if is_under(path, narrower_than(self.places.code_folder(path), self.disposable)):
                return
            kind = max(kind, Kind.CACHE)
        if kind is Kind.TEMPORARY:
            self.temporary.add(path)
        is_quiet = kind >= Kind.LOGS or container_packages.is_inside(path)
        heapq.heappush(self._folders, _Folder(is_quiet, rank, path, kind))

    def _list(self, folder: _Folder) -> list[str]:
        """Queue the subfolders, read the likely databases, and return the other unread files."""
        names: list[str] = []
        likely: list[str] = []
        self._steps += 1
        try:
            entries = os.scandir(self.on_host(folder.path))
        except (FileNotFoundError, NotADirectoryError):
            return []
        except OSError:  # such as a path that is too long
            self.unread.add(folder.path)
            return []
        siblings = 0
        with entries:
            for number, entry in enumerate(entries, 1):
                self._listed += not folder.is_quiet
                is_full = self._listed > MOST_ENTRIES and not folder.is_quiet
                if number % 256 == 0 and (is_full or time.monotonic() > self.end):
                    self.unread.add(folder.path)
                    break
                if entry.is_file(follow_symlinks=False):
                    is_likely = database_headers.LIKELY_NAME.search(entry.name)
                    (likely if is_likely else names).append(entry.name)
                    if folder.is_quiet and len(names) == BATCH:
                        self._inspect(folder, names)
                        names.clear()
                elif entry.is_dir(follow_symlinks=False):
                    path, siblings = f"{folder.path}/{entry.name}", siblings + 1
                    if path not in self.mounts:
                        self._queue(path, folder.rank * siblings + 1, folder.kind)
        self._inspect(folder, likely, reads_all=True)
        return names

    def _inspect(self, place: _Folder, names: Sequence[str], reads_all: bool = False) -> None:
        if not names:
            return
        folder, on_host = place.path, self.on_host(place.path)
        throwaway = self.places.throwaway_in(folder, place.kind)
        labelled = self.disposable and narrower_than(
            self.places.code_folder(folder), self.disposable
        )
        is_package = container_packages.is_inside(folder)
        installed = self._installations.end_of(folder) if is_package else 0
        has_tools_files = is_package and place.kind is not Kind.UPLOADS
        for number, name in enumerate(names, 1):
            if not (number % 64 or (self._has_time() and (place.is_quiet or self._has_room()))):
                self.unread.add(folder)
                return
            self._steps += 1
            path, file = f"{folder}/{name}", f"{on_host}/{name}"
            if path in self.mounts or (labelled and is_under(path, labelled)):
                continue
            try:
                status = os.lstat(file)
            except OSError:
                continue
            # `docker cp` leaves an empty file below each mounted one, such as /etc/hosts.
            if not (size := status.st_size):
                continue
            is_installed = installed and self._written_at(status) <= installed
            # All formats but Redis's consist of whole pages, or have a file with a known name.
            if reads_all or size % 512 == 0:
                is_shipped = is_installed and installed < self.started + START_SECONDS
                changed = 0 if is_shipped else self._changed(folder, name, status)
                if self._note_database(place, name, changed, size):
                    continue
            if place.kind >= Kind.CACHE or is_installed or throwaway.fullmatch(name):
                continue
            if has_tools_files and container_packages.is_tools_file(path):
                continue
            if (side := SIDE_FILE.fullmatch(name)) and os.path.lexists(f"{on_host}/{side[1]}"):
                continue
            if changed := self._changed(folder, name, status):
                self._counted += 1
                self.files.setdefault(folder, {})[name] = (int(changed - self.started) + 1, size)

    def _changed(self, folder: str, name: str, status: os.stat_result) -> float:
        """Return when the container wrote a file, or 0 if its content is from the image.

        `chown`, `cp -p` and opening a file for writing copy it with its old mtime.
        """
        if status.st_mtime >= self.created:
            return status.st_ctime if status.st_ctime >= self.created else 0
        is_early = status.st_ctime <= self.started + GRACE_SECONDS
        return 0 if is_early or self._is_from_image(folder, name, status) else status.st_ctime

    def _is_from_image(self, folder: str, name: str, status: os.stat_result) -> bool:
        for layer in self.places.lower_with(folder):
            with suppress(OSError):
                old = os.lstat(f"{layer}{folder}/{name}")
                return old.st_size == status.st_size and abs(old.st_mtime - status.st_mtime) < 1
        return False

    def _written(self, path: str) -> float:
        """Return when the container gave a file its content, or 0 if it did not."""
        with suppress(OSError):
            status = os.lstat(self.on_host(path))
            if not self._is_from_image(*posixpath.split(path), status):
                return self._written_at(status)
        return 0

    def _written_at(self, status: os.stat_result) -> float:
        """A later `chown` changes the ctime, and Yarn keeps the older mtime from its cache."""
        return status.st_mtime if status.st_mtime >= self.created else status.st_ctime

    def _note_database(self, place: _Folder, name: str, changed: float, size: int) -> bool:
        """Return whether the file is a whole database, or a cache in a database's format."""
        file = self.on_host(path := f"{place.path}/{name}")
        head = database_headers.read_head(file)
        if not (found := database_headers.recognise(name, head)):
            return False
        if name.startswith("celerybeat-schedule") or (
            found.kind == database_headers.SNAPSHOT and database_headers.only_expiring_keys(head)
        ):
            return True
        # SQLite and DuckDB write to a log beside the file, and change the file itself later.
        for suffix in ("-wal", ".wal"):
            with suppress(OSError):
                log = os.lstat(file + suffix)
                if log.st_size and stat.S_ISREG(log.st_mode):
                    changed, size = max(changed, log.st_ctime), size + log.st_size
        for _step in range(found.up):
            path = posixpath.dirname(path)
        if path != "/" and (changed or found.up) and path not in self.databases:
            self.databases[path] = Database(found, changed, size)
            if found.up and place.is_quiet:
                # Any file of a database's folder shows that it is in use.
                heapq.heappush(self._folders, _Folder(False, 1, path, Kind.UPLOADS))
        return not found.up
