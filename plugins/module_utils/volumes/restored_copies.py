# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the saved copies in a volume, and name their backup.

The backup of a stack's files outside volumes has one saved copy in each folder, and a restore
brings it back as one volume.

The backup program runs this file too, and the files that it imports.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from . import saved_copies
from .saved_copies import SavedCopy

BACKUP = "container-data"


def backup_name(stack: str) -> str:
    """Return the name that a stack's snapshots of saved copies have in place of a volume's."""
    return f"{stack}.{BACKUP}"


def copies_in(volume: Mapping[str, Any]) -> dict[Path, SavedCopy]:
    """Return the saved copies in an inspected volume, by their folders."""
    data = Path(volume["Mountpoint"])
    if saved_copies.LABEL not in (volume.get("Labels") or {}) or not data.is_dir():
        return {}
    folders = [data] if (data / saved_copies.MANIFEST).is_file() else sorted(data.iterdir())
    copies = {path: saved_copies.read({**volume, "Mountpoint": str(path)}) for path in folders}
    return {folder: copy for folder, copy in copies.items() if copy}
