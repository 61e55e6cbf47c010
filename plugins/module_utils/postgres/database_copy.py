# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copy a PostgreSQL container's database into the member on the same node, and compare both."""

from __future__ import annotations

import hashlib
import json
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from ..engine.commands import NOT_STARTED, container_of, run
from ..model.units import size_text

BY_HAND = 'See "Load a dump" in docs/postgres.md.'
NO_MEMBER = (
    "the old database's node runs no member of the stack postgres. Move its volume to a node that "
    'does: "Move a volume" in docs/storage.md.'
)
REPLICATION_SECONDS = 600
# The official image's variables give its superuser. The database's name is the first argument.
# An env file that it shares with its clients may have their address and options.
_LOGIN = """
case "$PGHOST" in /*) ;; *) unset PGHOST;; esac
unset PGHOSTADDR PGSERVICE PGOPTIONS PGCHANNELBINDING PGREQUIREAUTH PGTARGETSESSIONATTRS
export PGUSER="${POSTGRES_USER:-postgres}" PGPASSWORD="$POSTGRES_PASSWORD" PGDATABASE="$1"
[ -z "$POSTGRES_USER_FILE" ] || PGUSER=$(cat "$POSTGRES_USER_FILE")
[ -z "$POSTGRES_PASSWORD_FILE" ] || PGPASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
shift; PGCLIENTENCODING=UTF8 exec "$@"
"""
_PSQL = ("psql", "--no-psqlrc", "--no-password", "-qAt", "--set=ON_ERROR_STOP=1")
# Both servers must print a value alike. Before version 12, the last digits of a float differ.
_SETTINGS = """
SET search_path = ''; SET TimeZone = UTC; SET DateStyle = ISO; SET IntervalStyle = postgres;
SET bytea_output = hex; SET lc_monetary = 'C'; SET statement_timeout = 0; SET row_security = off;
SET extra_float_digits = {digits};
"""
_RELATIONS = """
pg_class c WHERE c.oid >= 16384 AND relpersistence <> 't' AND NOT EXISTS (
  SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
"""
# A sum of the rows' hashes needs no sort, so it depends on no collation. Unlogged tables are
# copied but not compared, because a replica cannot read them.
_SUM = """pg_catalog.count(*), pg_catalog.sum(pg_catalog.concat('x', pg_catalog.left(
  pg_catalog.md5(pg_catalog.convert_to(ROW({})::text, 'UTF8')), 15))::bit(60)::int8)"""
# The planner inlines the functions of a table's indexes, which may use unqualified names. The sums
# therefore run with all schemas in the path, and qualify their functions against overloading.
_PATH = """
SELECT 'SET search_path = pg_catalog' || coalesce(string_agg(
  ', ' || quote_ident(nspname), '' ORDER BY nspname <> 'public', convert_to(nspname, 'UTF8')), '')
FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
"""
_CONTENTS = f"""
SELECT ({_PATH}),
  format($$SELECT pg_catalog.json_build_array(%L, {_SUM.format("%s")}) FROM ONLY %s$$,
  CASE relkind WHEN 'S' THEN 'sequence ' ELSE 'table ' END
    || (SELECT nspname FROM pg_namespace WHERE oid = relnamespace) || '.' || relname,
  (SELECT string_agg(quote_ident(attname), ', ' ORDER BY convert_to(attname, 'UTF8'))
   FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
     AND (relkind = 'r' OR attname IN ('last_value', 'is_called'))),
  c.oid::regclass)
FROM {_RELATIONS} AND relkind IN ('r', 'S') AND relpersistence = 'p' \\gexec
SET search_path = '';
SELECT json_build_array('large objects', {_SUM.format("oid, md5(lo_get(oid))")})
FROM pg_largeobject_metadata;
"""
_VERSION = "current_setting('server_version_num')::int / 10000"
_FACTS = f"""
SELECT json_build_object(
  'name', datname, 'version', {_VERSION}, 'size', pg_database_size(oid), 'collation', datcollate,
  'oid', oid::int8, 'tables', (SELECT count(*) FROM {_RELATIONS} AND relkind = 'r'),
  'extensions', ARRAY(SELECT extname FROM pg_extension),
  'logins', ARRAY(SELECT rolname FROM pg_roles WHERE rolcanlogin ORDER BY 1),
  'has_policies', EXISTS (SELECT FROM pg_policy),
  'settings', ARRAY(
    SELECT DISTINCT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting
    WHERE setdatabase IN (0, d.oid)))
FROM pg_database d WHERE datname = current_database();
"""
_CLIENTS = """
pg_stat_activity
WHERE datname = current_database() AND client_addr IS NOT NULL AND pid <> pg_backend_pid()
"""
# A health check's connection is shorter than this.
_LASTING = "backend_start < now() - interval '3 seconds'"

# The number of rows and their checksum, by object.
Contents = Mapping[str, Sequence[int]]


class CopyError(Exception):
    """The database cannot be copied; the message is for the user."""


@dataclass(frozen=True)
class Server:
    """`enter` is the start of a command line that runs a program in the server's container."""

    enter: Sequence[str]

    @classmethod
    def of(cls, service: str) -> Server | None:
        """Return the server in a service's task on this node."""
        container = container_of(service)
        return cls(["docker", "exec", "--interactive", container]) if container else None

    def command(self, database: str, *program: str) -> list[str]:
        return [*self.enter, "sh", "-c", _LOGIN, "sh", database, *program]

    def rows(self, database: str, script: str) -> list[str]:
        code, output, errors = run(self.command(database, *_PSQL), script)
        if code == NOT_STARTED:
            raise CopyError("it has no psql. Only a PostgreSQL service can move.")
        if code:
            raise CopyError(f"psql failed: {' '.join((errors or output).split())}")
        return output.split("\n")[:-1]

    def facts(self, database: str) -> Database:
        return Database(**json.loads(self.rows(database, _FACTS)[0]))

    def contents(self, database: str, version: int) -> Contents:
        script = _SETTINGS.format(digits=3 if version >= 12 else 0) + _CONTENTS
        return {name: rest for name, *rest in map(json.loads, self.rows(database, script))}


@dataclass(frozen=True)
class Database:
    """The facts of one database of the old server. `size` is in bytes."""

    name: str
    version: int
    oid: int = 0
    size: int = 0
    collation: str = "C"
    tables: int = 0
    extensions: Sequence[str] = ()
    logins: Sequence[str] = ()
    has_policies: bool = False
    settings: Sequence[str] = ()

    def warnings(self) -> list[str]:
        """Return what will be different for the application."""
        found = []
        if self.collation.partition(".")[0] not in ("C", "POSIX"):
            found.append(
                f"ORDER BY will sort text by code point, with Z before a, not as {self.collation}. "
                'COLLATE "unicode" on a column or in a query sorts alphabetically.'
            )
        if len(self.logins) > 1:
            found.append(f"one user replaces {', '.join(self.logins)}, and will own all tables.")
        if self.settings:
            names = ", ".join(self.settings)
            found.append(f"these settings of ALTER DATABASE and ALTER ROLE are not copied: {names}")
        return found


@dataclass(frozen=True)
class Copy:
    """A copy that is equal to its original. `lines` are for the user."""

    rows: int
    fingerprint: str
    lines: list[str]


def fingerprint_of(contents: Contents, version: int) -> str:
    """The old server's version comes first, because the checksums depend on it."""
    return f"{version}:{hashlib.sha256(json.dumps(contents, sort_keys=True).encode()).hexdigest()}"


def inspect(source: Server) -> Database:
    """Return the database to move. Raises CopyError."""
    names = "SELECT to_json(datname) FROM pg_database WHERE NOT datistemplate ORDER BY oid DESC"
    return choose([source.facts(json.loads(name)) for name in source.rows("template1", names)])


def choose(databases: Sequence[Database]) -> Database:
    """Return the only database with tables, or else the first. Raises CopyError."""
    chosen, *others = [one for one in databases if one.tables] or databases[:1]
    if others:
        names = ", ".join(one.name for one in (chosen, *others))
        raise CopyError(f"it has several databases with tables: {names}. {BY_HAND}")
    if chosen.has_policies and len(chosen.logins) > 1:
        raise CopyError(
            "it has row security and several users. The stack postgres gives an application one "
            "user, which owns the tables and would see all rows. Keep this database as it is."
        )
    return chosen


@dataclass(frozen=True)
class Target:
    """The major version and the available extensions of the stack postgres."""

    version: int
    extensions: Sequence[str]

    @classmethod
    def of(cls, member: Server) -> Target:
        script = f"SELECT {_VERSION}; SELECT name FROM pg_available_extensions;"
        version, *available = member.rows("postgres", script)
        return cls(int(version), available)

    def check(self, database: Database) -> None:
        """Raise CopyError unless it has the database's version and extensions."""
        if database.version > self.version:
            raise CopyError(
                f"it runs PostgreSQL {database.version}, and the stack postgres only "
                f"{self.version}. {BY_HAND}"
            )
        if missing := sorted(set(database.extensions) - set(self.extensions)):
            raise CopyError(
                f"the stack postgres lacks its extensions {', '.join(missing)}. Add their "
                'packages: "Settings" in docs/postgres.md.'
            )


def check_target(database: Database, member: Server) -> None:
    """Raise CopyError unless the member has the database's version and extensions."""
    Target.of(member).check(database)


def copy(
    source: Server, database: Database, member: Server, target: str, report: Callable[[str], None]
) -> Copy:
    """Replace the database `target` through a `member`.

    The writers must be stopped. The source's data is only read. Raises CopyError.
    """
    # A stopped task's connections stay open if its network ends first.
    source.rows(database.name, f"SELECT pg_terminate_backend(pid) FROM {_CLIENTS}")
    report(f"copying {database.name} ({size_text(database.size)}) into {target}")
    before = member.facts(target)
    lines = _load(source, database, member, target)
    kept = _await_swap(member, before)
    if before.tables:
        lines.append(f"The earlier content of {target} is kept as {kept}, until you drop that.")
    else:
        run([*member.enter, "pgcluster", "drop"], json.dumps({"database": kept}))
    report("comparing all rows")
    copied = member.contents(target, database.version)
    # The source is read last, so that a write during the copy is a difference.
    original = source.contents(database.name, database.version)
    remedy = "Stop every other client of the old database, and run this again."
    if differing := sorted(n for n in {*original, *copied} if original.get(n) != copied.get(n)):
        raise CopyError(f"the copy differs in {', '.join(differing[:10])}. {remedy}")
    query = f"SELECT DISTINCT client_addr FROM {_CLIENTS} AND {_LASTING}"
    if clients := source.rows(database.name, query):
        raise CopyError(f"it still has connections from {', '.join(clients)}. {remedy}")
    rows = [content[0] for name, content in original.items() if name.startswith("table ")]
    equal = f"database {target}: {len(rows)} tables with {sum(rows)} rows are equal to the original"
    return Copy(sum(rows), fingerprint_of(original, database.version), [*lines, equal])


def _await_swap(member: Server, replaced: Database) -> str:
    """Return the replaced database's new name, once a member that is a replica has the copy."""
    for _second in range(REPLICATION_SECONDS):
        (name,) = member.rows(
            "postgres", f"SELECT datname FROM pg_database WHERE oid = {replaced.oid}"
        )
        if name != replaced.name:
            return name
        time.sleep(1)
    raise CopyError("the copy has not reached the member on its node. Run doctor.yml.")


def _load(source: Server, database: Database, member: Server, target: str) -> list[str]:
    """Pipe a dump into `pgcluster load`, which rejects an incomplete one."""
    request = json.dumps({"database": target, "dump_bytes": database.size})
    script = 'printf "%s\\n" "$0"; exec pg_dump --no-password --format=plain'
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        # run_command cannot connect two programs.
        with subprocess.Popen(  # pylint: disable=ansible-bad-function
            source.command(database.name, "sh", "-c", script, request),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=errors,
        ) as dump:
            load = subprocess.run(  # pylint: disable=ansible-bad-function
                [*member.enter, "pgcluster", "load"],
                stdin=dump.stdout,
                capture_output=True,
                errors="replace",
                check=False,
            )
        if load.returncode or dump.returncode:
            errors.seek(0)
            reasons = [*load.stderr.splitlines()[-1:], *errors.read().splitlines()[:1]]
            raise CopyError(f"the copy failed: {' '.join(reasons)}")
    return [line for line in json.loads(load.stdout)["lines"] if line.startswith("left out")]
