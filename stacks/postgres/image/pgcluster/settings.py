"""The stack's settings and secrets, and their validation."""

from __future__ import annotations

import hmac
import json
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .system import ClusterError

SECRETS = Path("/run/secrets")


@dataclass(frozen=True)
class Settings:
    """`parameters` is the inventory's postgres_parameters, `login` postgres_repository_login."""

    node: str
    repository: str
    restore_from: str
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
            restore_from=os.environ.get("RESTORE_FROM", ""),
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


def numeric_value(name: str, text: str) -> int:
    """Return the value of a parameter that is a count or a switch."""
    switches = {"on": 1, "true": 1, "yes": 1, "off": 0, "false": 0, "no": 0}
    if text.lower() in switches:
        return switches[text.lower()]
    if not re.fullmatch(r"0|[1-9][0-9]*", text):
        raise ClusterError(f"postgres_parameters.{name}: write a plain whole number, or on or off.")
    return int(text)
