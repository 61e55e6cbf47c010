# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find SQLite databases by their content, and apply their journals.

The backup program runs this file too.
"""

from __future__ import annotations

import contextlib
import os
import sqlite3
import stat
from collections.abc import Iterator, Sequence
from pathlib import Path

# The headers are described in https://www.sqlite.org/fileformat2.html
MAGIC = b"SQLite format 3\0"
# A WAL or a rollback journal begins with one of these, also if SQLCipher encrypts its database.
JOURNAL_MAGICS = tuple(map(bytes.fromhex, ("377f0682", "377f0683", "d9d505f920a163d7")))
SMALLEST_PAGE = 512
JOURNALS = ("-wal", "-journal")
SIDE_FILES = (*JOURNALS, "-shm")

State = dict[str, tuple[int, int, int, int]]


def header_of(path: Path | str) -> bytes:
    # A service may just have put a link or a pipe in the file's place.
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        return os.read(descriptor, 100)
    finally:
        os.close(descriptor)


def files_below(root: Path, skipped: Sequence[Path]) -> Iterator[tuple[str, int]]:
    """Yield the regular files with their sizes. restic reports what cannot be read."""
    if root.is_file():
        yield str(root), root.stat().st_size
    elif root not in skipped:
        folders = [str(root)]
        while folders:
            with contextlib.suppress(OSError), os.scandir(folders.pop()) as entries:
                for entry in entries:
                    try:
                        status = entry.stat(follow_symlinks=False)
                    except OSError:
                        continue
                    if stat.S_ISREG(status.st_mode):
                        yield entry.path, status.st_size
                    elif stat.S_ISDIR(status.st_mode) and Path(entry.path) not in skipped:
                        folders.append(entry.path)


def find(root: Path, skipped: Sequence[Path] = (), truncated: bool = False) -> list[Path]:
    """Return the databases at or below `root`, outside the folders `skipped`.

    A database consists of whole pages, so few files are opened, unless `truncated` ones count too.
    """
    found = []
    for path, size in files_below(root, skipped):
        if size and (truncated or not size % SMALLEST_PAGE):
            with contextlib.suppress(OSError):
                if header_of(path).startswith(MAGIC):
                    found.append(Path(path))
    return sorted(found)


def state(database: Path) -> State:
    """Return (modified, changed, size, inode) of a database and its journals, by suffix."""
    found = {}
    for suffix in ("", *JOURNALS):
        with contextlib.suppress(FileNotFoundError):
            # Only opening a file renews its cached attributes on NFS.
            flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
            descriptor = os.open(f"{database}{suffix}", flags)
            one = os.fstat(descriptor)
            os.close(descriptor)
            if one.st_size:
                found[suffix] = (one.st_mtime_ns, one.st_ctime_ns, one.st_size, one.st_ino)
    return found


def connect(database: Path, mode: str) -> contextlib.closing[sqlite3.Connection]:
    uri = f"{database.absolute().as_uri()}?mode={mode}"
    connection = sqlite3.connect(uri, uri=True, timeout=0, isolation_level=None)
    connection.text_factory = lambda text: text.decode(errors="replace")
    return contextlib.closing(connection)


def settle(database: Path) -> None:
    """Apply the journals of a database that nothing uses, and remove them. Raises sqlite3.Error."""
    if state(database).keys() - {""}:
        with connect(database, "rw") as connection:
            connection.execute("PRAGMA schema_version").fetchall()
            with contextlib.suppress(sqlite3.Error):  # this needs a schema that it can read
                connection.execute("PRAGMA synchronous = OFF")
    # SQLite removes a WAL once it has applied it. A journal that remains now is not a hot one.
    if "-wal" in state(database):
        raise sqlite3.OperationalError("its WAL cannot be applied")
    for suffix in SIDE_FILES:
        Path(f"{database}{suffix}").unlink(missing_ok=True)
