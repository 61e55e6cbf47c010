"""The commands that dump and load a PostgreSQL server."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from . import entries, giving_way, loadable
from .databases import Database, Recipe, Server, without_rows
from .engine import output_of
from .system import BackupError

FILE = "dump.sql"
CLIENT = ("psql", "-XAtqw", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=terse", "-d", "template1")
# The image's entrypoint first runs a temporary server that listens on no address.
READY = (*CLIENT, "-c", "SELECT (current_setting('listen_addresses') <> '')::int")
LAST_LINE = b"-- PostgreSQL database cluster dump complete"
DUMP_NAME = {"PGAPPNAME": "swarm-backup"}
GAVE_WAY, UNWATCHED = 75, 76  # exit codes; an unwatched dump is complete
# This runs a dump beside a session that ends it. Both run in the container, so neither a busy node
# nor a killed backup delays that. A session in template1 would make CREATE DATABASE fail.
_WATCH = f"""
"$@" & dump=$!
watch() {{
  while kill -0 $dump && printf '%s;\\n' "$0"; do sleep {giving_way.POLL_SECONDS}; done |
    PGOPTIONS='-c search_path=pg_catalog -c log_statement=none -c log_min_duration_statement=-1' \\
    psql -XAtqw -v ON_ERROR_STOP=1 -d "$1"
}}
{{ watch postgres || watch template1 || echo unwatched; }} 2>/dev/null | {{
  read -r word; cat >/dev/null
  case $word in [tf]) exit {GAVE_WAY};; unwatched) exit {UNWATCHED};; esac
}}
outcome=$?
wait $dump
code=$?
case $code,$outcome in 0,{GAVE_WAY}) exit 0;; 0,* | *,{GAVE_WAY}) exit $outcome;; esac
exit $code
"""
GIVING_WAY = ("sh", "-c", _WATCH, giving_way.END_IF_BLOCKING)
# The first superuser, whom all grants of roles name, and the settings that a schema can need.
FACTS = """
SELECT line FROM (
  SELECT 0, rolname::text FROM pg_authid WHERE oid = 10 UNION ALL
  SELECT 1, '--' || name || '=' || setting FROM pg_settings WHERE setting <> '' AND name IN
    ('shared_preload_libraries', 'max_locks_per_transaction', 'cron.database_name')
) AS facts (place, line) ORDER BY place
"""
PASSWORDS = """
SELECT format('UPDATE pg_catalog.pg_authid SET rolpassword = %L WHERE rolname = %L;',
  rolpassword, rolname) FROM pg_authid WHERE rolpassword IS NOT NULL
"""
DATABASES = "SELECT json_agg(datname) FROM pg_database WHERE datallowconn"
# A dump may change the order of inherited columns, and a new extension has other rows. A load
# computes generated columns anew, and servers before 12 have no attgenerated. The planner reads the
# functions of a table's indexes, and must find their unqualified names.
CHECKSUMS = r"""
SELECT statement FROM (
SELECT 0, 'SET search_path = pg_catalog,' || string_agg(quote_ident(nspname), ',' ORDER BY nspname)
FROM pg_namespace WHERE nspname !~ '^pg_'
UNION ALL SELECT 1, format(
  $$SELECT pg_catalog.json_build_array(%L::text, count(*),
    sum(('x'::text || left(md5(ROW(%s)::text), 15))::bit(60)::bigint)) FROM ONLY %s$$,
  c.oid::regclass,
  (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attname) FROM pg_attribute a
   WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
     AND coalesce(to_jsonb(a) ->> 'attgenerated', '') = ''),
  c.oid::regclass)
FROM pg_class c WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384 AND NOT EXISTS (
  SELECT FROM pg_depend WHERE (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))
) AS steps (rank, statement) ORDER BY rank
\gexec
"""
SAME_TEXT = (
    "-c search_path=pg_catalog -c extra_float_digits=0 -c timezone=UTC0 -c datestyle=ISO "
    "-c intervalstyle=postgres -c bytea_output=hex -c statement_timeout=0"
)
SERVERS_OWN = re.compile(
    r"base|global|log|PG_VERSION|postmaster\..*|current_logfiles|backup_(label|manifest).*"
    r"|lost\+found|pg_(c?log|commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots"
    r"|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact|xlog)"
)
ROWS = re.compile(rb"COPY .* FROM stdin;$")
# The lines that change with the data, or with every dump: sequences, large objects and keys.
VARYING = re.compile(
    rb"--(?! Dumped from)|$|\\(un)?restrict |(BEGIN|COMMIT);|.* LARGE OBJECT \d"
    rb"|SELECT pg_catalog\.(setval|lo_\w+|lowrite)\("
)
SETTINGS = """
SELECT current_setting('server_version_num')::int / 10000, string_agg(lower(name), '|')
FROM pg_settings
"""
_HEADER = re.compile(rb"-- Dumped (from database|by pg_dump) version (\d+)")
_GRANTOR = re.compile(rb'^(GRANT "(?:[^"]|"")+" TO .*) GRANTED BY "(?:[^"]|"")+";$')
# PostgreSQL 17.12 keeps an internal option for each column. The pg_dump of 18.6 takes it for a
# user's, and its server rejects it.
_INTERNAL_OPTION = re.compile(rb"pg_attver=\d+, |, pg_attver=\d+|(?s:^.* SET \(pg_attver=\d+\);)")


@dataclass(frozen=True)
class Versions:
    """The major versions of a dump's server, of its program, and of the server that loads it."""

    source: int
    program: int
    target: int

    @classmethod
    def of(cls, dump: Path, target: int) -> Versions:
        found = []
        with dump.open("rb") as file:
            for _entry, line, is_code in entries.lines(file):
                if is_code and (header := _HEADER.match(line)):
                    found.append(int(header[2]))
                if len(found) == 2:
                    return cls(found[0], found[1], target)
        return cls(target, target, target)

    def adapted(self, line: bytes, superuser: str) -> bytes:
        """Return the code that means to the target what a line of the dump meant to its source."""
        if self.program < 15 <= self.target and line.startswith(b"\\connect "):
            # The dump has only the differences from the rights that this schema once began with.
            owner = f"ALTER SCHEMA public OWNER TO {superuser};\n".encode()
            return line + owner + b"GRANT ALL ON SCHEMA public TO PUBLIC;\n"
        if self.program < 16 <= self.target and line.startswith(b"GRANT "):
            # Since 16 the grantor of a role must be its administrator, even if it is a superuser.
            return _GRANTOR.sub(rb"\1;", line)
        if self.program < 12 <= self.target and line == b"SET default_with_oids = true;\n":
            return b""
        if self.source < self.program and line.startswith(b"ALTER ") and b" SET (" in line:
            return _INTERNAL_OPTION.sub(b"", line)
        return line


def is_dumpable(data: Path) -> bool:
    """False for replicas, tablespaces, TimescaleDB and Citus, which a plain load cannot restore."""
    if not (data / "PG_VERSION").exists() or (data / "standby.signal").exists():
        return False
    files = [*data.glob("postgresql*.conf"), *data.glob("postmaster.opts")]
    settings = "\n".join(one.read_text("utf-8", "replace") for one in files if one.is_file())
    special = re.search(r"(?m)^[^#\n]*shared_preload_libraries.*(timescaledb|citus)", settings)
    return not special and not any(data.glob("pg_tblspc/*"))


def is_kept(entry: Path) -> bool:
    """Whether an entry of the data directory is saved beside the dump, as settings are."""
    return not SERVERS_OWN.fullmatch(entry.name)


def _lock_file(data: Path) -> list[str]:
    return (data / "postmaster.pid").read_text("utf-8").splitlines()


def address(data: Path) -> dict[str, str]:
    """Return the variables that lead a client to the server of a data directory."""
    return dict(zip(("PGPORT", "PGHOST"), _lock_file(data)[3:5]))


def process(data: Path) -> str:
    """Return the server's process ID in its container."""
    return _lock_file(data)[0]


def is_ready(data: Path) -> bool:
    return [line.strip() for line in _lock_file(data)[7:]] == ["ready"]


def recipe(database: Database, data: Path) -> Recipe:
    """Raises BackupError if no superuser can log in."""
    login = address(data)
    if password := database.setting("POSTGRES_PASSWORD"):
        login["PGPASSWORD"] = password
    problems = []
    for user in dict.fromkeys([database.setting("POSTGRES_USER") or "postgres", "postgres"]):
        login["PGUSER"] = user
        try:
            facts = output_of(database.container, [*CLIENT, "-c", FACTS], login)
        except BackupError as error:
            problems.append(str(error))
            continue
        first, *options = facts.splitlines()
        command = ["pg_dumpall", "--no-password", "--quote-all-identifiers"]
        return Recipe(command, login, options, {"POSTGRES_USER": first})
    raise BackupError(f"POSTGRES_USER cannot log in as a superuser: {problems[0]}")


def logins(database: Database, recipe: Recipe) -> bytes:
    """Return the statements that give another server's dump the passwords of this one.

    They fail if that dump lacks the user or the database that this server's clients expect.
    """
    passwords = output_of(database.container, [*CLIENT, "-c", PASSWORDS], recipe.login)
    user = recipe.login["PGUSER"].replace("'", "''")
    name = database.setting("POSTGRES_DB").replace("'", "''") or user
    return f"""
SELECT pg_catalog.pg_has_role('{user}', 'USAGE'), pg_catalog.pg_database_size('{name}');
UPDATE pg_catalog.pg_subscription SET subconninfo = '';
UPDATE pg_catalog.pg_authid SET rolpassword = NULL;
{passwords}
""".encode()


def accepts(container: str, login: Mapping[str, str]) -> bool:
    """Return whether a client in the container can log in to every database."""
    try:
        for variables in _each_database(container, login).values():
            output_of(container, [*CLIENT[:-2], "-c", "SELECT 1"], variables)
    except BackupError:
        return False
    return True


def version_and_settings(container: str, login: Mapping[str, str]) -> tuple[int, list[str]]:
    major, *names = output_of(container, [*CLIENT, "-c", SETTINGS], login).split("|")
    return int(major), names


def _each_database(container: str, login: Mapping[str, str]) -> dict[str, dict[str, str]]:
    names = json.loads(output_of(container, [*CLIENT, "-c", DATABASES], login))
    return {name: {**login, "PGDATABASE": name} for name in names}


def tables(container: str, login: Mapping[str, str]) -> set[tuple[str, str]]:
    """Return each table's name with its number of rows and their checksum."""
    client = ["sh", "-c", 'printf %s "$0" | "$@"', CHECKSUMS, *CLIENT[:-2]]
    result = set()
    for name, variables in _each_database(container, {**login, "PGOPTIONS": SAME_TEXT}).items():
        for line in output_of(container, client, variables, 86400).splitlines():
            table, *rows = json.loads(line)
            result.add((f"{name}.{table}", str(rows)))
    return result


def analyze(container: str, login: Mapping[str, str]) -> None:
    """Give the planner its statistics. Autovacuum would do that later, and look like a client."""
    # Each table has its own statement, because an index's function may fail for one of them.
    script = "SELECT 'VACUUM ANALYZE ' || oid::regclass FROM pg_class WHERE relkind IN ('r', 'm')"
    client = ["sh", "-c", 'printf "%s \\\\gexec" "$0" | "$@"', script, "psql", "-Xqw"]
    for variables in _each_database(container, login).values():
        output_of(container, client, variables, 86400)


def control_file(data: Path) -> bytes:
    """Return the content of the file that each checkpoint changes. Raises OSError."""
    return (data / "global/pg_control").read_bytes()


def checkpoint(database: Database, data: Path) -> bytes:
    """Postpone the next checkpoint by making one now. Return the control file, if there is one."""
    with contextlib.suppress(BackupError, OSError):
        output_of(database.container, [*CLIENT, "-c", "CHECKPOINT"], recipe(database, data).login)
    with contextlib.suppress(OSError):
        return control_file(data)
    return b""


def start_options(_server: Server) -> list[str]:
    return ["--max_wal_size=128MB", "--synchronous_commit=off", "--cron.launch_active_jobs=off"]


def start_variables(server: Server, password: str) -> dict[str, str]:
    # The dump changes the password half-way. The saved pg_hba.conf replaces this trust.
    arguments = f"{server.environment.get('POSTGRES_INITDB_ARGS', '')} --auth-local=trust"
    return {
        "POSTGRES_PASSWORD": password,
        "POSTGRES_DB": "postgres",
        "POSTGRES_INITDB_ARGS": arguments,
    }


def load_login(variables: Mapping[str, str]) -> dict[str, str]:
    # The dump may set these for the role or a database.
    options = "-c default_transaction_read_only=off -c statement_timeout=0"
    return {"PGUSER": variables["POSTGRES_USER"], "PGOPTIONS": options}


def least_memory(_server: Server) -> int:
    return 96 * 2**20


def schema(dump: Path) -> Iterator[bytes]:
    """Yield the lines of a dump that have the schema and the server's version."""
    return (line for line in without_rows(dump, ROWS, b"\n\\.\n") if not VARYING.match(line))


def script(
    dump: Path, accounts: Mapping[str, str], versions: Versions, is_copy: bool = False
) -> Iterator[bytes]:
    """Yield a dump with the changes that let it load. A copy gets no logins of foreign servers."""
    name = accounts["POSTGRES_USER"].replace('"', '""')
    existing = f'CREATE ROLE "{name}";\n'.encode()
    steps, last = loadable.Steps(), None
    with dump.open("rb") as file:
        for entry, line, is_code in entries.lines(file):
            statements = steps.before(entry.kind) if entry is not last else []
            if entry is not last and entry.kind == "MATERIALIZED VIEW DATA":
                # The view's owner may be subject to a policy, which a dump turns into an error.
                statements.append("SET row_security = on")
            if is_code and line == b"-- PostgreSQL database dump complete\n":
                statements += steps.after()
                statements += ["DELETE FROM pg_catalog.pg_user_mapping"] if is_copy else []
            yield from (f"{one};\n".encode() for one in statements)
            if not is_code:
                yield line
            elif line != existing:
                yield versions.adapted(line, f'"{name}"')
            last = entry
