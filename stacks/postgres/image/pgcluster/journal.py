"""Restore points, past timelines and the results of chores, in the database postgres."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

from .lineage import timeline_of
from .sql import Session
from .system import ClusterError


class Chore(StrEnum):
    BACKUP = "backup"
    DRILL = "drill"


@dataclass(frozen=True)
class LastResult:
    """The seconds since the last success, and the error of a later attempt."""

    age: int | None = None
    error: str = ""


def create_tables(primary: Session) -> None:
    # A restored cluster still names the replicas that it had.
    primary.run("SET synchronous_commit = local")
    primary.run(
        "CREATE TABLE IF NOT EXISTS public.restore_points "
        "(database text, release integer, lsn pg_lsn, at timestamptz DEFAULT clock_timestamp());"
        "CREATE TABLE IF NOT EXISTS public.chores "
        "(name text PRIMARY KEY, succeeded timestamptz, error text DEFAULT '');"
        "INSERT INTO public.chores VALUES ('backup'), ('drill') ON CONFLICT DO NOTHING"
    )


def set_restore_point(primary: Session, database: str, release: int) -> None:
    statement = "INSERT INTO public.restore_points VALUES (%s, %s, pg_create_restore_point(%s))"
    primary.run(statement, database, release, f"{database} {release}")


def restore_points(primary: Session, database: str) -> list[tuple[int, datetime, str]]:
    """Return (release, time, WAL position), oldest first."""
    statement = "SELECT release, at, lsn FROM public.restore_points WHERE database = %s ORDER BY at"
    return primary.run(statement, database)


def _timelines(primary: Session) -> list[tuple[int, datetime]]:
    """Return the timelines that restores have abandoned, then the current one, with their ends."""
    ((segment, now),) = primary.run("SELECT pg_walfile_name(pg_current_wal_lsn()), now()")
    has_table = primary.value("SELECT to_regclass('public.abandoned_timelines')")
    past = primary.run("TABLE public.abandoned_timelines ORDER BY ended") if has_table else []
    return [*past, (timeline_of(segment), now)]


def timeline_at(primary: Session, moment: datetime) -> int:
    """Return the timeline whose history has what the applications saw at a moment."""
    *past, (current, _now) = _timelines(primary)
    return next((timeline for timeline, ended in past if moment <= ended), current)


def abandon_timeline(primary: Session, successor: Session) -> datetime:
    """Record the primary's timelines in the data that replaces it, and return their end."""
    successor.run(
        "DROP TABLE IF EXISTS public.abandoned_timelines;"
        "CREATE TABLE public.abandoned_timelines (timeline integer, ended timestamptz)"
    )
    rows = _timelines(primary)
    for row in rows:
        successor.run("INSERT INTO public.abandoned_timelines VALUES (%s, %s)", *row)
    return rows[-1][1]


@contextlib.contextmanager
def recording(primary: Session, chore: Chore) -> Iterator[None]:
    try:
        yield
    except ClusterError as error:
        primary.run("UPDATE public.chores SET error = %s WHERE name = %s", str(error), chore.value)
        raise
    statement = "UPDATE public.chores SET error = '', succeeded = now() WHERE name = %s"
    primary.run(statement, chore.value)


def last_result(primary: Session, chore: Chore) -> LastResult:
    statement = (
        "SELECT extract(epoch FROM now() - succeeded)::int, error "
        "FROM public.chores WHERE name = %s"
    )
    return LastResult(*primary.run(statement, chore.value)[0])
