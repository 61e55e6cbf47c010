"""Get the newest data back after members were lost. This runs before Patroni starts."""

from __future__ import annotations

import shutil

from . import disk, etcd, ownership, replay, repository, space, system
from .repository import Contents
from .settings import Settings
from .system import CATCH_UP, CREATE_POSTGRES, PGDATA, TAKE_OVER, VOLUME, ClusterError, log, run

# This folder outlives an interrupted recovery, and the next start continues with it.
WORK = VOLUME / "recovering"
DATA = WORK / "postgres"
_FETCHED = WORK / "fetched"  # has the backup's label once all its files are there
_ARCHIVE_END = WORK / "archive-end"  # has the repository's last segment at the first attempt
_RESTORED_UNTIL = DATA / "restored-until"  # has the time of the recovered data, for recover.yml


def from_repository(settings: Settings) -> bool:
    """Recover the newest data into DATA, and return False if there is no backup."""
    if settings.repository and (contents := repository.contents()).backups:
        ownership.check_confirmed()
        _check_unused(settings, contents)
        _recover(contents)
        _check_unused(settings, repository.contents())
        _ARCHIVE_END.unlink()  # from here on, this cluster writes to the archive
        return True
    if settings.restore_from:
        with repository.reading_origin(settings) as contents:
            _recover(contents)
        ownership.record_origin(settings, DATA)
    return bool(settings.restore_from)


def _check_unused(settings: Settings, contents: Contents) -> None:
    """Raise ClusterError if the archive has grown since the recovery began."""
    WORK.mkdir(exist_ok=True)
    recorded = _ARCHIVE_END.read_text() if _ARCHIVE_END.exists() else ""
    segment, _space, place = recorded.partition(" ")
    if place != settings.repository:
        _ARCHIVE_END.write_text(f"{contents.last_segment} {settings.repository}")
    elif segment != contents.last_segment:
        _FETCHED.unlink(missing_ok=True)
        raise ClusterError(
            "postgres_env.REPOSITORY: another cluster still writes there. Move the value to "
            "RESTORE_FROM, which is only read, and give REPOSITORY a new folder or none."
        )


def _recover(contents: Contents) -> None:
    lineage = contents.lineage(contents.timeline)
    backup = contents.backups_of(lineage)[-1]
    DATA.mkdir(parents=True, exist_ok=True)
    is_fetched = _FETCHED.exists() and _FETCHED.read_text() == backup.label
    if not (is_fetched and disk.is_complete(DATA)):
        _FETCHED.unlink(missing_ok=True)
        space.check(backup.size - system.used_bytes(DATA))
        repository.fetch(backup, lineage.timeline, DATA)
        _FETCHED.write_text(backup.label)
    log(f"the archive ends at segment {contents.last_segment}")
    with replay.start(DATA, *replay.LASTING) as server:
        last_commit = server.value("SELECT extract(epoch FROM pg_last_xact_replay_timestamp())")
    earlier = _RESTORED_UNTIL.read_text() if _RESTORED_UNTIL.exists() else ""
    _RESTORED_UNTIL.write_text(str(max(backup.finished, int(last_commit or 0), int(earlier or 0))))
    replay.stop(DATA)


def clean_up() -> None:
    shutil.rmtree(WORK, ignore_errors=True)
    TAKE_OVER.unlink(missing_ok=True)


def catch_up(settings: Settings) -> None:
    """Give the last surviving disk what the archive has beyond it."""
    # An earlier image ignores the marker, so the cluster may be running again.
    is_new = etcd.value(etcd.PATRONI + "initialize") is None
    if is_new and settings.repository and PGDATA.exists():
        try:
            _catch_up(repository.contents())
        except ClusterError as error:
            raise ClusterError(
                f"{error} The repository may have newer data than this disk. To continue without "
                "that data, give postgres_env.REPOSITORY a new folder."
            ) from None
    elif is_new and settings.repository and repository.backups():  # the disk had half a copy
        CREATE_POSTGRES.touch()
    system.remove_durably(CATCH_UP)
    if not CREATE_POSTGRES.exists():
        TAKE_OVER.unlink(missing_ok=True)


def _catch_up(contents: Contents) -> None:
    end = disk.wal_end()
    if not contents.backups or end.timeline > contents.timeline:
        return
    lineage = contents.lineage(contents.timeline)
    backup = contents.backups_of(lineage)[-1]
    # Before the last backup, the archive may have expired or have a failover's gap.
    if lineage.contains(end) and end.lsn >= backup.start_lsn:
        log(f"continuing from this disk; the archive ends at segment {contents.last_segment}")
        (PGDATA / "recovery.signal").touch()
        (PGDATA / "standby.signal").unlink(missing_ok=True)
        timeline = f"recovery_target_timeline={lineage.timeline}"
        replay.start(PGDATA, *replay.LASTING, timeline).close()
        replay.stop(PGDATA)
    else:
        log("the repository has newer data than this disk")
        space.check(backup.size)
        CREATE_POSTGRES.touch()
        run("sync", VOLUME)
        system.set_aside(PGDATA)
