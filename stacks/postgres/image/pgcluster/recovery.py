"""Recover the repository's data in a temporary server beside this member."""

from __future__ import annotations

import contextlib
import shutil
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime

from . import journal, replay, repository, space
from .lineage import lsn
from .replay import SOCKETS
from .repository import Backup
from .sql import Session
from .system import VOLUME, ClusterError, locked, log

SCRATCH = VOLUME / "scratch"
ARCHIVE_SECONDS = 90


@dataclass(frozen=True)
class Target:
    """A moment to recover to. A WAL position, if given, is exact and takes precedence."""

    at: datetime
    lsn: str = ""

    def options(self) -> tuple[str, str]:
        if self.lsn:
            return "--type=lsn", f"--target={self.lsn}"
        return "--type=time", f"--target={self.at.astimezone(UTC):%Y-%m-%d %H:%M:%S.%f}+00"

    def follows(self, backup: Backup) -> bool:
        if self.lsn:
            return backup.end.lsn <= lsn(self.lsn)
        return backup.finished + 1 <= self.at.timestamp()  # a backup's times are rounded down


@dataclass(frozen=True)
class Source:
    """The backup and the timeline that lead to a target."""

    target: Target
    backup: Backup
    timeline: int


def source_of(primary: Session, target: Target) -> Source:
    """Choose within this cluster's history: the repository may have other timelines too."""
    contents = repository.contents()
    if not contents.backups:
        raise ClusterError("The repository has no backup yet. doctor.yml says why.")
    backups, timeline = contents.backups, journal.timeline_at(primary, target.at)
    if target.at.timestamp() >= backups[0].finished:
        backups = contents.backups_of(contents.lineage(timeline))
        if earlier := list(filter(target.follows, backups)):
            return Source(target, earlier[-1], timeline)
    raise ClusterError(f"The backups begin at {backups[0].first_target}. Give a later target.")


def archive_now(primary: Session) -> None:
    """Wait until the archive has a commit of this moment: a recovery stops at a later commit."""
    primary.run("SELECT pg_logical_emit_message(true, 'pgcluster', '')")
    segment = primary.value("SELECT pg_walfile_name(pg_switch_wal() - 1)")
    for _attempt in range(ARCHIVE_SECONDS * 5):
        if primary.value("SELECT last_archived_wal >= %s FROM pg_stat_archiver", segment):
            return
        time.sleep(0.2)
    raise ClusterError("The primary cannot archive its WAL. See the logs of the stack postgres.")


def remove_scratch() -> None:
    """Stop and remove the temporary server, also that of an interrupted command."""
    if SOCKETS.exists():  # else its process ID is from an earlier container
        with contextlib.suppress(ClusterError):
            replay.stop(SCRATCH, "immediate")
    for folder in (SCRATCH, SOCKETS):
        shutil.rmtree(folder, ignore_errors=True)


def start_scratch(source: Source, *options: str) -> Session:
    target = (*source.target.options(), "--target-action=promote")
    repository.fetch(source.backup, source.timeline, SCRATCH, *target)
    return replay.start(SCRATCH, *options)


def check(primary: Session, target: Target, copied: int = 0) -> Source:
    """Check the target and the disks. `copied` is today's size of a database to restore."""
    source = source_of(primary, target)
    copied = min(copied, source.backup.size)
    space.check(source.backup.size + 3 * copied, on_others=2 * copied)
    return source


@contextlib.contextmanager
def recovered(primary: Session, target: Target, copied: int = 0) -> Iterator[Session]:
    """Yield a session of a temporary server that has all databases as they were at the target."""
    with locked("scratch"):
        remove_scratch()
        source = check(primary, target, copied)
        try:
            archive_now(primary)
        except ClusterError as error:  # PostgreSQL fails by itself if it cannot reach the target
            log(f"{error} Trying with what the archive has.")
        try:
            with start_scratch(source, *replay.DISPOSABLE) as session:
                yield session
        finally:
            remove_scratch()
