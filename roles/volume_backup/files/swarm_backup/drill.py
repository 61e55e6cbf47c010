"""The job `drill` proves that the newest snapshots restore."""

from __future__ import annotations

import os
import platform
from pathlib import Path

from . import progress, sqlite, sqlite_files
from .capacity import (
    CapacityError,
    need_space,
    reserve,
    scratch,
    use_half_of_the_processors,
    watched,
)
from .dumps import doubt, restore
from .engine import docker
from .repository import Repository, Snapshot, newest_of
from .restored_copies import backup_name
from .snapshot import wrapped
from .system import BackupError
from .volumes import is_path

DRILL_VOLUME = "swarm-backup-drill"


def check_databases(root: Path) -> list[str]:
    """Return what is known of the SQLite databases. Raises BackupError if any is damaged."""
    found, gaps, damaged = sqlite_files.find(root, truncated=True), [], []
    for database in found:
        name = database.relative_to(root if root.is_dir() else root.parent)
        try:
            if gap := sqlite.check(database):
                gaps.append(f"{name} is not fully checked ({gap})")
        except BackupError as error:
            damaged.append(f"the SQLite database {name} is damaged: {error}")
    if damaged:
        raise BackupError("; ".join(damaged))
    return [f"SQLite databases: {len(found)}", *gaps] if found else []


def try_restore(repository: Repository, snapshot: Snapshot) -> str:
    """Restore into a scratch volume, and return what that has shown. Raises BackupError."""
    progress.begin(snapshot.volume, "preparing its drill")
    size = repository.size_of(snapshot)
    with scratch(DRILL_VOLUME) as folder:
        need_space(size, folder, reserve(folder))
        with watched(folder):
            root = restore(repository, snapshot, folder, trial=True)
        progress.step("checking its files", lambda: size)
        files = sum(len(names) for _folder, _inner, names in os.walk(root)) + root.is_file()
        proof = "its dump loads" if snapshot.dump else f"files: {files}"
        doubts = [f"unproven: no server has opened it ({snapshot.unproven})"]
        results = [proof, *check_databases(root), *(doubts if snapshot.unproven else ())]
        return "; ".join(["is intact", *results])


def examine(repository: Repository, snapshot: Snapshot) -> str:
    """Return the result for a snapshot. One that does not fit on the node is only read."""
    try:
        return try_restore(repository, snapshot)
    except CapacityError as error:
        progress.step("reading its snapshot")
        discarding = wrapped(repository, ["sh", "-c", 'exec "$@" >/dev/null', "sh"])
        discarding.run(*repository.locking, "dump", "--no-cache", snapshot.id, "/")
        if snapshot.dump:
            raise BackupError(f"it can be read, but its dump was not loaded: {error}") from error
        return f"can be read, but was not restored, and no database was checked: {error}"
    except BackupError:
        if snapshot.dump:
            doubt(snapshot.volume)
        raise


def drill(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """Restores the newest snapshots that this node took into a scratch volume, one at a time."""
    use_half_of_the_processors()
    here = {one["Name"] for one in docker("GET", "/volumes")["Volumes"] or ()}
    for snapshot in newest_of(repository.snapshots()):
        if snapshot.node != platform.node() or not (
            snapshot.volume in here
            or is_path(snapshot.volume)
            or snapshot.volume == backup_name(snapshot.stack)
        ):
            continue
        name = f"{snapshot.volume}: snapshot {snapshot.id[:8]}"
        try:
            lines.append(f"{name} {examine(repository, snapshot)}")
        except (BackupError, OSError) as error:
            errors.append(f"{name}: {error}")
