# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define a saved copy: a volume with the files that one task wrote outside its volumes.

The volume has the label LABEL and no stack's label. Its folder FILES mirrors the container's root,
so /app/media is in files/app/media. The copy counts once the volume has the file MANIFEST.
The backup program of version 2.0 fails on any further key in that file, so DETAILS has the rest.

The backup program runs this file too, so it imports only the standard library.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

LABEL = "monsterstack.swarm.saved"  # its value is the stack's name
MANIFEST, DETAILS, FILES = "saved.json", "details.json", "files"
_KEYS = ("stack", "service", "task", "container", "created", "time")
_PATH_KEYS = ("path", "files", "size", "is_database", "is_loose")


@dataclass(frozen=True)
class SavedPath:
    """A whole folder, or with `is_loose` a file among the image's code, with its journals.

    The further fields are those of the findings in it.
    """

    path: str
    files: int
    size: int
    is_database: bool = False
    is_loose: bool = False
    is_temporary: bool = False
    is_leftover: bool = False
    code_folder: str = "/"

    @property
    def is_whole(self) -> bool:
        """Whether the copy has all of the path. Of other leftovers it has the written files."""
        return self.is_database or not self.is_leftover

    def joined(self, other: SavedPath) -> SavedPath:
        """Return the folder with the data of two findings in it."""
        return replace(
            self,
            files=self.files + other.files,
            size=self.size + other.size,
            is_database=self.is_database or other.is_database,
            is_temporary=self.is_temporary and other.is_temporary,
            is_leftover=self.is_leftover and other.is_leftover,
            code_folder=max(self.code_folder, other.code_folder, key=len),
        )


@dataclass(frozen=True)
class SavedCopy:
    """`service` is the short name. `created` is the container's time, and `time` the copy's.

    Both are in seconds since 1970. The task may have written more after the copy. `size` is the
    measured number of bytes, or 0.
    """

    stack: str
    service: str
    task: str
    container: str
    created: float
    time: float
    paths: tuple[SavedPath, ...]
    slot: int = 0
    size: int = 0

    @property
    def volume(self) -> str:
        return volume_name(self.stack, self.service, self.task)

    @property
    def is_temporary(self) -> bool:
        """Whether the copy has only databases from temporary folders."""
        return bool(self.paths) and all(entry.is_temporary for entry in self.paths)

    def leftovers_besides(self, paths: Sequence[str]) -> list[SavedPath]:
        """Return the leftovers that are neither one of these paths nor below one."""
        starts = tuple(f"{path}/" for path in paths)
        return [
            one for one in self.paths if one.is_leftover and not f"{one.path}/".startswith(starts)
        ]

    def write(self, folder: Path) -> None:
        """Describe the copy in its folder, which makes it count."""
        details = asdict(self)
        manifest = {key: details[key] for key in _KEYS}
        paths = (one for one in details["paths"] if not one["is_leftover"])
        manifest["paths"] = [{key: one[key] for key in _PATH_KEYS} for one in paths]
        for name, content in ((DETAILS, details), (MANIFEST, manifest)):
            (unfinished := folder / f"{name}.part").write_text(json.dumps(content), "utf-8")
            unfinished.replace(folder / name)


def volume_name(stack: str, service: str, task: str) -> str:
    """Return the name of a task's saved copy. A later copy of the task replaces the earlier one."""
    full_name = f"{stack}_{service}" if stack else service
    return f"{full_name}.saved.{task[:12]}"


def read(volume: Mapping[str, Any]) -> SavedCopy | None:
    """Return the copy in an inspected volume, or None for another volume or an unfinished copy."""
    manifest = Path(volume["Mountpoint"], MANIFEST)
    if LABEL not in (volume.get("Labels") or {}) or not manifest.is_file():
        return None
    details = manifest.with_name(DETAILS)
    fields = json.loads((details if details.is_file() else manifest).read_text("utf-8"))
    paths = tuple(SavedPath(**entry) for entry in fields.pop("paths"))
    return SavedCopy(**fields, paths=paths)


def files_of(volume: Mapping[str, Any]) -> Path:
    """Return the folder of an inspected volume that mirrors the container's root."""
    return Path(volume["Mountpoint"], FILES)
