# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write files atomically, by default for only their owner to read."""

from __future__ import annotations

import os
import stat
from contextlib import suppress
from pathlib import Path

PRIVATE, PUBLIC = 0o600, 0o644


def private(name: str, flags: int) -> int:
    """An opener for open()."""
    return os.open(name, flags, PRIVATE)


def part_of(path: Path) -> Path:
    """Return the temporary file of `write`, which an interrupted run leaves behind."""
    return path.with_name(f".{path.name}.part")


def write(path: Path, content: str | bytes, mode: int = PRIVATE, is_shared: bool = False) -> None:
    """Write a file atomically and flush it. A link at `path` is replaced. Raises OSError.

    With `is_shared`, several processes may write the path at once. What a killed one leaves behind
    is then never removed, so the content must be no secret.
    """
    part = part_of(path)
    if is_shared:
        part = part.with_suffix(f".{os.getpid()}")
    _replace(path, part, content, mode, None)


def rewrite(path: Path, content: str | bytes) -> None:
    """Write a user's file like `write`, but keep its mode, its owner and the symbolic links to it.

    A new file is private. Raises OSError.
    """
    path = path.resolve()
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        write(path, content)
        return
    old = path.stat()
    _replace(path, part_of(path), content, stat.S_IMODE(old.st_mode), (old.st_uid, old.st_gid))


def _replace(
    path: Path, part: Path, content: str | bytes, mode: int, owner: tuple[int, int] | None
) -> None:
    part.unlink(missing_ok=True)  # an interrupted run may have left it
    try:
        with open(part, "xb", opener=private) as file:
            file.write(content.encode() if isinstance(content, str) else content)
            file.flush()
            if owner:
                with suppress(OSError):  # only root may give a file away
                    os.fchown(file.fileno(), *owner)
            if mode != PRIVATE:
                os.fchmod(file.fileno(), mode)
            os.fsync(file.fileno())
        part.replace(path)
    except BaseException:
        part.unlink(missing_ok=True)
        raise


def ensure(path: Path, text: str, dry: bool = False) -> bool:
    """Write the file unless it has this text and is private; returns whether it differed."""
    same = path.is_file() and path.read_bytes() == text.encode()
    changed = not same or bool(path.stat().st_mode & 0o077)
    if changed and not dry:
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        write(path, text)
    return changed
