# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep build contexts on a builder between builds.

A build moves a copy into its own temporary folder, and back afterwards. So two builds never share
a copy, and a build that is killed leaves no half-written one.
"""

from __future__ import annotations

import json
import shutil
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from .context_copy import Copy, Hashes

# The folder in images_build_dir. It has STACK/NAME, and STACK/NAME.json with the size and hashes.
CONTEXTS = "monsterstack-contexts"


def excess(sizes: Mapping[Path, int], limit: int) -> list[Path]:
    """Return the copies that do not fit into `limit` bytes. `sizes` has the newest first."""
    found, total = [], 0
    for path, size in sizes.items():
        if total + size > limit:
            found.append(path)
        else:
            total += size
    return found


def _boot() -> str:
    """Return the ID of this boot. A power loss can damage a file without changing its times."""
    with suppress(OSError):
        return Path("/proc/sys/kernel/random/boot_id").read_text("ascii")
    return ""


def _index_of(copy: Path) -> Path:
    return copy.with_name(f"{copy.name}.json")


def _read_index(copy: Path) -> tuple[int, dict[str, str]]:
    """Return a copy's size and hashes; -1 and none if its index is unreadable."""
    try:
        index = json.loads(_index_of(copy).read_bytes())
        return int(index["size"]), dict(index["hashes"]) if index["boot"] == _boot() else {}
    except (OSError, ValueError, KeyError, TypeError):
        return -1, {}


@dataclass(frozen=True)
class Store:
    """The copies of one stack. Without a stack, nothing is kept. `limit` is for all stacks."""

    folder: Path
    stack: str
    limit: int | None  # bytes

    def take(self, name: str, work: Path) -> Copy:
        """Move a copy into `work`, and read it. A missing copy is empty. Raises OSError."""
        kept, hashes = self.folder / CONTEXTS / self.stack / name, Hashes()
        if self.stack:
            with suppress(OSError):
                kept.rename(work / name)
                hashes.earlier = _read_index(kept)[1]
        return Copy(work / name, hashes)

    def keep(self, copy: Copy) -> bool:
        """Move a copy back, and return whether it is kept. Raises OSError."""
        size = copy.size
        if not (self.stack and copy.manifest) or (self.limit is not None and size > self.limit):
            return False
        kept = self.folder / CONTEXTS / self.stack / copy.root.name
        for folder in (kept.parents[1], kept.parent):
            folder.mkdir(mode=0o700, exist_ok=True)
            folder.chmod(0o700)
        index = {"size": size, "boot": _boot(), "hashes": copy.hashes.used}
        _index_of(kept).write_text(json.dumps(index), "ascii")
        shutil.rmtree(kept, ignore_errors=True)  # a parallel build has put its copy there
        copy.root.rename(kept)
        return True

    def forget(self) -> bool:
        """Remove the stack's copies, and return whether there were some. Raises OSError."""
        folder = self.folder / CONTEXTS / self.stack
        if found := bool(self.stack) and folder.is_dir():
            shutil.rmtree(folder)
        return found

    def trim(self, work: Path) -> None:
        """Move the copies beyond the limit into `work`, the longest unused first."""
        if self.limit is None or not self.stack:
            return
        used, sizes = {}, {}
        for path in (self.folder / CONTEXTS).glob("*/*"):
            if path.suffix != ".json":
                size = _read_index(path)[0]
                used[path], sizes[path] = 0.0, size if size >= 0 else self.limit + 1
                with suppress(OSError):
                    used[path] = _index_of(path).stat().st_mtime
        newest = sorted(sizes, key=lambda path: -used[path])
        for number, path in enumerate(excess({one: sizes[one] for one in newest}, self.limit)):
            with suppress(OSError):  # another build has taken it
                path.rename(work / f"removed.{number}")
                _index_of(path).unlink()
                path.parent.rmdir()
