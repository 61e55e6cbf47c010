# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn an entry of a snapshot into data that its application can open.

A snapshot has an idle database as plain files, whose last commits may be only in a journal, and a
server's data as a dump. So every way out of a snapshot ends with `make_usable`.

The backup program runs this file too.
"""

from __future__ import annotations

import contextlib
import os
import re
import sqlite3
from collections.abc import Callable, Iterable
from pathlib import Path

from . import sqlite_files
from .sqlite_files import JOURNAL_MAGICS, MAGIC

DUCKDB, DUCKDB_WAL = re.compile(rb"(?s).{8}DUCK"), ".wal"
# The endings of the files beside a database. The journals have committed transactions.
JOURNALS = (*sqlite_files.JOURNALS, DUCKDB_WAL)
SIDE_FILES = (*sqlite_files.SIDE_FILES, DUCKDB_WAL)


def make_usable(root: Path, load_dump: Callable[[Path], None] | None = None) -> dict[Path, str]:
    """Apply the journals at or below `root`, and call `load_dump` with it if the entry has a dump.

    Return why some databases keep their journals. A damaged or encrypted database must not prevent
    the restore of the rest.
    """
    paths: Iterable[str] = (path for path, _size in sqlite_files.files_below(root, ()))
    if root.is_file():
        paths = [f"{root}{suffix}" for suffix in SIDE_FILES if os.path.exists(f"{root}{suffix}")]
    problems = {}
    for database in map(Path, sorted(set(filter(None, map(database_of, paths))))):
        try:
            if (head := _head(database)).startswith(MAGIC):
                sqlite_files.settle(database)
            elif DUCKDB.match(head) and _head(f"{database}{DUCKDB_WAL}"):
                problems[database] = "only DuckDB can apply it"
            elif head and has_journal(database):
                problems[database] = "the database is encrypted or damaged"
        except (sqlite3.Error, OSError) as error:
            problems[database] = str(error)
    if load_dump:
        load_dump(root)
    return problems


def database_of(path: str) -> str:
    """Return the path that a side file's name points to, or "" for any other name."""
    stem = next((path[: -len(suffix)] for suffix in SIDE_FILES if path.endswith(suffix)), "")
    return stem if os.path.basename(stem).strip(".") else ""


def starts_a_database(head: bytes) -> bool:
    return head.startswith(MAGIC) or bool(DUCKDB.match(head))


def has_journal(path: Path) -> bool:
    """Whether a journal of SQLite lies beside a path. It also marks an encrypted database."""
    return any(_head(f"{path}{end}").startswith(JOURNAL_MAGICS) for end in sqlite_files.JOURNALS)


def is_database(path: Path) -> bool:
    """Whether the side files of a file belong to it, so that those of another time damage it."""
    return bool(head := _head(path)) and (starts_a_database(head) or has_journal(path))


def _head(path: Path | str) -> bytes:
    """Return the first bytes of a regular file, and none for anything else."""
    with contextlib.suppress(OSError):
        if os.path.isfile(path):
            return sqlite_files.header_of(path)
    return b""
