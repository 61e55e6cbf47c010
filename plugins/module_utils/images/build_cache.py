# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Limit the cache that this collection's builds leave in an engine.

Docker collects its build cache by default only from 28.2, and turning that on restarts the engine.
Cache records have no labels, so a ledger names ours: a folder with an empty file for each ID.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..engine.client import Engine, epoch

BATCH = 2000  # IDs in one request, whose URL may have 1 MB


@dataclass(frozen=True)
class Record:
    """A record of BuildKit's cache. Times are in seconds since 1970."""

    id: str
    size: int  # bytes
    created: float
    used: float
    is_shared: bool = False  # an image has the same layer, so removing the record frees nothing


def excess(records: Sequence[Record], ours: Collection[str], limit: int) -> list[str]:
    """Return the IDs of our records beyond the `limit` bytes that were used last, oldest first."""
    own = [record for record in records if record.id in ours and not record.is_shared]
    found, total = [], 0
    for record in sorted(own, key=lambda record: -record.used):
        total += record.size
        if total > limit:
            found.append(record.id)
    return found[::-1]


def trim(engine: Engine, ledger: Path, began: float, limit: int) -> None:
    """Enter the records of a build that `began` then, and remove the excess.

    BuildKit keeps a record that a build or another record uses. Raises EngineError and OSError.
    """
    # The ledger is read first, because a parallel build may add records that the list lacks.
    known = {path.name for path in ledger.glob("*")}
    records = [
        Record(
            id=entry["ID"],
            size=entry["Size"],
            created=epoch(entry["CreatedAt"]),
            used=epoch(entry.get("LastUsedAt") or entry["CreatedAt"]),
            is_shared=entry["Shared"],
        )
        for entry in engine.get("/system/df", type="build-cache").get("BuildCache") or ()
    ]
    ours = {record.id for record in records if record.id in known or record.created >= began}
    ledger.mkdir(exist_ok=True)
    for name in ours - known:
        (ledger / name).touch()
    for name in known - ours:
        (ledger / name).unlink(missing_ok=True)
    if old := excess(records, ours, limit):
        # The engine takes a single value for this filter, as a regular expression.
        engine.post("/build/prune", None, all=True, filters={"id": ["|".join(old[:BATCH])]})
