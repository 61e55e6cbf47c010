# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a PostgreSQL image is. The backup program reads that from a running container."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

from .references import image_name, parse_reference

# The official image has its VOLUME at the first folder since version 18, and at the second before.
POSTGRES, POSTGRES_17 = "/var/lib/postgresql", "/var/lib/postgresql/data"

# The tags of the first group begin with PostgreSQL's version. The others have it as in 0.8-pg18.
_NAMES = re.compile(r"(postgres(?:ql)?|postgis)|pgvector|timescaledb(?:-ha)?")
_EXTENSION_TAG = re.compile(r"(?:^|-)pg(\d\d)\b")
# The official image and those that are built on it, also behind a mirror.
_OFFICIAL = re.compile(
    r"(?:docker\.io/)?postgres|(?:.*/)?"
    r"(?:library/postgres|pgvector/pgvector|(?:postgis|imresamu)/postgis|timescale/timescaledb)"
)


@dataclass(frozen=True)
class Postgres:
    """`version` is a text that may begin with the server's version."""

    version: str
    is_official: bool  # it has the official image's folders and start script

    @property
    def major(self) -> int:
        """The major version, or 0 if the text has none."""
        found = re.match(r"\d\d?(?!\d)", self.version)
        return int(found[0]) if found else 0

    @property
    def volume(self) -> str:
        """The image's VOLUME, or "" if only the image can tell."""
        if not (self.major and self.is_official):
            return ""
        return POSTGRES if self.major >= 18 else POSTGRES_17


def postgres_in(image: str, environment: Mapping[str, str] | None = None) -> Postgres | None:
    """Return the server in an image. A build shows it only by the image's `environment`."""
    variables, reference = environment or {}, parse_reference(image)
    if version := variables.get("PG_MAJOR") or variables.get("PG_VERSION"):
        return Postgres(version, "PGDATA" in variables)
    if not (known := _NAMES.fullmatch(image_name(image))):
        return None
    version = reference.tag if known[1] else tagged_version(reference.tag)
    return Postgres(version, bool(_OFFICIAL.fullmatch(reference.name)))


def is_postgres(image: str) -> bool:
    return postgres_in(image) is not None


def tagged_version(tag: str) -> str:
    """Return the version in an extension's tag, such as 2.17-pg16, or ""."""
    found = _EXTENSION_TAG.search(tag)
    return found[1] if found else ""
