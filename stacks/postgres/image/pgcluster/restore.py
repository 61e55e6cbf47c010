"""Replace one database with its earlier state, and keep the replaced one."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

from . import access, databases, journal, recovery, transfer
from .databases import COPY
from .recovery import Target
from .sql import Session, quoted
from .system import ClusterError, timestamp


def target_at(primary: Session, text: str) -> Target:
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise ClusterError(f"to_time: {text} is not a time such as 2026-05-04T13:30:00Z.") from None
    moment = moment.replace(tzinfo=moment.tzinfo or UTC)
    if moment > primary.value("SELECT now()"):
        raise ClusterError(f"to_time: {text} is in the future. A time without a zone is in UTC.")
    return Target(moment)


def target_before(primary: Session, name: str, release: int) -> Target:
    points = {number: Target(at, lsn) for number, at, lsn in journal.restore_points(primary, name)}
    if release not in points:
        raise ClusterError(
            f"before_release: {name} has no restore point for release {release}. Releases with "
            f"one: {', '.join(map(str, points)) or 'none'}. Give one of them, or a time."
        )
    return points[release]


def restore(primary: Session, name: str, target: Target) -> str:
    """Return the new name of the replaced database, or "" if there was none."""
    databases.lock(primary, name)
    with recovery.recovered(primary, target) as scratch:
        if name not in databases.names(scratch):
            raise ClusterError(f"{name} did not exist at that time. Nothing was changed.")
        transfer.check_space(scratch, name)
        if not databases.has_role(primary, name):
            verifier = scratch.value("SELECT rolpassword FROM pg_authid WHERE rolname = %s", name)
            databases.set_login(primary, name, verifier)
            access.set_limit(primary, name, access.limits(scratch)[name])
        with transfer.copied(scratch, primary, name) as incoming:
            return _swap(primary, name, incoming)


def _swap(primary: Session, name: str, incoming: str) -> str:
    """Rename both databases in one transaction."""
    replaced = primary.value("SELECT oid FROM pg_database WHERE datname = %s", name)
    kept = f"{name}{COPY}{timestamp()}" if replaced else ""
    renames = [(name, kept), (incoming, name)] if replaced else [(incoming, name)]
    script = ";".join(f"ALTER DATABASE {quoted(a)} RENAME TO {quoted(b)}" for a, b in renames)
    disconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = %s"
    # A rename blocks new sessions, and waits five seconds for the open ones to end.
    with ThreadPoolExecutor() as pool, Session(primary.host) as second:
        renaming = pool.submit(primary.run, script)
        while not renaming.done():
            second.run(disconnect, replaced)
            time.sleep(0.1)
        renaming.result()
    return kept
