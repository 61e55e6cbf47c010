"""Replay WAL in a server that neither Patroni nor the applications can see."""

from __future__ import annotations

import contextlib
import re
import shutil
import subprocess
import time
from pathlib import Path

from .settings import Settings
from .sql import Session
from .system import RUNTIME, VOLUME, ClusterError, reporting, run

SOCKETS = RUNTIME / "scratch"
_LOG = VOLUME / "recovery.log"
_HIDDEN = (
    "listen_addresses=",
    f"unix_socket_directories={SOCKETS}",
    f"hba_file={SOCKETS}/pg_hba.conf",
    "restore_command=fetch-wal %f %p",
    "hot_standby=off",
    "synchronous_standby_names=",
    "wal_keep_size=0",
    "max_logical_replication_workers=0",  # a subscription would take the primary's changes
    "autovacuum=off",
    "huge_pages=off",
    "logging_collector=off",
    "log_destination=stderr",
)
# The timeline of data that is thrown away must never reach the repository.
DISPOSABLE = ("archive_mode=off", "fsync=off", "shared_buffers=32MB", "max_wal_size=128MB")
# Without a command, the new timeline's WAL waits until Patroni runs the server.
LASTING = ("archive_mode=on", "archive_command=", "shared_buffers=64MB", "max_wal_size=512MB")


def start(folder: Path, *options: str) -> Session:
    """Start a server on stopped data, and return a session once its recovery has ended."""
    SOCKETS.mkdir()
    logins = "local all postgres peer\nlocal sameuser all scram-sha-256\n"
    (SOCKETS / "pg_hba.conf").write_text(logins)
    (folder / "postmaster.pid").unlink(missing_ok=True)
    # The backup's configuration may name a library that the image no longer has.
    libraries = Settings.read().parameters.get("shared_preload_libraries", "")
    options = (*_HIDDEN, f"shared_preload_libraries={libraries}", *options)
    with _LOG.open("w") as output:
        command = ["postgres", "-D", str(folder), *(f"--{option}" for option in options)]
        server = subprocess.Popen(command, stdout=output, stderr=output)
    with reporting("replaying the WAL", _last_segment):
        while server.poll() is None:
            with contextlib.suppress(FileNotFoundError):
                if "ready" in (folder / "postmaster.pid").read_text().split():
                    return Session(str(SOCKETS))
            time.sleep(0.1)
    lines = _log_end().splitlines()
    reasons = [line for line in lines if "FATAL" in line or "PANIC" in line]
    raise ClusterError(f"The recovery failed: {' '.join((reasons or lines)[-3:])}")


def stop(folder: Path, mode: str = "fast") -> None:
    run("pg_ctl", "stop", f"--mode={mode}", "--timeout=3600", "-D", folder)
    shutil.rmtree(SOCKETS, ignore_errors=True)


def _log_end() -> str:
    return run("tail", "--lines=50", _LOG)


def _last_segment() -> str:
    segments = re.findall(r'restored log file "(\w{24})"', _log_end())
    return f"at segment {segments[-1]}" if segments else "starting"
