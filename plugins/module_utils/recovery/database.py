# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell where the data of a PostgreSQL member comes from."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from ..engine.recovery_record import Record


class Origin(Enum):
    RESTORED = "from the repository"
    SURVIVED = "on the disk before the recovery"
    EMPTY = "created by the recovery"
    UNKNOWN = "without proof"


@dataclass(frozen=True)
class Member:
    """Seconds since 1970: when its volume was `created`, when initdb `founded` the cluster that it
    has, and the last commit that a restore has brought back."""

    created: float
    founded: int | None = None
    restored_until: int | None = None

    @classmethod
    def read(cls, data: Path, created: float) -> Member:
        """Read a data directory. Raises OSError."""
        control, mark = data / "global/pg_control", data / "restored-until"
        # The file begins with the system identifier, whose upper half is the time of initdb
        # (BootStrapXLOG in PostgreSQL's xlog.c). Restarts, replicas and backups keep it.
        identifier = control.read_bytes()[:8] if control.is_file() else b""
        founded = int.from_bytes(identifier, sys.byteorder) >> 32
        until = int(mark.read_text("utf-8")) if mark.is_file() else None
        return cls(created, founded or None, until)

    def origin(self, record: Record) -> Origin:
        """An empty cluster also writes backups, so a restore alone proves nothing."""
        if self.founded is None:
            return Origin.UNKNOWN
        if self.founded >= record.start:
            return Origin.EMPTY
        if self.created < record.began:
            return Origin.SURVIVED
        return Origin.RESTORED if self.restored_until else Origin.UNKNOWN


def origin_of(members: Sequence[Member], record: Record) -> Origin:
    """Return the origin of a cluster's data. A replica of a survivor has a new volume."""
    origins = {member.origin(record) for member in members}
    ranked = (Origin.SURVIVED, Origin.RESTORED, Origin.EMPTY)
    return next((origin for origin in ranked if origin in origins), Origin.UNKNOWN)
