"""Recognize databases by their files, and tell when only a copy of a running one was saved."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from . import database_headers, sqlite_files
from .database_headers import LIKELY_NAME
from .system import STATE

UNPROVEN = STATE / "unproven.json"  # module_utils/backup/node_program.py reads it for the doctor
# The backup copies SQLite consistently, and Redis renames each snapshot when it is complete.
SAFE_KINDS = ("SQLite", database_headers.SNAPSHOT)
PAGE = 4096


@dataclass(frozen=True)
class Unproven:
    """A volume with the files of running databases. `changed` tells if they did during the copy."""

    name: str
    problem: str
    remedy: str
    changed: bool

    @classmethod
    def of(cls, volume: str, kinds: Collection[str], changed: bool) -> Unproven:
        state = "changed during the copy, so it may not open" if changed else "were at rest"
        problem = f"a running database ({', '.join(kinds)}) got no dump. Its files {state}"
        remedy = 'Dump it with a `before` command: "Back up a database" in docs/backups.md.'
        return cls(volume, problem, remedy, changed)


def databases_below(root: Path, skipped: Sequence[Path] = ()) -> dict[Path, str]:
    """Return the kind of each database at or below `root`, by its file or folder."""
    kinds = {}
    for path, size in sqlite_files.files_below(root, skipped):
        name = os.path.basename(path)
        if not (size and (size % PAGE == 0 or LIKELY_NAME.search(name))):
            continue
        if known := database_headers.recognise(name, database_headers.read_head(path)):
            place = [Path(path), *Path(path).parents][known.up]
            kinds[place if place.is_relative_to(root) else root] = known.kind
    return kinds


def at_risk(kinds: Mapping[Path, str]) -> dict[Path, str]:
    return {place: kind for place, kind in kinds.items() if kind not in SAFE_KINDS}


def is_shut_down(place: Path, kind: str) -> bool:
    """Whether these are the files of a stopped PostgreSQL, such as pg_upgrade leaves behind."""
    return kind == "PostgreSQL" and not (place / "postmaster.pid").exists()


def fingerprint(places: Collection[Path]) -> int:
    """Return a number that changes with each write to the files at or below these places."""
    total = 0
    for place in places:
        for path, size in sqlite_files.files_below(place, ()):
            with contextlib.suppress(OSError):
                total += hash((path, size, os.lstat(path).st_ctime_ns))
    return total
