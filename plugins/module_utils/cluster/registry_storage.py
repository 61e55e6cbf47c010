# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The registry's storage folder: which images no release needs, and removing their links.

The layout is that of the distribution project's file system driver (registry/storage/paths.go),
which is the same in versions 2 and 3. The registry's own garbage collection then frees the layers.
"""

from __future__ import annotations

import json
import shutil
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path

from ..model.api import Api
from ..model.references import parse_reference


@dataclass(frozen=True)
class Dropped:
    """A manifest to remove, with the tags that point to it."""

    repository: str
    digest: str
    tags: tuple[str, ...]


def named_images(records: Iterable[Api], services: Iterable[Api], tasks: Iterable[Api]) -> set[str]:
    """Return the images of recorded releases, services, their previous specs, and tasks."""
    templates = [task["Spec"] for task in tasks if task["DesiredState"] in ("ready", "running")]
    templates += [
        service[key]["TaskTemplate"]
        for service in services
        for key in ("Spec", "PreviousSpec")
        if key in service
    ]
    images = {(one.get("ContainerSpec") or {}).get("Image") for one in templates}
    for record in records:
        bodies = ((record.get("compose") or {}).get("services") or {}).values()
        images |= {*record["images"].values(), *((body or {}).get("image") for body in bodies)}
    return {image for image in images if image}


def unneeded(storage: Path, address: str, named: Collection[str]) -> list[Dropped]:
    """Return the manifests to remove from the registry at `address`.

    Two kinds stay although nothing names them: those of a repository that no release uses, and
    those pushed after a repository's newest named image, which may wait for their release.
    """
    base = storage / "docker/registry/v2"
    references = [parse_reference(one) for one in named]
    found = []
    for name in sorted({one.name for one in references if one.name.startswith(f"{address}/")}):
        repository = name.removeprefix(f"{address}/")
        manifests = base / "repositories" / repository / "_manifests"
        pushed = {
            f"sha256:{link.parent.name}": link.stat().st_mtime
            for link in manifests.glob("revisions/sha256/*/link")
        }
        tags = {
            link.parents[1].name: link.read_text("utf-8").strip()
            for link in manifests.glob("tags/*/current/link")
        }
        # A digest counts under any name: the registry may have had another address.
        keep = {one.digest for one in references}
        keep |= {
            tags.get(reference.tag or "latest", "")
            for reference in references
            if reference.name == name and not reference.digest
        }
        keep &= set(pushed)
        newest = max((pushed[digest] for digest in keep), default=0.0)
        keep |= {digest for digest, at in pushed.items() if at >= newest}
        rest = list(keep)
        while rest:
            children = _children(base, rest.pop()) - keep
            keep |= children
            rest += children
        found += [
            Dropped(repository, digest, tuple(sorted(t for t in tags if tags[t] == digest)))
            for digest in sorted(set(pushed) - keep)
        ]
    return found


def _children(base: Path, digest: str) -> set[str]:
    """Return the manifests that an index lists: platforms and attestations."""
    name = digest.removeprefix("sha256:")
    blob = base / "blobs/sha256" / name[:2] / name / "data"
    listed = json.loads(blob.read_bytes()).get("manifests") if blob.exists() else None
    return {one["digest"] for one in listed or ()}


def unlink(storage: Path, dropped: Iterable[Dropped]) -> None:
    """Removes manifests, the tags first: an interrupted run leaves no tag without its image."""
    for manifest in dropped:
        manifests = storage / "docker/registry/v2/repositories" / manifest.repository / "_manifests"
        name = manifest.digest.removeprefix("sha256:")
        for tag in manifest.tags:
            shutil.rmtree(manifests / "tags" / tag)
        for folder in list(manifests.glob(f"tags/*/index/sha256/{name}")):
            shutil.rmtree(folder)
        shutil.rmtree(manifests / "revisions/sha256" / name)
