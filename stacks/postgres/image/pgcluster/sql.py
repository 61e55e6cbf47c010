"""Superuser sessions."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Iterator
from typing import Any

import psycopg2
import psycopg2.extensions

from . import patroni
from .settings import derived_secret
from .system import ClusterError

FAILOVER_SECONDS = 60
# A database's owner, or postgres_parameters, may have set other values.
OPTIONS = (
    "-c search_path=pg_catalog -c role=none -c statement_timeout=0 -c lock_timeout=0 "
    "-c transaction_timeout=0 -c idle_session_timeout=0 -c TimeZone=UTC "
    "-c default_transaction_read_only=off "
    "-c log_statement=none -c log_min_error_statement=panic -c log_min_duration_statement=-1 "
    "-c log_min_duration_sample=-1 -c log_transaction_sample_rate=0 -c debug_print_parse=off "
    "-c debug_print_rewritten=off -c pg_stat_statements.track=none -c pgaudit.log=none"
)
# An error's details would quote rows or a password's hash.
PSQL = ("psql", "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=terse")


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Session:
    """A connection in autocommit mode. Its methods raise ClusterError."""

    def __init__(
        self, host: str, database: str = "postgres", role: str = "primary", schema: str = ""
    ) -> None:
        """A `schema` follows pg_catalog in the search_path with which the session starts."""
        self.host = host
        path = re.sub(r"[\s\\]", r"\\\g<0>", f"pg_catalog,{quoted(schema)}")
        with _translated_errors():
            self._connection = psycopg2.connect(
                host=host,
                dbname=database,
                user="postgres",
                password=derived_secret("postgres"),
                options=f"{OPTIONS} -c search_path={path}" if schema else OPTIONS,
                target_session_attrs=role,
                sslmode="disable",
                connect_timeout=10,
                keepalives_idle=10,
                tcp_user_timeout=30_000,
            )
        self._connection.autocommit = True

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def close(self) -> None:
        self._connection.close()

    def run(self, statement: str, *values: object) -> list[Any]:
        """Run one or more statements as one transaction, and return the rows of the last."""
        with _translated_errors(), self._connection.cursor() as cursor:
            cursor.execute(statement, values or None)
            return list(cursor.fetchall()) if cursor.description else []

    def value(self, statement: str, *values: object) -> Any:
        """Return the first column of the first row, or None."""
        rows = self.run(statement, *values)
        return rows[0][0] if rows else None

    def copy(self, statement: str, file: Any) -> None:
        """Run COPY … TO STDOUT. The method `write` of `file` gets one row at a time."""
        with _translated_errors(), self._connection.cursor() as cursor:
            cursor.copy_expert(statement, file)

    def environment(self) -> dict[str, str]:
        """Return the variables with which PostgreSQL's programs log in as this session did."""
        return {
            "PGHOST": self.host,
            "PGUSER": "postgres",
            "PGPASSWORD": derived_secret("postgres"),
            "PGOPTIONS": OPTIONS,
        }

    def verifier(self, password: str) -> str:
        """Return a password's SCRAM hash, so that the server never sees the password."""
        encrypt = psycopg2.extensions.encrypt_password
        return str(encrypt(password, "", self._connection, "scram-sha-256"))


@contextlib.contextmanager
def _translated_errors() -> Iterator[None]:
    try:
        yield
    except psycopg2.Error as error:
        # The full text quotes the statement, which may have a password.
        raise ClusterError(error.diag.message_primary or " ".join(str(error).split())) from None


def on_primary() -> Session:
    """Connect to the primary, and wait for a failover if necessary."""
    deadline = time.monotonic() + FAILOVER_SECONDS
    while True:
        try:
            return Session(patroni.primary().host)
        except ClusterError:
            if time.monotonic() > deadline:
                raise
            time.sleep(1)
