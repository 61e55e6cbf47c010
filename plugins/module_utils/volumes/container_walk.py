# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Walk a container's layer, and tell its data from the rest. The backup program runs this too."""

from __future__ import annotations

import heapq
import os
import posixpath
import re
import stat
import time
from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

from . import database_headers
from .container_data import (
    Written,
    disposable_paths,
    is_under,
)
from .container_layers import START_SECONDS, Layers, seconds_of

# A server prepares its own files for this long after its process has begun.
GRACE_SECONDS = 3
# These limits bound the memory of a walk.
MOST_ENTRIES, MOST_FOLDERS = 250_000, 20_000
# So many folders and files are read however slow the node is.
LEAST_STEPS = 500
# So many files of each folder are read before the rest of any folder.
FIRST_FILES = 16
# So many files among the image's are named one by one, so that a label need not cover their folder.
MOST_NAMED = 8

# Nothing below these folders is read.
CACHES = re.compile(
    r"(?i)(.*[._-])?caches?|__pycache__|node_modules"
    r"|\.(mongodb|next|npm|nuxt|pm2|pnpm-store|yarn)"
)
# Below these, only databases count. s6 and runit keep their state in `supervise`.
TEMPORARY = re.compile(
    r"(?i).*/(\.?te?mp|logs?|supervise|storage/framework|work/Catalina|flask_session)"
    r"|(/var)?/(run|lock)|/var/lib/(apt|dpkg|logrotate|nginx|php\d*/sessions?)"
)
# LevelDB and RocksDB keep their newest data in a file such as 000003.log.
THROWAWAY = re.compile(
    r"(?!0\d{5}\.log).*\.(py[co]|pid|lock|te?mp|swp|cache|log([.-][\d.-]+)?(\.gz)?)"
    r"|\.\w+_history|\.(viminfo|lesshst)|nohup\.out|celerybeat-schedule.*|.*-(shm|wal|journal)"
    r"|\.wget-hsts|(sess_|ci_session)[\w,-]{22,}"
)
ASSETS = (".css", ".js")
# These folders belong to the system even where an image leaves them empty.
SYSTEM = re.compile(r"/(home(/[^/]+)?|media|mnt|opt|root|srv|usr(/[^/]+)?|var(/[^/]+)?)?")


@dataclass
class _Tally:
    """A folder's files and bytes by the second after the container's start, up to START_SECONDS."""

    seconds: dict[int, list[int]] = field(default_factory=dict)
    assets: set[int] = field(default_factory=set)
    newest: list[tuple[int, str, int]] = field(default_factory=list)  # a heap: second, name, size

    def after(self, end: float) -> tuple[int, int]:
        """Return the files and bytes from after a start that ended at this second."""
        counts = [count for second, count in self.seconds.items() if second > end]
        return sum(one[0] for one in counts), sum(one[1] for one in counts)


class Walk:
    """Reads one tree: all folders with their first files, and then the remaining files."""

    def __init__(self, layers: Layers, top: str, container: Mapping[str, Any], end: float) -> None:
        self.layers, self.top, self.end = layers, top.rstrip("/"), end
        self.created = seconds_of(container["Created"])
        self.started = seconds_of(container["State"].get("StartedAt")) or self.created
        self.disposable = disposable_paths(container["Config"].get("Labels") or {})
        self.mounts = {one["Destination"] for one in container.get("Mounts") or ()}
        self.mounts |= {"/proc", "/sys", "/dev"}
        self.tallies: dict[str, _Tally] = {}
        # The databases by path, each with its format and the time of its last change.
        self.databases: dict[str, tuple[database_headers.Format, float, int]] = {}
        self.temporary: set[str] = set()
        # The folders to read: temporary ones last, and the others by a rank that grows with their
        # depth and their elder siblings. So a wide tree of uploads does not hide its neighbour.
        self._folders: list[tuple[bool, int, str]] = []
        self.entries, self.steps = 0, 0
        self.unread: set[str] = set()  # the folders that a limit has cut short
        self.lower_with = cache(self._lower_with)
        self.image_names = cache(self._image_names)
        self.folder_for = cache(self._folder_for)

    def run(self) -> None:
        folders, rest = self._folders, deque[tuple[str, list[str]]]()
        self._queue(self.top, 1)
        while (folders or rest) and self._has_time():
            if not rest or (folders and not folders[0][0]):
                _is_temporary, rank, folder = heapq.heappop(folders)
                names = self._list(folder, rank)
                likely = list(filter(database_headers.LIKELY_NAME.search, names))
                known = set(likely)
                others = [name for name in names if name not in known]
                self._inspect(folder, likely + others[:FIRST_FILES], True)
                if others[FIRST_FILES:] and folder not in self.temporary:
                    rest.append((folder, others[FIRST_FILES:]))
            else:
                folder, names = rest.popleft()
                self._inspect(folder, names[-1000:], False)
                del names[-1000:]
                rest += [(folder, names)] if names else []
        self.unread.update(folder for folder, _names in rest)
        self.unread.update(folder for _is_temporary, _rank, folder in folders)
        self.unread -= self.temporary

    def _has_time(self) -> bool:
        has_room = self.steps < MOST_ENTRIES and len(self.tallies) < MOST_FOLDERS
        return self.steps < LEAST_STEPS or (has_room and time.monotonic() < self.end)

    def _on_host(self, path: str) -> str:
        return self.layers.upper + path[len(self.top) :]

    def _queue(self, path: str, rank: int) -> None:
        above, _slash, name = path.rpartition("/")
        if CACHES.fullmatch(name) or is_under(path, self.disposable):
            return
        if above in self.temporary or TEMPORARY.fullmatch(path):
            self.temporary.add(path)
        heapq.heappush(self._folders, (path in self.temporary, rank, path))

    def _list(self, folder: str, rank: int) -> list[str]:
        """Queue a folder's subfolders, and return the names of its regular files."""
        names: list[str] = []
        self.steps += 1
        try:
            entries = os.scandir(self._on_host(folder))
        except (FileNotFoundError, NotADirectoryError):
            return []
        except OSError:  # such as a path that is too long
            self.unread.add(folder)
            return []
        with entries:
            for number, entry in enumerate(entries, 1):
                self.entries += 1
                if number % 256 == 0 and (
                    self.entries > MOST_ENTRIES or time.monotonic() > self.end
                ):
                    self.unread.add(folder)
                    break
                if entry.is_file(follow_symlinks=False):
                    names.append(entry.name)
                elif entry.is_dir(follow_symlinks=False):
                    path = f"{folder}/{entry.name}"
                    if path not in self.mounts:
                        self._queue(path, rank * (number - len(names)) + 1)
        return names

    def _inspect(self, folder: str, names: Sequence[str], reads_all: bool) -> None:
        on_host, is_temporary = self._on_host(folder), folder in self.temporary
        for number, name in enumerate(names, 1):
            if not (number % 64 or self._has_time()):
                self.unread.add(folder)
                return
            self.steps += 1
            path, file = f"{folder}/{name}", f"{on_host}/{name}"
            if path in self.mounts or (self.disposable and is_under(path, self.disposable)):
                continue
            try:
                status = os.lstat(file)
            except OSError:
                continue
            changed = self._changed(folder, name, status)
            # All formats but Redis's consist of whole pages, or have a file with a known name.
            is_read = status.st_size and (reads_all or status.st_size % 512 == 0)
            if is_read and self._note_database(path, file, changed, status.st_size):
                continue
            # `docker cp` leaves an empty file below each mounted one, such as /etc/hosts.
            if changed and status.st_size and not (is_temporary or THROWAWAY.fullmatch(name)):
                self._count(folder, name, changed, status.st_size)

    def _changed(self, folder: str, name: str, status: os.stat_result) -> float:
        """Return when the container wrote a file, or 0 if its content is from the image.

        `chown`, `cp -p` and opening a file for writing copy it with its old mtime.
        """
        if status.st_mtime >= self.created:
            return status.st_ctime if status.st_ctime >= self.created else 0
        if status.st_ctime <= self.started + GRACE_SECONDS:
            return 0
        for layer in self.lower_with(folder):
            with suppress(OSError):
                old = os.lstat(f"{layer}{folder}/{name}")
                is_same = old.st_size == status.st_size and abs(old.st_mtime - status.st_mtime) < 1
                return 0 if is_same else status.st_ctime
        return status.st_ctime

    def _note_database(self, path: str, file: str, changed: float, size: int) -> bool:
        """Return whether the file is a whole database, or a cache in a database's format."""
        head, name = database_headers.read_head(file), posixpath.basename(path)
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
        if path != "/" and (changed or found.up):
            self.databases.setdefault(path, (found, changed, size))
        return not found.up

    def _count(self, folder: str, name: str, changed: float, size: int) -> None:
        tally = self.tallies.get(folder) or self.tallies.setdefault(folder, _Tally())
        second = min(int(changed - self.started) + 1, START_SECONDS + 1)
        count = tally.seconds.setdefault(second, [0, 0])
        count[0] += 1
        count[1] += size
        add = heapq.heappush if len(tally.newest) < MOST_NAMED else heapq.heappushpop
        add(tally.newest, (second, name, size))
        if second <= START_SECONDS and name.endswith(ASSETS):
            tally.assets.add(second)

    def _lower_with(self, folder: str) -> list[str]:
        """Return the image's layers that have this folder."""
        above = (
            self.lower_with(posixpath.dirname(folder).rstrip("/")) if folder else self.layers.lower
        )
        return [layer for layer in above if os.path.isdir(layer + folder)]

    def _image_names(self, folder: str) -> set[str]:
        """Return up to two visible names that the image has in a folder."""
        names: set[str] = set()
        for layer in self.lower_with(folder):
            with suppress(OSError), os.scandir(layer + folder) as entries:
                for entry in entries:
                    if len(names) > 1:
                        return names
                    if not entry.name.startswith("."):
                        names.add(entry.name)
        return names

    def _folder_for(self, folder: str) -> str:
        """Return the highest folder around this one in which the image has nothing else."""
        if self.top or not folder:
            return self.top or "/"
        above, _slash, name = folder.rpartition("/")
        if SYSTEM.fullmatch(above or "/") or self.image_names(above) - {name}:
            return folder
        return (
            folder
            if self.image_names(folder) - self._only_child(folder)
            else self.folder_for(above)
        )

    def _only_child(self, folder: str) -> set[str]:
        """Return the image's only entry of a folder if that is an empty tree of folders."""
        names = self.image_names(folder)
        path = f"{folder}/{next(iter(names), '')}"
        is_empty = (
            len(names) == 1
            and self.lower_with(path)
            and self.image_names(path) == self._only_child(path)
        )
        return names if is_empty else set()

    def written(self, path: str, folder: str, files: int, size: int, kind: str = "") -> Written:
        own = {posixpath.basename(path)} if path != folder else set()
        shared = self.image_names(folder.rstrip("/")) - self._only_child(folder.rstrip("/")) - own
        return Written(path, folder, files, size, kind, bool(shared))


def findings(walk: Walk, certain: float, probable: float, is_cache: bool) -> list[Written]:
    """Return the databases and the other data from after the start, which ended at these times."""
    found, tallies = [], dict(walk.tallies)
    whole = [path for path, (one, *_rest) in walk.databases.items() if one.up]
    for path, (one, changed, size) in sorted(walk.databases.items()):
        if any(path.startswith(f"{other}/") for other in whole):
            continue
        folder, files, is_used = posixpath.dirname(path), 1, changed > certain
        if one.up:
            folder, inside = path, [name for name in tallies if f"{name}/".startswith(f"{path}/")]
            parts = [tallies.pop(name) for name in inside]
            is_used = is_used or any(part.after(certain - walk.started)[0] for part in parts)
            counts = [part.after(-START_SECONDS) for part in parts] or [(files, size)]
            files, size = map(sum, zip(*counts))
        if not is_used or (is_cache and one.kind.startswith(database_headers.SNAPSHOT)):
            continue
        # Only a guess says that somebody needs a database in a temporary folder, or the snapshot
        # that Redis writes into its image's volume by default.
        is_guess = folder in walk.temporary or (walk.top and one.kind == database_headers.SNAPSHOT)
        database = walk.written(path, walk.top or folder, files, size, one.kind)
        found.append(replace(database, database="", is_guess=True) if is_guess else database)
    groups: dict[str, dict[str, _Tally]] = {}
    end = probable - walk.started + 1
    for name, tally in tallies.items():
        if max(tally.seconds) > end:
            groups.setdefault(walk.folder_for(name), {})[name] = tally
    for folder, members in groups.items():
        built = _asset_build(members.values())
        late = {name: tally.after(max(end, built)) for name, tally in members.items()}
        files, size = map(sum, zip(*late.values()))
        if not files:
            continue
        summary, own = walk.written(folder, folder, files, size), folder.rstrip("/")
        are_direct = late.get(own, (0, 0))[0] == files
        if are_direct and files <= (MOST_NAMED if summary.among_sources else 1):
            newest = heapq.nlargest(files, members[own].newest)
            found += [walk.written(f"{own}/{name}", folder, 1, size) for _at, name, size in newest]
        else:
            found.append(summary)
    return found


def unread_folders(walk: Walk, known: Iterable[Written]) -> list[Written]:
    """Return the folders that the walk did not finish, unless they are known to have data."""
    folders = {walk.folder_for(folder) for folder in walk.unread}
    folders -= {entry.path for entry in known}
    return [walk.written(folder, folder, 0, 0) for folder in sorted(folders)]


def _asset_build(tallies: Iterable[_Tally]) -> int:
    """Return the last second of a folder's first run of writes if it built scripts and styles.

    This recognises `collectstatic` and its like where no process shows when the start ended.
    """
    tallies = list(tallies)
    seconds = sorted({second for one in tallies for second in one.seconds})
    gaps = (one for one, following in zip(seconds, seconds[1:]) if following - one > 2)
    last = next(gaps, seconds[-1])
    with_assets = sum(any(second <= last for second in one.assets) for one in tallies)
    return last if with_assets > 1 and last <= START_SECONDS else 0
