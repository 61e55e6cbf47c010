# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format the recorded releases of a stack for people."""

from __future__ import annotations

from collections.abc import Sequence

from ..model.references import parse_reference
from .history import short_image
from .source import Source
from .stored import WATCHED, Record, current_record


def lines(records: Sequence[Record]) -> list[str]:
    """Format the recorded releases for display, newest first."""
    current = current_record(records)
    listed: list[str] = []
    for record, before in zip(records, [*records[1:], {}]):
        mark = "*" if record is current else " "
        verdict = record["verdict"] + ("" if record.get(WATCHED, True) else " (not watched)")
        listed.append(
            f"{mark} {record['number']}: {record['tag']}, {verdict}, {record['when']} by "
            f"{record['who'] or 'unknown'}: {'; '.join(_contents(record, before))}"
        )
    return listed


def _contents(record: Record, before: Record) -> list[str]:
    """Return what tells a release from the one `before` it, without any value."""
    source, images = Source.of(record), record["images"]
    if source.commit and before:
        images = _updated_images(record, before)
    versions = [f"{name} {short_image(image).partition(':')[2]}" for name, image in images.items()]
    parts = [f"rollback to {record['restores']}"] if "restores" in record else []
    parts += [str(source)] if source.commit else []
    if record.get("variables"):
        parts.append(f"changed {', '.join(record['variables'])}")
    for name, count in record.get("replicas", {}).items():
        if count and before.get("replicas", {}).get(name) not in (None, 0, count):
            parts.append(f"{name} scaled to {count}")
    return [*parts, ", ".join(versions)] if versions else parts


def _updated_images(record: Record, before: Record) -> dict[str, str]:
    """Return the images that differ from those `before`, unless the release's new tag says so."""
    new_tag = record["tag"] if record["tag"] != before["tag"] else None
    return {
        name: image
        for name, image in record["images"].items()
        if image != before["images"].get(name) and parse_reference(image).tag != new_tag
    }
