# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inspect only the images that a release needs. The containerd store lists all of them slowly."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ..engine.client import Engine
from ..model.references import REFERENCE, familiar, parse_reference
from ..records.stored import Record

# Every so many releases list all images, so that the clean-up finds those that it had to leave.
LIST_EVERY = 10


def needed(records: Sequence[Record], builds: Iterable[str]) -> list[str] | None:
    """Return the images that a stack's next release asks about, or None for all.

    `records` are newest first, and `builds` are the `name:tag` of the images that it may build.
    """
    good = [record for record in records if record["verdict"] == "converged"]
    if not good or records[0]["number"] % LIST_EVERY == 0:
        return None
    # Two releases are on standby, and the oldest one may be forgotten.
    found = [
        image
        for record in (*good[:2], records[-1])
        for image in (*record["images"].values(), *(record.get("job_images") or {}).values())
    ]
    named = {parse_reference(image)[:2] for image in found}
    for name, tag, _digest in map(parse_reference, builds):
        found += [f"{name}:{one}" for one in (tag, good[0]["tag"]) if (name, one) not in named]
    return list(dict.fromkeys(map(_listed, filter(REFERENCE.fullmatch, found))))


def inspected(engine: Engine, references: Iterable[str]) -> list[dict[str, Any]]:
    """Return this node's images among these, as image_store.list_images. Raises EngineError."""
    images = []
    for reference in references:
        if image := engine.find(f"/images/{reference}/json"):
            # The containerd store reports no digest of an image that was pulled by its digest.
            digests = {*(image.get("RepoDigests") or ()), *([reference] * ("@" in reference))}
            labels = (image.get("Config") or {}).get("Labels")
            images.append({**image, "RepoDigests": sorted(digests), "Labels": labels})
    return images


def _listed(image: str) -> str:
    name, tag, digest = parse_reference(image)
    return f"{familiar(name)}@{digest}" if digest else f"{familiar(name)}:{tag or 'latest'}"
