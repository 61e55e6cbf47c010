# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out whether a client has changed the copy of a moved database."""

from __future__ import annotations

from ..release.database_move import Writes
from .database_copy import Server, fingerprint_of

# A database's role has its name. Each release lets that role log in again.
_ALTER_ROLE = "SELECT format('ALTER ROLE %I {}', current_database()) \\gexec"
_SESSIONS = "FROM pg_stat_activity WHERE usename = current_database();"
_DISCONNECT = f"SELECT pg_terminate_backend(pid, 30000) {_SESSIONS}"


def is_primary(member: Server) -> bool:
    """A replica may lack the latest writes. Raises CopyError."""
    return member.rows("postgres", "SELECT pg_is_in_recovery()") == ["f"]


def lock_unless_written(primary: Server, database: str, fingerprint: str) -> Writes:
    """After the result NONE, no client can write until the next release. Raises CopyError."""
    version = int(fingerprint.partition(":")[0])

    def compare() -> Writes:
        is_same = fingerprint_of(primary.contents(database, version), version) == fingerprint
        return Writes.NONE if is_same else Writes.SOME

    # A database that is in use keeps its connections.
    if compare() is Writes.SOME:
        return Writes.SOME
    found = Writes.UNKNOWN
    try:
        primary.rows(database, _ALTER_ROLE.format("NOLOGIN"))
        primary.rows(database, _DISCONNECT)
        if not primary.rows(database, f"SELECT pid {_SESSIONS}"):
            found = compare()
    finally:
        if found is not Writes.NONE:
            primary.rows(database, _ALTER_ROLE.format("LOGIN"))
    return found
