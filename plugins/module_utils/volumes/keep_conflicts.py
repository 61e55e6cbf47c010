# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the files of several sources, and decide which version of each goes into a volume.

A unit is what one source must supply whole: a file, a database with its journals, or a database's
folder. A conflict is a unit whose content differs between the sources that have it.
"""

from __future__ import annotations

import hashlib
import json
import os
import posixpath
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from . import database_headers
from .container_archive import ContainerFiles

VOLUME = "volume"  # the source's name for the files that the volume has already
FOLDER = "folder"  # the digest of a folder
# The endings of the files beside a SQLite, DuckDB or LMDB database. An index has no data.
JOURNALS, INDEXES = ("-wal", "-journal", ".wal"), ("-shm", "-lock")


@dataclass
class Listing:
    """A source's digests by the path in the volume, and the paths of its databases."""

    digests: dict[str, str] = field(default_factory=dict)
    databases: list[str] = field(default_factory=list)

    def add_file(self, path: str, file: IO[bytes], is_hashed: bool = True) -> None:
        head = file.read(database_headers.HEAD_BYTES)
        if known := database_headers.recognise(posixpath.basename(path), head):
            parts = path.split("/")
            self.databases.append("/".join(parts[: max(len(parts) - known.up, 0)]))
        digest = hashlib.sha256(head)
        while is_hashed and (block := file.read(2**20)):
            digest.update(block)
        self.digests[path] = digest.hexdigest()[:32]

    def to_text(self) -> str:
        """Return one string, because Ansible is slow with a dictionary of this size."""
        return json.dumps([self.digests, self.databases])

    @classmethod
    def from_text(cls, text: str) -> Listing:
        return cls(*json.loads(text))


@dataclass(frozen=True)
class Conflict:
    """`path` is relative to the volume, and empty for all of it."""

    path: str
    sources: Sequence[str]


def paths_in(root: Path) -> Iterator[str]:
    """Yield the relative paths below a folder, each folder before its content."""
    waiting = [""]
    while waiting:
        folder = waiting.pop()
        with os.scandir(root / folder) as entries:
            for entry in entries:
                path = posixpath.join(folder, entry.name)
                yield path
                if entry.is_dir(follow_symlinks=False):
                    waiting.append(path)


def of_paths(root: Path, paths: Iterable[str], hashed: Collection[str] | None = None) -> Listing:
    """List paths below a folder. With `hashed`, only these files are read whole."""
    listing = Listing()
    for path in paths:
        file = root / path
        if file.is_symlink():
            listing.digests[path] = f"link {os.readlink(file)}"
        elif file.is_dir():
            listing.digests[path] = FOLDER
        elif file.is_file():
            # A running task may just have put a link or a pipe in the file's place.
            descriptor = os.open(file, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            with os.fdopen(descriptor, "rb") as content:
                listing.add_file(path, content, hashed is None or path in hashed)
    return listing


def of_container(files: ContainerFiles, path: str, is_content: bool) -> Listing:
    """List a container's path under its last name, or with `is_content` what is inside it."""

    def relative(name: str) -> str:
        return name.partition("/")[2] if is_content else name

    listing = Listing()
    for member, file in files.members(path):
        name = relative(member.name)
        if file:
            listing.add_file(name, file)
        elif member.issym():
            listing.digests[name] = f"link {member.linkname}"
        elif member.islnk():
            listing.digests[name] = listing.digests[relative(member.linkname)]
        elif member.isdir():
            listing.digests[name] = FOLDER
    listing.digests.pop("", None)
    return listing


class Comparison:
    """The listings of a volume's sources, by the sources' names."""

    def __init__(self, listings: Mapping[str, Listing]) -> None:
        databases = {path for listing in listings.values() for path in listing.databases}
        self._beside = {path + end: path for path in databases for end in (*JOURNALS, *INDEXES)}
        self._units = databases | {
            path
            for listing in listings.values()
            for path, digest in listing.digests.items()
            if digest != FOLDER
        }
        self._versions: dict[str, dict[str, dict[str, str]]] = {}
        for source, listing in listings.items():
            for path, digest in listing.digests.items():
                if (unit := self.unit_of(path)) is None:
                    continue
                version = self._versions.setdefault(unit, {}).setdefault(source, {})
                if not (path in self._beside and path.endswith(INDEXES)):
                    version[path] = digest

    def unit_of(self, path: str) -> str | None:
        """Return the unit that a path belongs to, or None for a folder that sources share."""
        parts = self._beside.get(path, path).split("/")
        prefixes = ("/".join(parts[:count]) for count in range(len(parts) + 1))
        return next((prefix for prefix in prefixes if prefix in self._units), None)

    def conflicts(self) -> list[Conflict]:
        return [
            Conflict(unit, list(versions))
            for unit, versions in sorted(self._versions.items())
            if any(not self.is_same(unit, source, next(iter(versions))) for source in versions)
        ]

    def winner(self, unit: str, order: Sequence[str]) -> str:
        """Return the first source of `order` with a unit, or VOLUME if it has that version too."""
        first = next(source for source in order if source in self._versions[unit])
        return VOLUME if self.is_same(unit, VOLUME, first) else first

    def is_same(self, unit: str, source: str, other: str) -> bool:
        return self._versions[unit].get(source) == self._versions[unit].get(other)
