# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Files that only their owner reads: credentials, and copies of volumes."""

from __future__ import annotations

import os
from pathlib import Path


def private(name: str, flags: int) -> int:
    """An opener for open()."""
    return os.open(name, flags, 0o600)


def part_of(path: Path) -> Path:
    """Return the temporary file of `write`, which an interrupted run leaves behind."""
    return path.with_name(f".{path.name}.part")


def write(path: Path, text: str) -> None:
    """Write a private file atomically, and flush it to the disk."""
    part = part_of(path)
    part.unlink(missing_ok=True)  # an interrupted run may have left it
    with open(part, "x", encoding="utf-8", opener=private) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    part.replace(path)


def ensure(path: Path, text: str, dry: bool = False) -> bool:
    """Write the file unless it has this text and is private; returns whether it differed."""
    same = path.is_file() and path.read_bytes() == text.encode()
    changed = not same or bool(path.stat().st_mode & 0o077)
    if changed and not dry:
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        write(path, text)
    return changed
