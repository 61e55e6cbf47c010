"""Keep a second cluster out of a repository.

A copy has the key and the system identifier of its original, so pgBackRest accepts its WAL. A
recovery follows the highest timeline, which would then be the copy's.
"""

from __future__ import annotations

import contextlib
from pathlib import Path

from . import system
from .settings import Settings
from .sql import Session
from .system import TAKE_OVER, ClusterError

MEMBER_TASKS = "tasks.postgres_member"
# This file is in the data folder, so that replicas and backups have it too.
_ORIGIN = "restored-from"


def check_confirmed() -> None:
    """Raise ClusterError unless the user has confirmed the loss: a quiet cluster looks lost too."""
    if not TAKE_OVER.exists():
        raise ClusterError(
            "postgres_env.REPOSITORY: it has the backups of another cluster. For a copy, move the "
            "value to RESTORE_FROM, which is only read. Only if that cluster is gone for good, "
            "restore it and write there: ansible-playbook site.yml -e data=lost"
        )


def record_origin(settings: Settings, data: Path) -> None:
    (data / _ORIGIN).write_text(settings.restore_from.rstrip("/"))
    system.run("sync", data / _ORIGIN, data)


def check_not_origin(settings: Settings) -> None:
    """Raise ClusterError if the running cluster is a copy from what is now its REPOSITORY."""
    origins = set()
    for address in system.resolve(MEMBER_TASKS):
        with contextlib.suppress(ClusterError), Session(address, role="any") as member:
            origins.add(member.value("SELECT pg_read_file(%s, true)", _ORIGIN))
    if settings.repository.rstrip("/") in origins:
        raise ClusterError(
            "postgres_env.REPOSITORY: this cluster is a copy from there, and would write into the "
            "backups of its original. Give it a new folder, or none."
        )
