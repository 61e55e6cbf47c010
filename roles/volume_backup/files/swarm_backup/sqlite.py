"""Copy SQLite databases consistently, and check restored ones."""

from __future__ import annotations

import contextlib
import os
import shutil
import sqlite3
import time
from pathlib import Path

from .capacity import need_space
from .sqlite_files import SIDE_FILES, State, connect, header_of, settle, state
from .system import BackupError, run

# The header is described in https://www.sqlite.org/fileformat2.html
WAL_FLAG, WRITER_VERSION = slice(18, 19), slice(96, 100)
# The errors of a check that needs the application's functions, or the features of a newer SQLite.
OF_APPLICATION = ("no such ", "unknown function")
OF_NEWER_VERSION = (
    "malformed database schema",
    "malformed JSON",
    "JSON path error",
    "unrecognized option",
    "invalid fts5 file format",
)
LOCK_WAIT, COPY_WAIT = 5, 120  # seconds


def last_write(files: State) -> float:
    """Return when one of the files was last written, in seconds since 1970."""
    return max((one[0] for one in files.values()), default=0) / 1e9


def uses_wal(database: Path) -> bool:
    return header_of(database)[WAL_FLAG] != b"\1"


def _copy_file(source: str, target: str) -> None:
    # Closing a file ends all of a process's locks on it, so another process copies it.
    code, _output, errors = run(["cp", "-PT", "--reflink=auto", source, target], None)
    if code:
        raise OSError(errors.strip())


def _copy_locked(database: Path, copy: Path) -> None:
    """Copy within a read transaction. Without WAL, writers wait for it. Raises sqlite3.Error."""
    # A connection that may write would roll back or checkpoint the application's files.
    with connect(database, "ro") as source:
        source.execute("BEGIN")
        end = time.monotonic() + LOCK_WAIT
        while True:
            try:
                source.execute("PRAGMA schema_version").fetchall()
                break
            except sqlite3.OperationalError as error:
                if "locked" not in str(error) or time.monotonic() > end:
                    raise
                time.sleep(0.001)  # SQLite's own pauses miss the gaps of a busy writer
        # SQLite's backup function is slower, which waiting writers would notice.
        _copy_file(str(database), str(copy))
        # Meanwhile a checkpoint can write only pages that stay in the WAL. A WAL whose pages were
        # all in the database can start anew, once.
        for _try in range(3):
            Path(f"{copy}-wal").unlink(missing_ok=True)
            if header := _wal_header(database):
                _copy_file(f"{database}-wal", f"{copy}-wal")
            if header == _wal_header(database):
                return
        raise sqlite3.OperationalError("its WAL starts anew all the time")


def _wal_header(database: Path) -> bytes:
    """A WAL only grows until it gets a new header."""
    try:
        return header_of(f"{database}-wal")[:32]
    except FileNotFoundError:
        return b""


def _base(database: Path) -> tuple[State, bytes]:
    """Return what must not change during a copy without a lock."""
    files = state(database)
    files.pop("-wal", None)
    return files, _wal_header(database)


def _copy_still(database: Path, copy: Path) -> bool:
    """Copy the files without a lock. Return False if they changed meanwhile."""
    before = files, wal = _base(database)
    if abs(time.time() - last_write(files)) < 2:
        time.sleep(0.02)  # a further write within one tick of the clock would go unnoticed
    for suffix in [*files, *(["-wal"] if wal else [])]:
        if _base(database) != before:
            return False
        _copy_file(f"{database}{suffix}", f"{copy}{suffix}")
    return _base(database) == before


def copy_of(database: Path, copy: Path, is_remote: bool, can_lock: bool = True) -> bool:
    """Make one file with the committed data, and the database's owner and mode.

    With `is_remote` its users may run on another node, whose WAL index this one cannot share.
    Without `can_lock`, the copy is repeated until no write has overlapped it.
    Return False if the database was deleted. Raises BackupError, OSError.
    """
    end, problem = time.monotonic() + COPY_WAIT, "it changes all the time"
    while time.monotonic() < end:
        for suffix in ("", *SIDE_FILES):
            Path(f"{copy}{suffix}").unlink(missing_ok=True)
        if "" not in (files := state(database)):
            return False
        need_space(sum(one[2] for one in files.values()), copy.parent)
        try:
            owner = database.stat()
            # Without its index, a database in WAL mode is unused, or has an exclusive user.
            is_open = os.path.exists(f"{database}-shm") and not is_remote
            locks = can_lock and (is_open or not uses_wal(database))
            if not _copy(database, copy, locks):
                continue
            settle(copy)
            os.chown(copy, owner.st_uid, owner.st_gid, follow_symlinks=False)
            shutil.copystat(database, copy, follow_symlinks=False)
            return True
        except (OSError, sqlite3.Error) as error:
            problem = str(error)
            if state(database) == files:
                break
    raise BackupError(problem)


def _copy(database: Path, copy: Path, can_lock: bool) -> bool:
    if can_lock:
        # An exclusive lock, read-only storage or a crashed writer's journal can prevent this.
        with contextlib.suppress(sqlite3.Error):
            _copy_locked(database, copy)
            return True
        Path(f"{copy}-wal").unlink(missing_ok=True)
    return _copy_still(database, copy)


def _first_fault(database: Path, pragma: str) -> str:
    """Return what a check finds or why it fails, or "" for an intact database."""
    try:
        with connect(database, "rw") as connection:
            # A constraint may depend on the time, or on the application's functions.
            connection.execute("PRAGMA ignore_check_constraints = ON")
            [(result,)] = connection.execute(f"PRAGMA {pragma}(1)").fetchall()
    except sqlite3.Error as error:
        return str(error)
    return "" if result == "ok" else " ".join(result.split())


def check(database: Path) -> str:
    """Check the integrity. Return why the check is incomplete, or "". Raises BackupError."""
    writer = int.from_bytes(header_of(database)[WRITER_VERSION], "big")
    is_newer = (writer // 10**6, writer // 1000 % 1000) > sqlite3.sqlite_version_info[:2]
    excuses = (*OF_APPLICATION, *(OF_NEWER_VERSION if is_newer else ()))
    if not (fault := _first_fault(database, "integrity_check")):
        return ""
    # A newer SQLite may compute other values for an index. The quick check omits those values.
    if not (is_newer or any(text in fault for text in excuses)):
        raise BackupError(fault)
    quick_fault = _first_fault(database, "quick_check")
    if quick_fault and not any(text in quick_fault for text in excuses):
        raise BackupError(quick_fault)
    return f"a newer SQLite wrote it: {fault}" if is_newer else fault
