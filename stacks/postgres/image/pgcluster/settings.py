"""The stack's settings and secrets, and their validation."""

from __future__ import annotations

import hmac
import json
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .system import RUNTIME, ClusterError, run

SECRETS = Path("/run/secrets")
# Failover, backups and logins depend on these parameters.
MANAGED = re.compile(
    r"archive_(mode|command|library)|synchronous_.*|recovery_.*|primary_.*|restore_command|fsync"
    r"|full_page_writes|wal_level|wal_log_hints|hot_standby|listen_addresses|port|unix_socket_.*"
    r"|data_directory|(hba|ident|config)_file|password_encryption|cluster_name"
)


@dataclass(frozen=True)
class Settings:
    """`parameters` is the inventory's postgres_parameters, `login` postgres_repository_login."""

    node: str
    repository: str
    s3_region: str
    s3_uri_style: str
    keep_days: int
    drill_days: int
    parameters: dict[str, str]
    login: dict[str, str] = field(repr=False)

    @classmethod
    def read(cls) -> Settings:
        given = json.loads((SECRETS / "settings").read_text())
        return cls(
            node=os.environ["NODE"],
            repository=os.environ["REPOSITORY"],
            s3_region=os.environ["S3_REGION"],
            s3_uri_style=os.environ["S3_URI_STYLE"],
            keep_days=_days("KEEP_DAYS", least=1),
            drill_days=_days("DRILL_DAYS", least=0),
            parameters=_texts("postgres_parameters", given["parameters"]),
            login=_texts("postgres_repository_login", given["login"]),
        )


def _days(name: str, least: int) -> int:
    text = os.environ[name]
    if not text.isdecimal() or not least <= int(text) <= 9999:
        raise ClusterError(f"postgres_env.{name}: give a whole number from {least} to 9999.")
    return int(text)


def _texts(variable: str, given: Any) -> dict[str, str]:
    if not isinstance(given, dict):
        raise ClusterError(f"{variable}: it is not a dictionary. Write NAME: value below it.")
    texts = {}
    for name, value in given.items():
        if not isinstance(value, str | int | float):
            raise ClusterError(f"{variable}.{name}: write one text or number.")
        texts[name.lower()] = str(value).lower() if isinstance(value, bool) else str(value)
    return texts


def cluster_key() -> str:
    return (SECRETS / "cluster_key").read_text().strip()


def derived_secret(purpose: str) -> str:
    """Return 64 hex digits that are the same on every member."""
    return hmac.new(cluster_key().encode(), purpose.encode(), "sha256").hexdigest()


def check_parameters(parameters: dict[str, str]) -> None:
    """Let PostgreSQL validate the parameters. Patroni would skip a wrong one with a warning."""
    (RUNTIME / "postgresql.conf").touch()
    for name, value in parameters.items():
        where = f"postgres_parameters.{name}"
        if MANAGED.fullmatch(name):
            raise ClusterError(f"{where}: the stack sets this parameter itself. Take it out.")
        try:
            run("postgres", "-C", "port", "-D", RUNTIME, "-c", f"{name}={value}")
        except ClusterError as error:
            raise ClusterError(f"{where}: {error}. Correct it.") from None
