"""The commands that dump and load a PostgreSQL server."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from . import entries, loadable
from .databases import Database, Recipe, Server, without_rows
from .engine import output_of
from .system import BackupError

FILE = "dump.sql"
CLIENT = ("psql", "-XAtqw", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=terse", "-d", "template1")
# The image's entrypoint first runs a temporary server that listens on no address.
READY = (*CLIENT, "-c", "SELECT (current_setting('listen_addresses') <> '')::int")
LAST_LINE = b"-- PostgreSQL database cluster dump complete"
# The first superuser, whom all grants of roles name, and the settings that a schema can need.
FACTS = """
SELECT line FROM (
  SELECT 0, rolname::text FROM pg_authid WHERE oid = 10 UNION ALL
  SELECT 1, '--' || name || '=' || setting FROM pg_settings WHERE setting <> '' AND name IN
    ('shared_preload_libraries', 'max_locks_per_transaction', 'cron.database_name')
) AS facts (place, line) ORDER BY place
"""
SERVERS_OWN = re.compile(
    r"base|global|log|pg_[a-z_]+|PG_VERSION|postmaster\..*|current_logfiles|backup_.*|lost\+found"
)
ROWS = re.compile(rb"COPY .* FROM stdin;$")
# The lines that change with the data, or with every dump: sequences, large objects and keys.
VARYING = re.compile(
    rb"--(?! Dumped from)|$|\\(un)?restrict |(BEGIN|COMMIT);|.* LARGE OBJECT \d"
    rb"|SELECT pg_catalog\.(setval|lo_\w+|lowrite)\("
)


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


def recipe(database: Database, data: Path) -> Recipe:
    """Raises BackupError if no superuser can log in."""
    running = (data / "postmaster.pid").read_text("utf-8").splitlines()
    login = dict(zip(("PGPORT", "PGHOST"), running[3:5]))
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


def script(dump: Path, accounts: Mapping[str, str]) -> Iterator[bytes]:
    """Yield a dump with the changes that let it load without any error."""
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
            yield from (f"{one};\n".encode() for one in statements)
            if not (is_code and line == existing):
                yield line
            last = entry
