"""Create extensions for a database's owner, also those that need a superuser."""

from __future__ import annotations

import contextlib
import difflib
from collections.abc import Iterable
from dataclasses import dataclass

from .sql import Session, quoted
from .system import ClusterError

_AVAILABLE = """
SELECT name, coalesce(schema, 'public'), superuser AND NOT trusted, coalesce(requires, '{}')::text[]
FROM pg_available_extension_versions JOIN pg_available_extensions USING (name)
WHERE version = default_version
"""
_INSTALLED = """
SELECT extname, nspname, pg_get_userbyid(extowner)
FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
WHERE extname <> 'plpgsql' ORDER BY e.oid
"""
# PostgreSQL has no ALTER EXTENSION OWNER. The result equals a trusted extension: the role owns the
# extension, and the superuser owns its functions and types.
_SET_OWNER = """
WITH changed AS (
  UPDATE pg_extension SET extowner = %s::regrole WHERE extname = %s
  RETURNING tableoid AS class, oid, extowner
)
INSERT INTO pg_shdepend
SELECT d.oid, class, changed.oid, 0, 'pg_authid'::regclass, extowner, 'o'
FROM changed, pg_database d WHERE datname = current_database()
"""
_DATA_TABLES = """
SELECT c.oid::regclass, relkind = 'S'
FROM pg_extension JOIN pg_class c ON c.oid = ANY (extconfig) WHERE extname = %s
"""
SUPERUSER = "postgres"


@dataclass(frozen=True)
class Extension:
    name: str
    schema: str
    needs_superuser: bool
    requires: list[str]


@dataclass(frozen=True)
class Installed:
    schema: str
    owner: str


def installed(session: Session) -> dict[str, Installed]:
    return {name: Installed(schema, owner) for name, schema, owner in session.run(_INSTALLED)}


def resolve(primary: Session, database: str, names: Iterable[str]) -> list[Extension]:
    """Return the extensions, each after those that it requires. Raises ClusterError."""
    available = {row[0]: Extension(*row) for row in primary.run(_AVAILABLE)}
    ordered: dict[str, Extension] = {}

    def add(name: str) -> None:
        if name not in available:
            similar = difflib.get_close_matches(name, available, n=1, cutoff=0.8)
            raise ClusterError(
                f"database {database}: PostgreSQL's image has no extension {name}. "
                + (f"Did you mean {similar[0]}? " if similar else "")
                + "Correct the name, or add its Debian package to postgres_env.PACKAGES and "
                "release the stack postgres with a new tag."
            )
        for required in available[name].requires:
            add(required)
        ordered[name] = available[name]

    for name in names:
        add(name)
    ordered.pop("plpgsql", None)  # every database has it
    return list(ordered.values())


def create(session: Session, extension: Extension, schema: str, owner: str) -> None:
    """Create an extension, and its schema if necessary, with the least rights that suffice."""
    if not session.run("SELECT 1 FROM pg_namespace WHERE nspname = %s", schema):
        session.run(f"CREATE SCHEMA {quoted(schema)} AUTHORIZATION pg_database_owner")
    creator = SUPERUSER if extension.needs_superuser else owner
    try:
        with _session_for(session, extension) as creating:
            creating.run(
                f"SET LOCAL ROLE {quoted(creator)};"
                f"CREATE EXTENSION {quoted(extension.name)} SCHEMA {quoted(schema)}"
            )
    except ClusterError as error:
        raise ClusterError(f"PostgreSQL cannot create {extension.name}: {error}") from None
    if creator != owner:
        transfer(session, extension.name, owner)


def _session_for(
    session: Session, extension: Extension
) -> contextlib.AbstractContextManager[Session]:
    """The geocoder's script looks for PostGIS in the search_path of the session's start."""
    if extension.name != "postgis_tiger_geocoder":
        return contextlib.nullcontext(session)
    database = session.value("SELECT current_database()")
    return Session(session.host, database, schema=installed(session)["postgis"].schema)


def transfer(session: Session, name: str, owner: str) -> None:
    """Give the superuser's extension to a role. Dumps comment on it, and fill its tables."""
    for table, is_sequence in session.run(_DATA_TABLES, name):
        # The right TRIGGER would let the role's code run as the superuser.
        rights = "ALL" if is_sequence else "SELECT, INSERT, UPDATE, DELETE"
        session.run(f"GRANT {rights} ON {table} TO {quoted(owner)}")
    session.run(_SET_OWNER, quoted(owner), name)


def data_tables(session: Session, name: str) -> list[str]:
    """Return the quoted names of an extension's tables for users' rows, such as spatial_ref_sys."""
    return [table for table, _is_sequence in session.run(_DATA_TABLES, name)]


def provide(host: str, database: str, wanted: list[Extension], dry: bool) -> list[str]:
    """Give a database's role these extensions, and return the names of those that it lacked."""
    lacked = []
    with Session(host, database) as session:
        found = installed(session)
        for extension in wanted:
            present = found.get(extension.name)
            if present and present.owner != SUPERUSER:
                continue
            lacked.append(extension.name)
            if dry:
                continue
            if present:
                transfer(session, extension.name, database)
            else:
                create(session, extension, extension.schema, database)
    return lacked
