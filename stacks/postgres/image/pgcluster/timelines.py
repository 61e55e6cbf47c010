"""Let a replica catch up after two promotions within one WAL segment.

The primary sends the end of a timeline from the next timeline's first segment. If a second
promotion has renamed that file to *.partial, PostgreSQL reports it as removed, for ever.
"""

from __future__ import annotations

import shutil
from pathlib import Path

from . import patroni
from .system import PGDATA, log, run


def is_first_of_its_timeline(partial: Path) -> bool:
    """Return whether a segment contains its timeline's start, which ends the history file."""
    history = partial.with_name(f"{partial.name[:8]}.history")
    if not history.exists():
        return False
    high, low = history.read_text().strip().splitlines()[-1].split()[1].split("/")
    return partial.stem[8:] == f"{int(high, 16):08X}{int(low, 16) // partial.stat().st_size:08X}"


def provide_renamed_segments() -> None:
    folder = PGDATA / "pg_wal"
    missing = [one for one in folder.glob("*.partial") if not one.with_suffix("").exists()]
    for partial in missing:
        if partial.stat().st_size and is_first_of_its_timeline(partial):
            if not patroni.passes("/primary"):  # on a replica, pg_rewind may be writing here
                return
            # PostgreSQL would recycle two links to one file as two segments, so this is a copy.
            unfinished = folder / "xlogtemp.pgcluster"
            shutil.copyfile(partial, unfinished)
            (folder / f"archive_status/{partial.stem}.done").touch()  # it is not to be archived
            run("sync", unfinished, folder / "archive_status")
            unfinished.rename(partial.with_suffix(""))
            log(f"{partial.stem} is available to the replicas again")
