# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read stored release records and find their unused images, without parsing a stack file."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Sequence
from typing import Any

from ..model.api import Api
from ..model.references import familiar, parse_reference

Record = dict[str, Any]

# A record's `format`. Raise it if a key or a hash changes its meaning, and extend migration.py.
FORMAT = 2
RELEASE_LABEL = "monsterstack.swarm.release"
# A config's data cannot change, so registry/refill.py amends it with labels.
MOVED_LABEL, LOST_LABEL, LOST = f"{RELEASE_LABEL}.moved", f"{RELEASE_LABEL}.lost", "lost"
# A release that has failed after its run had ended gets its verdict in this label.
VERDICT_LABEL = f"{RELEASE_LABEL}.verdict"
WATCHED = "watched"  # only a good release whose run skipped the watch has this key, as false
# A record keeps this many retired images, for nodes that still have them.
RETIRED_KEPT = 200


def read_records(configs: Iterable[Api]) -> list[Record]:
    """Return the recorded releases as they are stored, newest first.

    A reader of `undo` or of the file's hashes needs migration.read_migrated instead.
    """
    records: list[Record] = []
    for config in configs:
        if RELEASE_LABEL in (labels := config["Spec"].get("Labels") or {}):
            text = base64.b64decode(config["Spec"]["Data"]).decode()
            for old, new in json.loads(labels.get(MOVED_LABEL, "[]")):
                text = text.replace(old, new)
            lost = {LOST: labels[LOST_LABEL].split()} if LOST_LABEL in labels else {}
            late = {"verdict": labels[VERDICT_LABEL]} if VERDICT_LABEL in labels else {}
            records.append(json.loads(text) | lost | late)
    return sorted(records, key=lambda record: -record["number"])


def current_record(records: Sequence[Record]) -> Record | None:
    """The newest release that converged."""
    return next((record for record in records if record["verdict"] == "converged"), None)


def late_failure(records: Sequence[Record]) -> str:
    """Return a sentence if a stack's newest release has failed after its run had ended, or ""."""
    last = records[0] if records else {}
    if last.get(WATCHED, True) or last["verdict"] == "converged":
        return ""
    what = "Swarm has rolled it back" if last["verdict"] == "rolled_back" else "its tasks failed"
    return f"release {last['number']} ({last['tag']}) was not watched, and {what}"


def retired(before: Record | None, forgotten: Iterable[Record], named: Iterable[str]) -> list[str]:
    """Return this stack's former images that are now unused, as `name@digest`, newest first.

    `before` is the last record; its retired images are kept for nodes that were offline.
    `forgotten` are the records being deleted. `named` are the images of all remaining records and
    services, of any stack.
    """
    old = [image for record in forgotten for image in record["images"].values()]
    found = [*map(_listed, old), *((before or {}).get("retired") or [])]
    return unused(found, named)[:RETIRED_KEPT]


def unused(images: Iterable[str], named: Iterable[str]) -> list[str]:
    """Return those of `images` (`name@digest`) whose digest none of `named` has."""
    # A node removes an image with all its names, so a digest stays if any name of it is in use.
    staying = {"", *(parse_reference(image).digest for image in named)}
    return [image for image in dict.fromkeys(images) if image.partition("@")[2] not in staying]


def _listed(image: str) -> str:
    """`name@digest` as the engine lists an image; empty for one without a digest."""
    reference = parse_reference(image)
    return f"{familiar(reference.name)}@{reference.digest}" if reference.digest else ""
