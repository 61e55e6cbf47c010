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
        return list(by_path.values())

    def _paths(self, finding: Written) -> Iterator[SavedPath]:
        """Yield a finding's folder, or its files if a volume there would hide the image's code."""
        whole = SavedPath(
            finding.folder,
            finding.files,
            finding.size,
            is_database=bool(finding.database),
            is_temporary=finding.is_temporary,
            code_folder=finding.code_folder,
        )
        if not (finding.among_sources and self.has_code(finding.folder)):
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
