# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe a build context by its manifest, and bring a copy of it up to date."""

from __future__ import annotations

import hashlib
import json
import os
import stat
import tarfile
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

# A manifest has "folder MODE", "file MODE SHA256" or "link TARGET" for each relative path. The
# context's own folder has the empty path.
Manifest = dict[str, str]
FOLDER, FILE, LINK, OTHER = "folder", "file", "link", "other"
PIECE = 2**20  # bytes that are read at once
# A file that is changed twice within one tick of its file system's clock keeps its times.
SETTLED_SECONDS = 2


@dataclass
class Hashes:
    """The SHA-256 of files by their inode, size and times, so that each is read only once."""

    earlier: dict[str, str] = field(default_factory=dict)
    used: dict[str, str] = field(default_factory=dict)

    def of(self, path: str, status: os.stat_result) -> str:
        """Return a file's hash. Raises OSError."""
        times = f"{status.st_mtime_ns} {status.st_ctime_ns}"
        key = f"{status.st_dev} {status.st_ino} {status.st_size} {times}"
        is_settled = time.time() - status.st_ctime > SETTLED_SECONDS
        if not (found := self.used.get(key) or self.earlier.get(key)):
            with open(path, "rb") as file:
                found = _read(file)
        if is_settled:
            self.used[key] = found
        return found


def _read(source: IO[bytes], copy: IO[bytes] | None = None) -> str:
    digest = hashlib.sha256()
    while piece := source.read(PIECE):
        digest.update(piece)
        if copy:
            copy.write(piece)
    return digest.hexdigest()


def entry_of(path: str, status: os.stat_result, hashes: Hashes, umask: int = 0) -> str:
    """Return the manifest's entry for a path with this `lstat`. Raises OSError."""
    mode = stat.S_IMODE(status.st_mode) & ~umask
    if stat.S_ISLNK(status.st_mode):
        return f"{LINK} {os.readlink(path)}"
    if stat.S_ISREG(status.st_mode):
        return f"{FILE} {mode:o} {hashes.of(path, status)}"
    return f"{FOLDER} {mode:o}" if stat.S_ISDIR(status.st_mode) else OTHER


def kind_of(entry: str) -> str:
    return entry.partition(" ")[0]


def mode_of(entry: str) -> int:
    return int(entry.split()[1], 8)


def digest_of(manifest: Manifest) -> str:
    return hashlib.sha256(json.dumps(manifest, sort_keys=True).encode()).hexdigest()


NOTHING = digest_of({})


def difference(old: Manifest, new: Manifest) -> tuple[list[str], list[str]]:
    """Return the paths to remove and the paths to send, each after its folder."""
    removed = [path for path in old if kind_of(old[path]) != kind_of(new.get(path, ""))]
    return sorted(removed), sorted(path for path in new if new[path] != old.get(path))


class Copy:
    """A builder's copy of a context, as it is on the disk. All methods raise OSError."""

    def __init__(self, root: Path, hashes: Hashes) -> None:
        self.root, self.hashes = root, hashes
        self.manifest: Manifest = {}
        self._sizes: dict[str, int] = {}
        if os.path.lexists(root):
            self._scan("", str(root))

    @property
    def size(self) -> int:
        """The bytes that the copy takes on the disk, at 4 kB a block."""
        return sum(size // 4096 * 4096 + 4096 for size in self._sizes.values())

    def _scan(self, relative: str, path: str) -> None:
        status = os.lstat(path)
        self.manifest[relative] = entry_of(path, status, self.hashes)
        self._sizes[relative] = status.st_size
        if stat.S_ISDIR(status.st_mode):
            for name in os.listdir(path):
                self._scan(f"{relative}/{name}" if relative else name, f"{path}/{name}")

    def remove(self, paths: Iterable[str]) -> None:
        """Remove paths of the manifest. A folder's content must be among them."""
        for relative in sorted(self.manifest.keys() & set(paths), reverse=True):
            path = self._writable(relative)
            (os.rmdir if kind_of(self.manifest[relative]) == FOLDER else os.unlink)(path)
            del self.manifest[relative], self._sizes[relative]

    def add(self, relative: str, member: tarfile.TarInfo, content: IO[bytes] | None) -> None:
        """Write a member of an archive. `close` gives folders their modes."""
        if not member.isdir():
            self.remove([relative])
        path = self._writable(relative)
        if member.isdir():
            if kind_of(self.manifest.get(relative, "")) != FOLDER:
                path.mkdir(mode=0o700)
            entry = f"{FOLDER} {member.mode:o}"
        elif content is None:
            path.symlink_to(member.linkname)
            entry = f"{LINK} {member.linkname}"
        else:
            with open(path, "xb") as file:
                digest = _read(content, file)
            path.chmod(member.mode)
            # BuildKit reads a file again only if its size or time differs, so the nanoseconds
            # come from the content.
            modified = int(member.mtime) * 10**9 + int(digest[:7], 16)
            os.utime(path, ns=(modified, modified))
            entry = f"{FILE} {member.mode:o} {digest}"
        self.manifest[relative], self._sizes[relative] = entry, member.size

    def close(self) -> None:
        """Give the folders the modes of the manifest."""
        for relative, entry in self.manifest.items():
            if kind_of(entry) == FOLDER:
                (self.root / relative).chmod(mode_of(entry))

    def _writable(self, relative: str) -> Path:
        """Return a path whose parent is a folder of the copy, and so no link out of it."""
        if relative:
            above, _slash, name = relative.rpartition("/")
            entry = self.manifest.get(above, "")
            if kind_of(entry) != FOLDER or name in ("", ".", "..") or relative.startswith("/"):
                raise NotADirectoryError(f"{relative} is not inside the build context")
            if not mode_of(entry) & stat.S_IWUSR:
                (self.root / above).chmod(0o700)
        return self.root / relative
