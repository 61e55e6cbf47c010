"""Copy a database out of the temporary server with pg_dump. Restores and drills both do this."""

from __future__ import annotations

import contextlib
import itertools
import secrets
from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import IntEnum, auto

from . import databases, extensions, loadable, space
from .databases import COPY
from .recovery import SCRATCH
from .sql import Session, quoted
from .system import reporting, run

DUMP, CONTENTS = SCRATCH / "database.dump", SCRATCH / "database.list"
_INCOMING = f"{COPY}incoming"
_USED_ROLES = """
SELECT DISTINCT pg_get_userbyid(refobjid) FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
WHERE datname = %s AND refclassid = 'pg_authid'::regclass
"""
# An extension's script may create a further schema, such as PostGIS's tiger_data.
_EXTENSION_SCHEMAS = """
SELECT tableoid, oid, nspname, pg_get_userbyid(nspowner) FROM pg_namespace
WHERE oid IN (SELECT extnamespace FROM pg_extension) OR nspname = ANY (%s::text[])
"""
_NEW_SCHEMAS = "SELECT nspname FROM pg_namespace WHERE oid >= 16384 AND nspname !~ '^pg_'"
_CLOSED_SCHEMAS = """
SELECT nspname FROM pg_namespace
WHERE nspname !~ '^pg_' AND NOT has_schema_privilege(%s, oid, 'USAGE')
"""


class Phase(IntEnum):
    """The order in which a dump's entries are loaded."""

    OBJECTS = auto()
    GRANTS_AND_REFRESHES = auto()
    EVENT_TRIGGERS = auto()


@dataclass(frozen=True)
class Incoming:
    """A database that is being filled, and libpq's variables for a login with its owner's role."""

    name: str
    login: dict[str, str] = field(repr=False)


@dataclass(frozen=True)
class Entry:
    """A line of `pg_restore --list`: "NUMBER; CATALOG OID KIND SCHEMA NAME OWNER"."""

    line: str

    @property
    def source(self) -> tuple[int, ...]:
        return tuple(map(int, self.line.split()[1:3]))

    def belongs_to(self, role: str) -> bool:
        """An entry without an owner, such as a cast, counts as the role's."""
        return self.line.endswith((f" {role}", " pg_database_owner", " "))

    def phase(self, role: str) -> Phase:
        """An administrator's grants come at once, because the role's objects may need them."""
        kind = self.line.split(maxsplit=3)[3]
        if kind.startswith(("EVENT TRIGGER ", "COMMENT - EVENT TRIGGER ")):
            return Phase.EVENT_TRIGGERS
        is_own_grant = kind.startswith("ACL ") and self.belongs_to(role)
        if is_own_grant or kind.startswith(("DEFAULT ACL ", "MATERIALIZED VIEW DATA ")):
            return Phase.GRANTS_AND_REFRESHES
        return Phase.OBJECTS


def is_partial(name: str) -> bool:
    return name.endswith(_INCOMING)


def check_space(scratch: Session, name: str, is_replicated: bool = False) -> None:
    """The new database and its WAL must fit, and on this member the dump too."""
    size = databases.size(scratch, name)
    space.check(3 * size, on_others=2 * size if is_replicated else 0)


@contextlib.contextmanager
def receiving(server: Session, name: str) -> Iterator[Incoming]:
    """Yield an empty database of the role `name`. It is dropped unless it gets renamed."""
    incoming, password = name + _INCOMING, secrets.token_hex()
    login = {"PGHOST": server.host, "PGUSER": incoming, "PGPASSWORD": password}
    _discard(server, incoming)
    try:
        databases.create(server, incoming, owner=name)
        databases.set_login(server, incoming, server.verifier(password))
        server.run(f"GRANT {quoted(name)} TO {quoted(incoming)}")
        with reporting(f"copying {name}", lambda: _progress(server, incoming)):
            yield Incoming(incoming, login)
    finally:
        _discard(server, incoming)


def _progress(server: Session, incoming: str) -> str:
    dumped, loaded = DUMP.stat().st_size, databases.size(server, incoming)
    return f"the dump has {dumped // 2**20} MiB, and the new database {loaded // 2**20} MiB"


@contextlib.contextmanager
def copied(scratch: Session, server: Session, name: str) -> Iterator[str]:
    """Yield the name of a complete copy on the server. It is dropped unless it gets renamed."""
    for (role,) in scratch.run(_USED_ROLES, name):
        if not databases.has_role(server, role):
            server.run(f"CREATE ROLE {quoted(role)} NOLOGIN")
    with receiving(server, name) as incoming:
        with Session(scratch.host, name) as source, Session(server.host, incoming.name) as copy:
            _Copy(source, copy, name, incoming).fill()
        _copy_settings(scratch, server, name, incoming.name)
        yield incoming.name


def _discard(server: Session, incoming: str) -> None:
    server.run(f"DROP DATABASE IF EXISTS {quoted(incoming)} WITH (FORCE)")
    server.run(f"DROP ROLE IF EXISTS {quoted(incoming)}")


class _Copy:
    """Fills a new database from a dump of the source.

    Loading runs the application's functions, so its objects are never loaded as the superuser.
    """

    def __init__(self, source: Session, copy: Session, name: str, incoming: Incoming) -> None:
        self._source, self._copy, self._name = source, copy, name
        self._incoming, self._login = incoming.name, incoming.login

    def fill(self) -> None:
        selections, existing = self._create_extensions(), set()
        created = [name for (name,) in self._copy.run(_NEW_SCHEMAS)]
        for catalog, oid, schema, owner in self._source.run(_EXTENSION_SCHEMAS, created):
            self._copy.run(f"ALTER SCHEMA {quoted(schema)} OWNER TO {quoted(owner)}")
            existing.add((catalog, oid))
        changes = loadable.prepare(self._source)
        for selection in selections:
            self._load([one for one in self._dump(selection) if one.source not in existing])
        self._copy.run("ANALYZE")
        changes.revert(self._copy)

    def _create_extensions(self) -> list[list[str]]:
        """Return pg_dump's options for the rows of the extensions' tables, then for the rest."""
        found, tables = extensions.installed(self._source), []
        for extension in extensions.resolve(self._copy, self._name, found):
            # A newer version may require an extension that the source lacks.
            was = found.get(extension.name, extensions.Installed(extension.schema, self._name))
            owner = self._name if was.owner == self._name else extensions.SUPERUSER
            extensions.create(self._copy, extension, was.schema, owner)
            tables += extensions.data_tables(self._source, extension.name)
        rows = ["--data-only", *(f"--table={table}" for table in tables)]
        rest = [f"--exclude-extension={quoted(extension)}" for extension in found]
        return [rows, rest] if tables else [rest]

    def _dump(self, selection: list[str]) -> list[Entry]:
        options = ("-Fc", "--compress=zstd", "--no-sync", "--no-subscriptions", *selection)
        run("pg_dump", *options, "--file", DUMP, self._name, environment=self._source.environment())
        lines = run("pg_restore", "--list", DUMP).split("\n")
        return [Entry(line) for line in lines if line[:1].isdigit()]

    def _load(self, entries: list[Entry]) -> None:
        """Run pg_restore for each series of entries that need the same rights."""
        command = ("pg_restore", "--exit-on-error", "-d", self._incoming, "--use-list", CONTENTS)
        # A materialized view over a table with FORCE ROW LEVEL SECURITY needs the last option.
        as_owner = ("--no-owner", f"--role={self._name}", "--enable-row-security")
        ordered = sorted(entries, key=lambda entry: entry.phase(self._name))
        for is_own, series in itertools.groupby(ordered, lambda one: one.belongs_to(self._name)):
            CONTENTS.write_text("".join(f"{entry.line}\n" for entry in series))
            if is_own:
                with self._schemas_opened():
                    run(*command, *as_owner, DUMP, environment=self._login)
            else:
                run(*command, DUMP, environment=self._copy.environment())

    @contextlib.contextmanager
    def _schemas_opened(self) -> Iterator[None]:
        """Let the application's role use all schemas: its tables' triggers may call into any."""
        closed = self._copy.run(_CLOSED_SCHEMAS, self._name)
        for (schema,) in closed:
            self._copy.run(f"GRANT USAGE ON SCHEMA {quoted(schema)} TO {quoted(self._name)}")
        yield
        for (schema,) in closed:
            self._copy.run(f"REVOKE USAGE ON SCHEMA {quoted(schema)} FROM {quoted(self._name)}")


def _copy_settings(scratch: Session, server: Session, name: str, incoming: str) -> None:
    """Copy the effect of ALTER DATABASE SET and ALTER ROLE IN DATABASE, which a dump lacks."""
    rows = scratch.run(
        "SELECT setrole::regrole, setconfig FROM pg_db_role_setting "
        "JOIN pg_database ON oid = setdatabase WHERE datname = %s",
        name,
    )
    statement = (
        "INSERT INTO pg_db_role_setting "
        "SELECT oid, %s::regrole, %s FROM pg_database WHERE datname = %s"
    )
    # An extension such as postgis_topology has already set search_path.
    server.run(f"ALTER DATABASE {quoted(incoming)} RESET ALL")
    for role, values in rows:
        server.run(statement, role, values, incoming)
