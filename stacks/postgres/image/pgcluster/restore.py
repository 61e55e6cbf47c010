"""Replace one database with an earlier state of it or of another, and keep the replaced one."""

from __future__ import annotations

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

from . import access, databases, journal, loadable, recovery, transfer
from .databases import COPY
from .recovery import Target
from .sql import Session, quoted
from .system import ClusterError, timestamp

# `volume load` marks each database that it fills with this SQL comment.
_SAMPLE = "filled by volume load"
_COMMENT = "SELECT shobj_description(oid, 'pg_database') FROM pg_database WHERE datname = %s"


def target_now(primary: Session) -> Target:
    return Target(*primary.run("SELECT now(), pg_create_restore_point('now')")[0])


def target_at(primary: Session, text: str) -> Target:
    if text == "now":
        return target_now(primary)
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


def restore(primary: Session, name: str, origin: str, target: Target, is_sample: bool) -> str:
    """Fill `name` from `origin`. Return the replaced database's new name, or "" without one.

    Of the samples that other samples have replaced, only the last is kept.
    """
    databases.lock(primary, name)
    with (
        recovery.recovered(primary, target, databases.size(primary, origin)) as scratch,
        contextlib.ExitStack() as cleanup,
    ):
        if origin not in databases.names(scratch):
            raise ClusterError(f"{origin} did not exist at that time. Nothing was changed.")
        transfer.check_space(scratch, origin, is_replicated=True)
        if origin != name:
            _rename(scratch, origin, name)
        if not databases.has_role(primary, name):
            verifier = scratch.value("SELECT rolpassword FROM pg_authid WHERE rolname = %s", name)
            databases.set_login(primary, name, verifier)
            access.set_limit(primary, name, access.limits(scratch)[name])
        try:
            incoming = cleanup.enter_context(transfer.copied(scratch, primary, name))
        except ClusterError as error:
            advice = _way_out(target) if origin == name else ""
            raise ClusterError(f"{error}\n{name} is unchanged. {advice}") from None
        if not is_sample:
            return swap(primary, name, incoming)
        primary.run(f"COMMENT ON DATABASE {quoted(incoming)} IS %s", _SAMPLE)
        if primary.value(_COMMENT, name) != _SAMPLE:
            return swap(primary, name, incoming)
        databases.drop(primary, f"{name}{COPY}load")
        return swap(primary, name, incoming, "load")


def _way_out(target: Target) -> str:
    return (
        "A restore of the server's files needs no dump, but takes the databases of all stacks back "
        "to that time. It keeps what it replaces: ansible-playbook playbooks/postgres.yml "
        f"-e do=restore_all -e to_time={target.at.astimezone(UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
    )


def _rename(scratch: Session, origin: str, name: str) -> None:
    """Give a database and its role another stack's name, in the temporary server."""
    old, new = quoted(origin), quoted(name)
    for present in databases.with_copies(scratch, name):
        scratch.run(f"DROP DATABASE {quoted(present)} WITH (FORCE)")
    with Session(scratch.host, origin) as source:
        source.run("SET event_triggers = off")
        if databases.has_role(source, name):
            source.run(f"REASSIGN OWNED BY {new} TO {old}; DROP OWNED BY {new}")
            source.run(f"ALTER ROLE {new} RENAME TO {quoted(name + COPY)}")
        # With these logins, the copy could write to the original's foreign servers.
        source.run("DELETE FROM pg_user_mapping")
        if source.value("SELECT to_regnamespace(%s)", old):
            path = loadable.search_path(source).partition("=")[2].replace('"$user"', old)
            source.run(
                "SELECT set_config('search_path', %s, true);"
                f"ALTER ROLE {old} IN DATABASE {old} SET search_path FROM CURRENT",
                path,
            )
    scratch.run(f"ALTER ROLE {old} RENAME TO {new}; ALTER DATABASE {old} RENAME TO {new}")


def swap(primary: Session, name: str, incoming: str, suffix: str = "") -> str:
    """Rename both databases in one transaction."""
    replaced = primary.value("SELECT oid FROM pg_database WHERE datname = %s", name)
    if f"{name}{COPY}{timestamp()}" in databases.names(primary):  # a swap of the same second
        time.sleep(1)
    kept = f"{name}{COPY}{suffix or timestamp()}" if replaced else ""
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
