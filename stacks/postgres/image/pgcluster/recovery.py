"""Recover the repository's data in a temporary server beside this member."""

from __future__ import annotations

import contextlib
import shutil
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime

from . import repository
from .sql import Session
from .system import RUNTIME, VOLUME, ClusterError, locked, run

SCRATCH = VOLUME / "scratch"
SOCKETS = RUNTIME / "scratch"
ARCHIVE_SECONDS = 90
SPARE_BYTES = 512 * 2**20


@dataclass(frozen=True)
class Target:
    """A moment to recover to. A WAL position, if given, is exact and takes precedence."""

    at: datetime
    lsn: str = ""

    def options(self) -> tuple[str, str]:
        if self.lsn:
            return "--type=lsn", f"--target={self.lsn}"
        return "--type=time", f"--target={self.at.astimezone(UTC):%Y-%m-%d %H:%M:%S.%f}+00"


def check_space(needed: int) -> None:
    if (lacking := needed + SPARE_BYTES - shutil.disk_usage(VOLUME).free) > 0:
        raise ClusterError(f"The member's disk lacks {lacking // 2**20 + 1} MiB. Free that space.")


def check_target(target: Target) -> None:
    """Raise ClusterError unless a backup precedes the target, and fits on the disk."""
    backups = repository.backups()
    if not backups:
        raise ClusterError("The repository has no backup yet. doctor.yml says why.")
    if target.at.timestamp() < backups[0].finished:
        raise ClusterError(f"The backups begin at {backups[0].first_target}. Give a later target.")
    check_space(max(backup.size for backup in backups))


def _archive_now(primary: Session) -> None:
    """Wait until the archive has a commit of this moment: a recovery stops at a later commit."""
    primary.run("SELECT pg_logical_emit_message(true, 'pgcluster', '')")
    segment = primary.value("SELECT pg_walfile_name(pg_switch_wal() - 1)")
    for _attempt in range(ARCHIVE_SECONDS):
        if primary.value("SELECT last_archived_wal >= %s FROM pg_stat_archiver", segment):
            return
        time.sleep(1)
    raise ClusterError("The primary cannot archive its WAL. See the logs of the stack postgres.")


def remove_scratch() -> None:
    """Stop and remove the temporary server, also that of an interrupted command."""
    if SOCKETS.exists():  # else its process ID is from an earlier container
        with contextlib.suppress(ClusterError):
            run("pg_ctl", "stop", "--mode=immediate", "-D", SCRATCH)
    for folder in (SCRATCH, SOCKETS):
        shutil.rmtree(folder, ignore_errors=True)


def _start_scratch() -> Session:
    options = (
        "listen_addresses=",
        f"unix_socket_directories={SOCKETS}",
        f"hba_file={SCRATCH}/pg_hba.conf",
        "archive_mode=off",  # its timeline must never reach the repository
        "hot_standby=off",
        "synchronous_standby_names=",
        "shared_buffers=32MB",
        "max_wal_size=128MB",
        "wal_keep_size=0",
        "max_logical_replication_workers=0",  # a subscription would take the primary's changes
        "autovacuum=off",
        "fsync=off",
        "logging_collector=off",
    )
    SOCKETS.mkdir()
    logins = "local all postgres peer\nlocal sameuser all scram-sha-256\n"
    (SCRATCH / "pg_hba.conf").write_text(logins)
    log = SCRATCH / "recovery.log"
    with log.open("w") as output:
        command = ["postgres", "-D", str(SCRATCH), *(f"--{option}" for option in options)]
        server = subprocess.Popen(command, stdout=output, stderr=output)
    while server.poll() is None:
        time.sleep(1)
        with contextlib.suppress(ClusterError):
            run("pg_isready", "--host", SOCKETS)
            break
    else:
        lines = log.read_text(errors="replace").splitlines()
        reasons = [line for line in lines if "FATAL" in line and "database system is" not in line]
        raise ClusterError(f"The recovery failed: {' '.join((reasons or lines)[-3:])}")
    return Session(str(SOCKETS))


@contextlib.contextmanager
def recovered(primary: Session, target: Target) -> Iterator[Session]:
    """Yield a session of a temporary server that has all databases as they were at the target."""
    with locked("scratch"):
        remove_scratch()
        check_target(target)
        _archive_now(primary)
        try:
            run(
                *(*repository.RESTORE, repository.FETCH_WAL, f"--pg1-path={SCRATCH}"),
                *(*target.options(), "--target-action=promote"),
            )
            with _start_scratch() as session:
                yield session
        finally:
            remove_scratch()
