"""The job `drill` proves that the newest snapshots restore."""

from __future__ import annotations

import os
import platform
from pathlib import Path

from .dumps import restore
from .engine import docker
from .repository import Repository, newest_of
from .system import LOCK_SECONDS, BackupError
from .volumes import is_path

DRILL_VOLUME = "swarm-backup-drill"


def drill(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """Restores the newest snapshots that this node took into a scratch volume, one at a time."""
    here = {one["Name"] for one in docker("GET", "/volumes")["Volumes"] or ()}
    for snapshot in newest_of(repository.snapshots()):
        if snapshot.node != platform.node() or not (
            snapshot.volume in here or is_path(snapshot.volume)
        ):
            continue
        docker("DELETE", f"/volumes/{DRILL_VOLUME}")
        try:
            scratch = docker("POST", "/volumes/create", {"Name": DRILL_VOLUME})
            root = restore(repository, snapshot, Path(scratch["Mountpoint"]))
            files = sum(len(names) for _folder, _inner, names in os.walk(root)) + root.is_file()
            proof = "its dump loads" if snapshot.dump else f"files: {files}"
            lines.append(f"{snapshot.volume}: snapshot {snapshot.id[:8]} is intact; {proof}")
        except (BackupError, OSError) as error:
            errors.append(f"{snapshot.volume}: snapshot {snapshot.id[:8]}: {error}")
        finally:
            docker("DELETE", f"/volumes/{DRILL_VOLUME}", seconds=LOCK_SECONDS)
