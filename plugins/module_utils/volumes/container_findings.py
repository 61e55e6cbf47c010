# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn what a walk has noted into findings. The backup program runs this file too."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from . import container_patterns, database_headers
from .container_data import Written
from .container_layers import START_SECONDS
from .container_leftovers import Leftovers
from .container_twins import DIGEST_BYTES, DIGEST_FILES, LOGS, Match, Twins
from .container_walk import Files, Walk

# So many files among the image's are named one by one.
MOST_NAMED = 8
ASSETS = (".css", ".js")


class Findings:
    """The data of a finished walk. `is_held` tells whether the service has a database open."""

    def __init__(
        self, walk: Walk, leftovers: Leftovers, twins: Twins, is_held: Callable[[str], bool]
    ) -> None:
        self._walk, self._places = walk, walk.places
        self._leftovers, self._twins, self._is_held = leftovers, twins, is_held
        self._files = dict(walk.files)  # without those of the databases' folders, in the end

    def after(self, certain: float, probable: float, is_cache: bool) -> list[Written]:
        """Return the data from after the start, which ended at these times."""
        found = list(self._databases(certain, is_cache))
        end = probable - self._walk.started + 1
        groups: dict[str, Files] = {}
        for folder, own in self._files.items():
            if max(own.values())[0] > end:
                groups.setdefault(self._places.folder_for(folder), {})[folder] = own
        left: dict[str, Files] = {}
        for folder, files in groups.items():
            own_files, repeated = self._twins.split(_later(files, max(end, _asset_build(files))))
            found += self._other_data(folder, self._without_leftovers(own_files, left))
            if repeated := self._without_leftovers(repeated, left):
                _add(left.setdefault(folder, {}), repeated)
        return found + [self._leftover(root, files) for root, files in left.items()]

    def _without_leftovers(self, files: Files, left: dict[str, Files]) -> Files:
        """Return the other files, and add the leftovers to `left`, by their roots."""
        others = Files()
        for folder, own in files.items():
            if root := self._leftovers.root_of(folder):
                _add(left.setdefault(root, {}), {folder: own})
                continue
            if self._leftovers.is_home(folder):
                own = dict(own)
                for name in [name for name in own if name.startswith(".")]:
                    if root := self._leftovers.root_of(f"{folder}/{name}"):
                        left[root] = {folder: {name: own.pop(name)}}
            others |= {folder: own} if own else {}
        return others

    def _leftover(self, root: str, files: Files) -> Written:
        members = _paths(files)
        folder = posixpath.dirname(root) if members == (root,) else root
        return replace(
            self._written(root, folder, *_totals(files)),
            is_leftover=True,
            patterns=self._patterns(files, folder),
            code_folder=self._places.code_folder(folder),
            members=members,
        )

    def with_unread(self, known: Sequence[Written]) -> list[Written]:
        """Return the findings, with the folders that the walk did not finish."""
        folders = {self._places.folder_for(folder) for folder in self._walk.unread}
        # No pattern of the files that were read stands for the others.
        found = [
            replace(one, patterns=(), digest="") if one.path in folders else one for one in known
        ]
        folders -= {one.path for one in known if not one.is_leftover}
        return found + [self._written(folder, folder, 0, 0) for folder in sorted(folders)]

    def _databases(self, certain: float, is_cache: bool) -> Iterator[Written]:
        walk = self._walk
        whole = [path for path, one in walk.databases.items() if one.format.up]
        for path, (one, changed, size) in sorted(walk.databases.items()):
            if any(path.startswith(f"{other}/") for other in whole):
                continue
            folder, count, inside = posixpath.dirname(path), 1, Files()
            if one.up:
                names = [name for name in self._files if f"{name}/".startswith(f"{path}/")]
                folder, inside = path, {name: self._files.pop(name) for name in names}
                count, size = _totals(inside) if inside else (count, size)
            is_used = changed > certain or _later(inside, certain - walk.started)
            if not is_used or (is_cache and one.kind.startswith(database_headers.SNAPSHOT)):
                continue
            paths, second = [path, *(path + log for log in LOGS)], changed - walk.started
            if (match := Match.NONE if one.up else self._twins.match(paths, second)) is Match.EARLY:
                continue
            found = self._written(path, walk.top or folder, count, size)
            if one.up and found.among_sources:
                found = replace(found, patterns=self._patterns(inside, folder))
            # Only a guess says that somebody needs a database in a temporary folder, or the
            # snapshot that Redis writes into its image's volume by default.
            is_temporary = folder in walk.temporary
            if is_temporary or (walk.top and one.kind == database_headers.SNAPSHOT):
                yield replace(found, is_guess=True, is_temporary=is_temporary)
                continue
            # A database's own folder is its label, even one of the system such as /var/data.
            around = posixpath.dirname(folder) if one.up and not found.among_sources else folder
            found = replace(found, code_folder=self._places.code_folder(around))
            if match or (self._leftovers.root_of(path) and not self._is_held(path)):
                yield replace(found, is_guess=True, is_leftover=True)
            else:
                found = replace(found, database=one.kind)
                yield found if one.up else self._signed(found, paths, second)

    def _other_data(self, folder: str, files: Files) -> list[Written]:
        """Return one finding for the files at or below a folder, or one for each of a few."""
        if not files:
            return []
        summary, own = self._written(folder, folder, *_totals(files)), folder.rstrip("/")
        if list(files) == [own] and summary.files <= (MOST_NAMED if summary.among_sources else 1):
            return [
                self._described(
                    self._written(f"{own}/{name}", folder, 1, file[1]), {own: {name: file}}
                )
                for name, file in files[own].items()
            ]
        members = _paths(files) if summary.among_sources else ()
        return [self._described(replace(summary, members=members), files)]

    def _described(self, found: Written, files: Files) -> Written:
        found = replace(found, patterns=self._patterns(files, found.folder))
        if found.files > DIGEST_FILES:
            return found
        return self._signed(
            found, _paths(files), max(max(own.values())[0] for own in files.values())
        )

    def _signed(self, found: Written, paths: Sequence[str], second: float) -> Written:
        """Return a finding with what the comparison with other nodes needs."""
        if found.size > DIGEST_BYTES:
            return found
        return replace(found, digest=self._twins.digest_of(paths), is_early=second <= START_SECONDS)

    def _patterns(self, files: Files, folder: str) -> tuple[str, ...]:
        return container_patterns.of_files(files, folder, self._places.is_shared)

    def _written(self, path: str, folder: str, files: int, size: int) -> Written:
        own = {posixpath.basename(path)} if path != folder else set()
        among_sources = bool(self._places.sources_in(folder) - own)
        return Written(path, folder, files, size, among_sources=among_sources)


def _later(files: Files, end: float) -> Files:
    """Return the files from after a start that ended at this second."""
    later = Files()
    for folder, own in files.items():
        if min(own.values())[0] > end:
            later[folder] = own
        elif some := {name: file for name, file in own.items() if file[0] > end}:
            later[folder] = some
    return later


def _add(files: Files, more: Files) -> None:
    for folder, own in more.items():
        files[folder] = files.get(folder, {}) | own


def _totals(files: Files) -> tuple[int, int]:
    """Return the number of files, and of their bytes."""
    size = sum(size for own in files.values() for _second, size in own.values())
    return sum(map(len, files.values())), size


def _paths(files: Files) -> tuple[str, ...]:
    return tuple(f"{folder}/{name}" for folder, own in files.items() for name in own)


def _asset_build(files: Files) -> int:
    """Return the last second of a folder's first run of writes if it built scripts and styles.

    This recognises `collectstatic` and its like where no process shows when the start ended.
    """
    seconds = sorted({second for own in files.values() for second, _size in own.values()})
    gaps = (one for one, following in zip(seconds, seconds[1:]) if following - one > 2)
    if (last := next(gaps, seconds[-1])) > START_SECONDS:
        return 0
    with_assets = sum(
        any(second <= last and name.endswith(ASSETS) for name, (second, _size) in own.items())
        for own in files.values()
    )
    return last if with_assets > 1 else 0
