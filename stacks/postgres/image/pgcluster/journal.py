"""Restore points and the results of backups and drills, in the database postgres."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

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
