"""Read how far this member's data has come, without a running server."""

from __future__ import annotations

import functools
import re
from pathlib import Path

from . import wal
from .lineage import Lineage, Position, lsn, timeline_of
from .system import PGDATA, run


def initdb_options() -> list[str]:
    """The builtin collation never changes with the C library, so no image can break indexes."""
    locale = ["encoding=UTF8", "locale-provider=builtin", "locale=C.UTF-8"]
    return [*locale, f"wal-segsize={wal.NEW_SEGMENT_MIB}", "data-checksums"]


def is_complete(folder: Path) -> bool:
    """pg_control is the last file of a copy."""
    return (folder / "global/pg_control").exists()


def _control(folder: Path = PGDATA) -> dict[str, str]:
    return dict(re.findall(r"(.+?): +(.*)", run("pg_controldata", folder)))


def identifier(folder: Path) -> str:
    return _control(folder)["Database system identifier"]


@functools.cache
def segment_bytes() -> int:
    return int(_control()["Bytes per WAL segment"])


def checkpoint() -> Position:
    control = _control()
    timeline = int(control["Latest checkpoint's TimeLineID"])
    return Position(timeline, lsn(control["Latest checkpoint location"]))


def wal_end() -> Position:
    """Return a position within the last record on this disk."""
    folder, last = PGDATA / "pg_wal", checkpoint()
    timeline = max([last.timeline, *(timeline_of(one.name) for one in folder.glob("0" + "?" * 23))])
    start = last.lsn
    if timeline != last.timeline:
        history = (folder / f"{timeline:08X}.history").read_text()
        start = max(Lineage.parse(timeline, history).forks.values())
    options = (f"--timeline={timeline}", f"--start={start >> 32:X}/{start & 0xFFFFFFFF:X}")
    # pg_waldump always fails at the end of the WAL.
    line = run("sh", "-c", 'pg_waldump "$@" | tail -n 1', "sh", f"--path={folder}", *options)
    found = re.search(r"lsn: (\w+/\w+)", line)
    return Position(timeline, lsn(found[1]) + 1 if found else start)
