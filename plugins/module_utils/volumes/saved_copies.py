# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define a saved copy: a volume with the files that one task wrote outside its volumes.

The volume has the label LABEL and no stack's label. Its folder FILES mirrors the container's root,
so /app/media is in files/app/media. The copy counts once the volume has the file MANIFEST.

The backup program runs this file too, so it imports only the standard library.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

LABEL = "monsterstack.swarm.saved"  # its value is the stack's name
MANIFEST, FILES = "saved.json", "files"


@dataclass(frozen=True)
class SavedPath:
    """A whole folder, or with `is_loose` a file among the image's code, with its journals."""

    path: str
    files: int
    size: int
    is_database: bool = False
    is_loose: bool = False


@dataclass(frozen=True)
class SavedCopy:
    """`service` is the short name. `created` is the container's time, and `time` the copy's.

    Both are in seconds since 1970. The task may have written more after the copy.
    """

    stack: str
    service: str
    task: str
    container: str
    created: float
    time: float
    paths: tuple[SavedPath, ...]

    @property
    def volume(self) -> str:
        return volume_name(self.stack, self.service, self.task)

    def to_text(self) -> str:
        return json.dumps(asdict(self))


def volume_name(stack: str, service: str, task: str) -> str:
    """Return the name of a task's saved copy. A later copy of the task replaces the earlier one."""
    full_name = f"{stack}_{service}" if stack else service
    return f"{full_name}.saved.{task[:12]}"


def read(volume: Mapping[str, Any]) -> SavedCopy | None:
    """Return the copy in an inspected volume, or None for another volume or an unfinished copy."""
    manifest = Path(volume["Mountpoint"], MANIFEST)
    if LABEL not in (volume.get("Labels") or {}) or not manifest.is_file():
        return None
    fields = json.loads(manifest.read_text("utf-8"))
    paths = tuple(SavedPath(**entry) for entry in fields.pop("paths"))
    return SavedCopy(**fields, paths=paths)


def files_of(volume: Mapping[str, Any]) -> Path:
    """Return the folder of an inspected volume that mirrors the container's root."""
    return Path(volume["Mountpoint"], FILES)
