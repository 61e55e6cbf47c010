# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the files and folders that a stack mounts from beside its stack file."""

import errno
import os
import stat
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.stackfile import relative_mounts
from ...module_utils.stackfile.conversion import StackFile
from ...module_utils.volumes import local_folder
from .env_files import NONE_STORED, Stored


def carry(
    stack: StackFile,
    beside: Path,
    root: Path,
    as_compose: bool = False,
    stored: Stored = NONE_STORED,
) -> list[Path]:
    """Run relative_mounts.carry with paths from `beside`; `root` is the stack's folder.

    Return the files that are mounted one by one, without those of mounted folders.
    """
    disk = _Disk(beside, root.resolve(), stored)
    relative_mounts.carry(stack, disk, as_compose)
    for volume, path in stack.data_folders.items():
        stack.data_folders[volume] = os.path.normpath(beside / path)
    return [beside / path for path, kind in disk.kinds.items() if kind == "file"]


@dataclass(frozen=True)
class _Disk:
    """A relative_mounts.Disk. Links are followed, but not to the controller's other files."""

    beside: Path
    root: Path
    stored: Stored = NONE_STORED
    kinds: dict[str, str] = field(default_factory=dict)  # of the mounts' sources

    def kind(self, path: str) -> str:
        return self.kinds.setdefault(path, self._kind(path))

    def _kind(self, path: str) -> str:
        if self.stored.has(self.beside / path):
            return "file"
        try:
            return "folder" if stat.S_ISDIR((self.beside / path).stat().st_mode) else "file"
        except FileNotFoundError:
            return ""

    def files(self, path: str) -> Iterator[str]:
        top = self.beside / path
        if top.resolve() in self.root.parents:
            raise _problem(top, "it holds other stacks, and may hold the cluster's credentials")
        return (one.relative_to(top).as_posix() for one in self._walk(top, (top.resolve(),)))

    def _walk(self, folder: Path, above: tuple[Path, ...]) -> Iterator[Path]:
        for entry in sorted(one for one in folder.iterdir() if one.name != ".git"):
            real = Path(os.path.realpath(entry))
            if not entry.name.isprintable():
                raise _problem(folder, "a name in it is not UTF-8, or has a control character")
            if not (real.is_relative_to(above[0]) or real.is_relative_to(self.root)):
                raise _problem(entry, "it links to a file outside of the stack's folder")
            if any(parent.is_relative_to(real) for parent in above):
                raise _problem(entry, "it links to a folder that contains it")
            yield from self._walk(entry, (*above, real)) if entry.is_dir() else [entry]

    def databases(self, path: str) -> list[str]:
        if self.kind(path) == "file":
            return ["."] if local_folder.is_database(self.beside / path) else []
        return local_folder.content(self.beside / path).databases

    def tracked(self, path: str) -> list[str]:
        return local_folder.tracked_files(self.beside / path)

    def read(self, path: str, most: int) -> tuple[bytes, bool]:
        file = self.beside / path
        if self.stored.has(file):
            return self.stored.read(file)[:most], False
        mode = file.stat().st_mode
        if not stat.S_ISREG(mode):
            raise _problem(file, "it is a socket, a pipe or a device")
        with file.open("rb") as opened:
            return opened.read(most), bool(mode & stat.S_IXUSR)


def _problem(path: Path, text: str) -> OSError:
    return OSError(errno.EINVAL, text, os.path.normpath(path))
