"""The commands that dump and load a PostgreSQL server."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from .databases import Database, Recipe, Server
from .engine import output_of
from .system import BackupError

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


def prepare(dump: Path, accounts: Mapping[str, str]) -> None:
    """Turn the creation of the first superuser into a comment, so that any error can be fatal."""
    name = accounts["POSTGRES_USER"].replace('"', '""')
    with dump.open("r+b") as file:
        while (line := file.readline()) and not line.startswith(b"\\connect"):
            if line == f'CREATE ROLE "{name}";\n'.encode():
                file.seek(-len(line), 1)
                file.write(b"--")
                return
