"""Copy a database from one server to another with pg_dump: for restores, drills and upgrades."""

from __future__ import annotations

import contextlib
import secrets
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import IntEnum, auto
from pathlib import Path

from . import databases, extensions, loadable, space
from .databases import COPY
from .recovery import SCRATCH
from .sql import PSQL, Session, quoted
from .system import reporting, run

DUMP = SCRATCH / "database.dump"
_INCOMING = f"{COPY}incoming"
# PostgreSQL 17.12 keeps an internal option for each column. The pg_dump of 18.6 takes it for a
# user's, and its server rejects it.
_WITHOUT_INTERNAL_OPTION = (
    r"/^ALTER .* SET \(pg_attver=[0-9]+\);$/d;"
    r"/^ALTER .* SET \(.*\);$/s/pg_attver=[0-9]+, |, pg_attver=[0-9]+//"
)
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
    """A database that `dump` fills, and libpq's variables for a login with its owner's role."""

    name: str
    dump: Path
    login: dict[str, str] = field(repr=False)


@dataclass(frozen=True)
class Entry:
    """A line of `pg_restore --list`: "NUMBER; CATALOG OID KIND SCHEMA NAME OWNER"."""

    line: str

    @property
    def source(self) -> tuple[int, ...]:
        return tuple(map(int, self.line.split()[1:3]))

    @property
    def kind(self) -> str:
        """Return the kind's first word, or all of them for rows."""
        text = self.line.split(maxsplit=3)[3]
        rows = (kind for kind in ("TABLE DATA", "MATERIALIZED VIEW DATA") if text.startswith(kind))
        return next(rows, text.split()[0])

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
def receiving(server: Session, name: str, dump: Path = DUMP) -> Iterator[Incoming]:
    """Yield an empty database of the role `name`. It is dropped unless it gets renamed."""
    incoming, password = name + _INCOMING, secrets.token_hex()
    login = {"PGHOST": server.host, "PGUSER": incoming, "PGPASSWORD": password}
    _discard(server, incoming)
    try:
        databases.create(server, incoming, owner=name)
        databases.set_login(server, incoming, server.verifier(password))
        server.run(f"GRANT {quoted(name)} TO {quoted(incoming)}")
        with reporting(f"copying {name}", lambda: _progress(server, incoming, dump)):
            yield Incoming(incoming, dump, login)
    finally:
        _discard(server, incoming)


def _progress(server: Session, incoming: str, dump: Path) -> str:
    dumped, loaded = dump.stat().st_size, databases.size(server, incoming)
    return f"the dump has {dumped // 2**20} MiB, and the new database {loaded // 2**20} MiB"


@contextlib.contextmanager
def copied(
    scratch: Session, server: Session, name: str, dump: Path = DUMP, is_live: bool = False
) -> Iterator[str]:
    """Yield the name of a complete copy on the server. It is dropped unless it gets renamed.

    The source is changed, unless it `is_live`.
    """
    for (role,) in scratch.run(_USED_ROLES, name):
        if not databases.has_role(server, role):
            server.run(f"CREATE ROLE {quoted(role)} NOLOGIN")
    owner = databases.owner_of(name)
    with receiving(server, owner, dump) as incoming:
        with Session(scratch.host, name) as source, Session(server.host, incoming.name) as copy:
            _Copy(source, copy, owner, incoming, loadable.Steps() if is_live else None).fill()
        _copy_settings(scratch, server, name, incoming.name)
        yield incoming.name


def _discard(server: Session, incoming: str) -> None:
    server.run(f"DROP DATABASE IF EXISTS {quoted(incoming)} WITH (FORCE)")
    server.run(f"DROP ROLE IF EXISTS {quoted(incoming)}")


class _Copy:
    """Fills a new database from a dump of the source.

    Loading runs the application's functions, so its objects are never loaded as the superuser.
    With `steps`, the source is not changed.
    """

    def __init__(
        self,
        source: Session,
        copy: Session,
        name: str,
        incoming: Incoming,
        steps: loadable.Steps | None,
    ) -> None:
        self._source, self._copy, self._name = source, copy, name
        self._incoming, self._login = incoming.name, incoming.login
        self._file, self._steps = incoming.dump, steps

    def fill(self) -> None:
        selections, existing = self._create_extensions(), set()
        created = [name for (name,) in self._copy.run(_NEW_SCHEMAS)]
        for catalog, oid, schema, owner in self._source.run(_EXTENSION_SCHEMAS, created):
            self._copy.run(f"ALTER SCHEMA {quoted(schema)} OWNER TO {quoted(owner)}")
            existing.add((catalog, oid))
        changes = loadable.Changes([]) if self._steps else loadable.prepare(self._source)
        for selection in selections:
            self._load([one for one in self._dump(selection) if one.source not in existing])
        self._copy.run("ANALYZE")
        for statement in self._steps.after() if self._steps else ():
            self._copy.run(statement)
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
        name = self._source.value("SELECT current_database()")
        run("pg_dump", *options, "--file", self._file, name, environment=self._source.environment())
        lines = run("pg_restore", "--list", self._file).split("\n")
        return [Entry(line) for line in lines if line[:1].isdigit()]

    def _load(self, entries: list[Entry]) -> None:
        """Run pg_restore for each series of entries that need the same rights."""
        series: list[Entry] = []
        for entry in sorted(entries, key=lambda entry: entry.phase(self._name)):
            statements = self._steps.before(entry.kind) if self._steps else []
            is_own = entry.belongs_to(self._name)
            if series and (statements or is_own != series[0].belongs_to(self._name)):
                self._restore(series)
                series = []
            for statement in statements:
                self._copy.run(statement)
            series.append(entry)
        if series:
            self._restore(series)

    def _restore(self, series: list[Entry]) -> None:
        # A materialized view over a table with FORCE ROW LEVEL SECURITY needs the last option.
        as_owner = ("--no-owner", f"--role={self._name}", "--enable-row-security")
        if series[0].belongs_to(self._name):
            with self._schemas_opened():
                self._run(series, as_owner, self._login)
        else:
            self._run(series, (), self._copy.environment())

    def _run(self, series: list[Entry], options: Sequence[str], login: dict[str, str]) -> None:
        contents, script = self._file.with_suffix(".list"), self._file.with_suffix(".sql")
        contents.write_text("".join(f"{entry.line}\n" for entry in series))
        command = ("pg_restore", f"--use-list={contents}", *options, str(self._file))
        if not self._steps or series[0].kind == "TABLE DATA":
            run(*command, "--exit-on-error", "-d", self._incoming, environment=login)
            return
        run(*command, "--file", script)
        run("sed", "-E", "--in-place", _WITHOUT_INTERNAL_OPTION, script)
        run(*PSQL, "--file", script, self._incoming, environment=login)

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
