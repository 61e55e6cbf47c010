"""Find the journals of a SQLite database that containers mount without its folder.

SQLite writes them beside the mount point, so they exist only inside the container.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Sequence
from pathlib import Path

from . import sqlite, sqlite_files
from .engine import docker
from .system import ROOT, BackupError
from .volumes import is_within, normal


def container_paths(name: str, root: Path) -> dict[Path, list[Path]]:
    """Return the databases at or below `root` that running containers mount alone.

    Each has the paths that lead to it through those containers. `name` is an alias of `root`.
    """
    paths: dict[Path, list[Path]] = {}
    for container in docker("GET", "/containers/json"):
        for mount in container.get("Mounts") or ():
            source = normal(mount.get("Source", ""))
            above = next((path for path in (name, str(root)) if is_within(source, path)), None)
            if not above or not mount.get("RW", True):
                continue
            file = (root / os.path.relpath(source, above)).resolve()
            if not (file.is_file() and sqlite_files.find(file)):
                continue
            state = (docker("GET", f"/containers/{container['Id']}/json") or {}).get("State", {})
            if state.get("Pid"):
                inside = ROOT / f"proc/{state['Pid']}/root" / mount["Destination"].lstrip("/")
                paths.setdefault(file, []).append(inside)
    return paths


def with_journals(database: Path, inside: Sequence[Path]) -> Path:
    """Return the path of a database that has its journals beside it. Raises BackupError, OSError.

    `inside` are its paths through containers.
    """
    current = []
    for path in inside:
        # The container may have exited, or the host may have replaced the file.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if path.samefile(database):
                current.append(path)
    journaled = [path for path in current if sqlite_files.state(path).keys() - {""}]
    if len(journaled) > 1:
        raise BackupError("several tasks have a journal of their own for it. Mount its folder")
    if journaled:
        return journaled[0]
    has_own_journal = bool(sqlite_files.state(database).keys() - {""})
    return current[0] if current and sqlite.uses_wal(database) and not has_own_journal else database
