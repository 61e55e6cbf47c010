"""Prove the backups: restore each database as a real restore does, but in the temporary server."""

from __future__ import annotations

import time

from . import databases, journal, patroni, recovery, restore, sql, transfer
from .journal import Chore, LastResult
from .patroni import Member, Role
from .repository import DAY
from .settings import Settings
from .sql import Session
from .system import ClusterError, log, run

AFTER_BACKUP_SECONDS = 600


def node(members: list[Member]) -> str:
    """Return the node for a drill: a replica's if one is in service, else the primary's."""
    serving = sorted((one.role is Role.PRIMARY, one.name) for one in members if one.in_service)
    return serving[0][1] if serving else ""


def drill(primary: Session) -> list[str]:
    """Restore all databases to this moment, and record the result. Return their names."""
    with (
        journal.recording(primary, Chore.DRILL),
        recovery.recovered(primary, restore.target_now(primary)) as scratch,
    ):
        found = sorted(name for name in databases.names(scratch) if not transfer.is_partial(name))
        if errors := [error for name in found if (error := _error(scratch, name))]:
            raise ClusterError(" ".join(errors))
    return found


def _error(scratch: Session, name: str) -> str:
    try:
        if databases.is_of_a_stack(name) and databases.has_role(scratch, name):
            transfer.check_space(scratch, name)
            with transfer.copied(scratch, scratch, name):
                pass
        else:  # do=restore takes no kept copy and no database of an administrator
            run("pg_dump", "--no-sync", "--file=/dev/null", name, environment=scratch.environment())
    except ClusterError as error:
        return f"{name} cannot be restored: {error}"
    return ""


def is_due(backup: LastResult, last: LastResult, days: int) -> bool:
    """A drill follows a backup, because the WAL before one may have a failover's gap."""
    is_wanted = bool(last.error) or last.age is None or last.age > days * DAY
    return is_wanted and backup.age is not None and backup.age < AFTER_BACKUP_SECONDS


class Schedule:
    """Runs a due drill, once for each backup at most."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._not_before = 0.0

    def run_due(self) -> None:
        if time.monotonic() < self._not_before or node(patroni.members()) != self._settings.node:
            return
        with sql.on_primary() as primary:
            backup, last = (journal.last_result(primary, chore) for chore in Chore)
            if is_due(backup, last, self._settings.drill_days):
                self._not_before = time.monotonic() + AFTER_BACKUP_SECONDS
                log(f"the drill has restored {len(drill(primary))} databases")
