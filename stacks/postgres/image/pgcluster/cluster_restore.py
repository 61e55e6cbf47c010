"""Replace all databases with their files from an earlier time, and keep the replaced files.

The primary recovers the data beside its own, and swaps the folders while Patroni is paused. The
pause lasts until the replicas have discarded their data, so that none of them takes over with it.
"""

from __future__ import annotations

import contextlib
import shutil
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from . import databases, etcd, journal, patroni, recovery, replay, space, system
from .patroni import Member, Role
from .recovery import SCRATCH, Source, Target
from .settings import Settings
from .sql import Session
from .system import PGDATA, RUNTIME, VOLUME, ClusterError, locked, log, run

RESTORED = VOLUME / "restored"
SWAPPING = VOLUME / "swapping"  # a marker, with which the member ends an interrupted swap
STEP_SECONDS = 180
_SOCKET = RUNTIME / ".s.PGSQL.5432"


@dataclass(frozen=True)
class Result:
    """The folder with the replaced files, and the databases that did not exist at the target."""

    kept: Path | None
    missing: list[str]
    replaced_at: datetime  # the last moment of the replaced data that the archive is sure to have


def check(primary: Session, target: Target) -> Source:
    if patroni.is_paused() or SWAPPING.exists():
        raise ClusterError("Patroni is paused, perhaps by another restore. Run doctor.yml.")
    _check_members()
    source = recovery.source_of(primary, target)
    present = int(primary.value("SELECT sum(pg_database_size(oid)) FROM pg_database"))
    space.check(source.backup.size, on_others=max(0, source.backup.size - present))
    return source


def _check_members() -> None:
    if sum(member.in_service for member in patroni.members()) < len(etcd.voters()):
        raise ClusterError(
            "A member is out of service, and could return with the replaced data. Repair it first: "
            "doctor.yml names it. Nothing was changed."
        )


def restore(settings: Settings, primary: Session, target: Target) -> Result:
    """Run on the primary's node. Until the swap, a failure changes nothing."""
    with locked("scratch"), locked("backup"):
        recovery.remove_scratch()
        source = check(primary, target)
        present = sorted(filter(databases.is_of_a_stack, databases.names(primary)))
        for name in present:
            databases.lock(primary, name)
        recovery.archive_now(primary)
        try:
            with recovery.start_scratch(source, *replay.LASTING) as restored:
                missing = sorted(set(present) - set(databases.names(restored)))
                restored.run("CHECKPOINT")
                replaced_at = journal.abandon_timeline(primary, restored)
            replay.stop(SCRATCH)
            recovery.archive_now(primary)
            _check_members()
            SWAPPING.touch()
            SCRATCH.rename(RESTORED)
            run("sync", VOLUME)
        finally:
            recovery.remove_scratch()
        _set_pause(True)
        return Result(_swap(settings.node), missing, replaced_at)


def resume(settings: Settings) -> None:
    """Complete a swap whose command has died, or give it up if it had not begun."""
    if SWAPPING.exists():
        with locked("scratch"):
            if not SWAPPING.exists():
                return
            if patroni.is_paused():
                _swap(settings.node)
            elif not RESTORED.exists() and patroni.primary().name != settings.node:
                # The new primary may have other data under the same timeline's number.
                patroni.request("POST", "/reinitialize", {"force": True})
            _forget()


def _forget() -> None:
    shutil.rmtree(RESTORED, ignore_errors=True)
    system.remove_durably(SWAPPING)


def _swap(node: str) -> Path | None:
    """Each step can be repeated."""
    kept = None
    others = [member for member in patroni.members() if member.name != node]
    if RESTORED.exists():
        is_paused = _wait(lambda: all(patroni.state(one.host).paused for one in patroni.members()))
        leaders = {one.name for one in patroni.members() if one.role is Role.PRIMARY}
        if not is_paused or leaders - {node}:
            _set_pause(False)
            _forget()
            raise ClusterError("A member failed during the restore. Nothing was changed.")
        log("replacing the primary's data")
        if _SOCKET.exists():
            replay.stop(PGDATA)
        kept = system.set_aside(PGDATA)
        RESTORED.rename(PGDATA)
        run("sync", VOLUME)
    if not _wait(lambda: _start_as_primary(node)):
        raise ClusterError("The restored server is not the primary yet. Its member keeps trying.")
    for member in others:
        _copy_anew(member)
    _set_pause(False)
    _forget()
    return kept


def _start_as_primary(node: str) -> bool:
    """Patroni may report a slow start as failed, so only the server's state counts."""
    if not _SOCKET.exists():
        patroni.request("POST", "/restart", {"timeout": STEP_SECONDS}, timeout=STEP_SECONDS)
    return patroni.passes("/primary") and patroni.primary().name == node


def _copy_anew(replica: Member) -> None:
    def is_requested() -> bool:
        return bool(patroni.request("POST", "/reinitialize", {"force": True}, replica.host))

    def has_discarded_its_data() -> bool:
        state = patroni.state(replica.host)
        return state.name == "creating replica" or state.timeline == patroni.state().timeline

    log(f"{replica.name} gets a new copy")
    if not (_wait(is_requested) and _wait(has_discarded_its_data)):
        log(f"{replica.name} does not respond, and follows the primary when it returns")


def _set_pause(paused: bool) -> None:
    patroni.request("PATCH", "/config", {"pause": paused or None})
    _wait(lambda: patroni.state().paused == paused)


def _wait(condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + STEP_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(ClusterError):
            if condition():
                return True
        time.sleep(0.5)
    return False
