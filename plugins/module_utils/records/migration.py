# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bring the release records of earlier versions to the present format while they are read.

A record without `format` has format 1. Swarm's configs cannot change, so nothing is written back.
An older clone may add such a record after newer ones.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress

from ..model.api import Api
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from . import history
from .stored import FORMAT, Record, read_records


def read_migrated(configs: Iterable[Api]) -> list[Record]:
    """Return the recorded releases in the present format, newest first."""
    return migrated(read_records(configs))


def migrated(records: Sequence[Record]) -> list[Record]:
    """Return the records, which are newest first and of any stacks, in the present format."""
    result = []
    good_by_stack: dict[str, dict[int, Record]] = {}
    for record in reversed(records):
        good = good_by_stack.setdefault(record["stack"], {})
        present = record if record.get("format", 1) >= FORMAT else _from_format_1(record, good)
        if present["verdict"] == "converged":
            good[present["number"]] = present
        result.append(present)
    return result[::-1]


def _from_format_1(stored: Record, good: Mapping[int, Record]) -> Record:
    """Migrate one record. `good` has its stack's good releases before it, by number."""
    record = {**stored, "format": FORMAT}
    record.pop("behind", None)  # the rollback's target by an earlier rule
    if record.get("compose"):
        record |= _without_removed_services(record)
        with suppress(ComposeError):  # the record is of a file that Docker rejected
            record |= _hashes(record)
    if "undo" not in record:
        record["undo"] = _undo_target(record, good)
    return record


def _without_removed_services(record: Record) -> Record:
    """Format 1 may also list the services that the release was about to remove."""
    services = record["compose"].get("services") or record["images"]
    return {
        key: {name: value for name, value in record[key].items() if name in services}
        for key in ("images", "replicas", "spec_hashes")
    }


def _hashes(record: Record) -> Record:
    """Hash the file by the present rules, which leave out `version` and what Swarm ignores."""
    document = compose.without_version(record["compose"])
    hashes = history.config_hashes(document)
    # A service without a stored hash gets none, so that it is deployed again.
    known = {name: hashes[name] for name in hashes if name in record["config_hashes"]}
    return {"config_hashes": known, "compose_sha256": history.sha256(document)}


def _undo_target(record: Record, good: Mapping[int, Record]) -> int | None:
    """Derive where a rollback leads. A return to an earlier release's content was a rollback."""
    last = max(good, default=None)
    number = last
    with suppress(ComposeError):
        while number is not None and number in good:
            target: int | None = good[number]["undo"]
            if history.definition(good[number]) == history.definition(record):
                return target
            number = target
    return last
