"""The major versions of the image, of a server and of stored data."""

from __future__ import annotations

import functools
from pathlib import Path

from .system import PGDATA, ClusterError, run

UPGRADE = "ansible-playbook playbooks/upgrade_database.yml -e stack=postgres -e service=member"
OF_SERVER = "SELECT current_setting('server_version_num')::int / 10000"
# This file is in the data folder, so that replicas and backups have it too.
_PREDECESSOR = "upgraded-from"


@functools.cache
def of_image() -> int:
    """The program prints "postgres (PostgreSQL) 17.6 (Debian …)"."""
    return int(run("postgres", "--version").split()[2].partition(".")[0])


def of_folder(data: Path) -> int:
    return int((data / "PG_VERSION").read_text())


def require(version: int, what: str) -> None:
    """Raise ClusterError unless the image can open data of this version."""
    if version != of_image():
        raise ClusterError(
            f"{what} is of PostgreSQL {version}, and this image has {of_image()}. Set "
            f"postgres_env.POSTGRES_VERSION to {version}, and release the stack postgres with a "
            "tag of that version, or with a new one."
        )


def record_predecessor(identifier: int, data: Path) -> None:
    """Store the old cluster's system identifier, so that the new one may use its repository."""
    (data / _PREDECESSOR).write_text(str(identifier))


def is_predecessor(identifier: int) -> bool:
    file = PGDATA / _PREDECESSOR
    return file.exists() and file.read_text() == str(identifier)
