# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the files of a running or ended container through the engine's archives.

The backup program runs this file too, and the files that it imports.
"""

from __future__ import annotations

import contextlib
import io
import os
import posixpath
import re
import shutil
import stat
import subprocess
import tarfile
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import IO, Any, Optional, cast

from . import container_layers
from .container_data import Written, is_under
from .container_places import SIDE_FILE, THROWAWAY
from .saved_copies import SavedPath

TAR = ("tar", "--numeric-owner", "--acls", "--xattrs", "--anchored", "--no-wildcards")
_CODE = re.compile(r".*\.(?:py|[cm]?js|rb|php|pl|jar|class|exs?|beam|dll|so)")
_PROGRAMS = (b"#!", b"\x7fELF")

# Returns the engine's tar stream of a path in the container, or None if the path does not exist.
Opener = Callable[[str], Optional[io.IOBase]]


class ContainerFiles:
    """The files of an inspected container. The methods raise OSError, TarError and the opener's."""

    def __init__(self, inspected: Mapping[str, Any], opener: Opener) -> None:
        self._inspected, self._open = inspected, opener
        self._created = container_layers.seconds_of(inspected["Created"])

    def _mounts_in(self, path: str, itself: bool = False) -> list[str]:
        """Return the mount points below a path, as its archive names them."""
        points = (mount["Destination"] for mount in self._inspected.get("Mounts") or ())
        return [
            posixpath.relpath(point, posixpath.dirname(path))
            for point in points
            if f"{point}/".startswith(f"{path}/") and (itself or point != path)
        ]

    def members(
        self, path: str, with_mount: bool = True
    ) -> Iterator[tuple[tarfile.TarInfo, IO[bytes] | None]]:
        """Yield the entries of a path's archive, with the content of regular files.

        Mounts inside the path are left out. `with_mount` includes a mount at the path itself.
        """
        if not (archive := self._open(path)):
            return
        mounted = self._mounts_in(path, itself=not with_mount)
        with archive, tarfile.open(fileobj=cast(IO[bytes], archive), mode="r|") as tar:
            while member := tar.next():
                tar.members.clear()  # type: ignore[attr-defined]  # it would keep every header
                if not is_under(member.name, mounted):
                    yield member, tar.extractfile(member) if member.isfile() else None

    def has_code(self, folder: str) -> bool:
        """Whether a folder has programs of the image, which a volume would hide in later builds."""
        return folder == "/" or any(
            _CODE.fullmatch(member.name) or file.read(4).startswith(_PROGRAMS)
            for member, file in self.members(folder, with_mount=False)
            if file and member.mtime < int(self._created)
        )

    def fetch(self, path: str, into: Path) -> bool:
        """Unpack a path under its last name, without mounts inside it. Return whether it exists."""
        if not (archive := self._open(path)):
            return False
        left_out = [f"--exclude={name}" for name in self._mounts_in(path)]
        with archive, tempfile.TemporaryFile() as errors:
            # run_command would hold the whole archive in memory.
            tar = subprocess.Popen(  # pylint: disable=ansible-bad-function
                [*TAR, *left_out, "-xpf", "-"], cwd=into, stdin=subprocess.PIPE, stderr=errors
            )
            with contextlib.suppress(BrokenPipeError), tar:
                shutil.copyfileobj(archive, cast(IO[bytes], tar.stdin))
            if tar.wait():
                errors.seek(0)
                raise OSError(f"{path} was not copied: {errors.read(500).decode(errors='replace')}")
        return True

    def paths_of(self, written: Sequence[Written]) -> list[SavedPath]:
        """Return the paths to copy for the findings of the container's scan."""
        by_path: dict[str, SavedPath] = {}
        for new in (path for finding in written for path in self._paths(finding)):
            old = by_path.setdefault(new.path, new)
            if old is not new and not new.is_loose:
                by_path[new.path] = old.joined(new)
        folders = [one.path for one in by_path.values() if not (one.is_loose or one.is_leftover)]
        return [
            one for one in by_path.values() if not (one.is_leftover and is_under(one.path, folders))
        ]

    def fetch_leftovers(self, written: Sequence[Written], root: Path) -> None:
        """Copy the leftovers below `root`, which is still empty. Databases need `fetch`.

        The engine's archive of a folder such as /usr/bin would have the image's files too.
        """
        leftovers = [finding for finding in written if finding.is_leftover]
        trees = container_layers.trees_of(self._inspected) if leftovers else []
        for finding in leftovers:
            for path in finding.members or [finding.path]:
                if not (source := container_layers.locate(trees, path)):
                    raise OSError("the container's files cannot be read")
                with contextlib.suppress(FileNotFoundError):  # the task has deleted it since
                    _make_folders(trees, posixpath.dirname(path), root)
                    if finding.members:
                        _copy_file(*source, Path(f"{root}{path}"))

    def _paths(self, finding: Written) -> Iterator[SavedPath]:
        """Yield a finding's folder, or its files if a volume there would hide the image's code."""
        whole = SavedPath(
            finding.folder,
            finding.files,
            finding.size,
            is_database=bool(finding.database) or (finding.is_leftover and finding.is_guess),
            is_temporary=finding.is_temporary,
            is_leftover=finding.is_leftover,
            code_folder=finding.code_folder,
        )
        if finding.is_leftover:
            yield replace(whole, path=finding.path, is_loose=finding.path != finding.folder)
        elif not (finding.among_sources and self.has_code(finding.folder)):
            yield whole
        elif finding.path != finding.folder:
            yield replace(whole, path=finding.path, is_loose=True)
        elif layers := container_layers.layers_of(self._inspected):
            members = set(finding.members)
            with os.scandir(layers.upper + finding.folder) as entries:
                for entry in sorted(entries, key=lambda entry: entry.name):
                    status = entry.stat(follow_symlinks=False)
                    path = posixpath.join(finding.folder, entry.name)
                    is_file = entry.is_file(follow_symlinks=False) and status.st_size
                    is_throwaway = THROWAWAY.fullmatch(entry.name) or SIDE_FILE.fullmatch(
                        entry.name
                    )
                    is_new = status.st_mtime >= self._created and not is_throwaway
                    if is_file and (is_new or path in members):
                        yield replace(whole, path=path, files=1, size=status.st_size, is_loose=True)


def _make_folders(trees: container_layers.Trees, folder: str, root: Path) -> None:
    """Make a container's folder and those around it below `root`, with their owners."""
    if not (target := Path(f"{root}{folder}")).is_dir():
        _make_folders(trees, posixpath.dirname(folder), root)
        target.mkdir()
        if source := container_layers.locate(trees, folder):
            with contextlib.suppress(FileNotFoundError):  # the layer lacks a volume's parents
                _take_owner(os.lstat("".join(source)), target)


def _copy_file(folder: str, path: str, target: Path) -> None:
    with container_layers.open_file(folder, path) as source, target.open("wb") as copy:
        status = os.fstat(source.fileno())
        shutil.copyfileobj(source, copy)
    _take_owner(status, target)
    os.utime(target, (status.st_atime, status.st_mtime))


def _take_owner(status: os.stat_result, target: Path) -> None:
    os.chown(target, status.st_uid, status.st_gid)
    target.chmod(stat.S_IMODE(status.st_mode))
