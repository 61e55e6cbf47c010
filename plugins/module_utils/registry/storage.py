# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The registry's storage folder: reading its repositories, and removing their links.

The layout is that of the distribution project's file system driver (registry/storage/paths.go),
which is the same in versions 2 and 3. The registry's own garbage collection then frees the layers.
"""

from __future__ import annotations

import json
import os
import re
import shutil
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..model.api import Api
from . import expired_tags

BASE = "docker/registry/v2"
# The role images gives each build this tag. A label would not do: derived images inherit it.
BUILD_TAG = re.compile("src-[0-9a-f]{12}")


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
        images |= {*(record.get("job_images") or {}).values()}
    return {image for image in images if image}


@dataclass(frozen=True)
class Repository:
    """The manifests of one repository, by digest."""

    name: str
    pushed: Mapping[str, float]  # the time of the last push, in seconds since 1970
    children: Mapping[str, set[str]]
    tags: Mapping[str, str]  # the digest of each tag
    built: set[str]  # the images that this collection has built
    added: set[str]  # the tags that did not come with a build

    def with_children(self, digests: Iterable[str]) -> set[str]:
        """Return these manifests and all that they list."""
        found = set(digests)
        for digest in list(found):
            found |= self.with_children(self.children.get(digest, ()))
        return found

    def without(self, keep: Iterable[str]) -> list[Dropped]:
        """Return the manifests that `keep` does not need."""
        tags = sorted(self.tags.items())
        return [
            Dropped(self.name, digest, tuple(tag for tag, target in tags if target == digest))
            for digest in sorted(self.pushed.keys() - self.with_children(keep))
        ]


def _folders(storage: Path) -> Iterator[Path]:
    """Yield the folder of each repository. Only the registry's own folders start with `_`."""
    for folder, inside, _files in os.walk(storage / BASE / "repositories"):
        if any(name.startswith("_") for name in inside):
            yield Path(folder)
        inside[:] = sorted(name for name in inside if not name.startswith("_"))


def read(storage: Path) -> list[Repository]:
    """Return all repositories. Raises OSError."""
    found = []
    for folder in _folders(storage):
        pushed = {
            f"sha256:{link.parent.name}": link.stat().st_mtime
            for link in folder.glob("_manifests/revisions/sha256/*/link")
        }
        tags = {
            link.parents[1].name: link.read_text("utf-8").strip()
            for link in folder.glob("_manifests/tags/*/current/link")
        }
        built = {
            f"sha256:{entry.name}"
            for entry in folder.glob("_manifests/tags/src-*/index/sha256/*")
            if BUILD_TAG.fullmatch(entry.parents[2].name)
        }
        name = str(folder.relative_to(storage / BASE / "repositories"))
        children = {digest: _children(storage, digest) for digest in pushed}
        added = _added_tags(folder, tags, built)
        found.append(Repository(name, pushed, children, tags, built & pushed.keys(), added))
    return found


def _added_tags(folder: Path, tags: Mapping[str, str], built: set[str]) -> set[str]:
    """Return the tags other than a build's own two: its source hash, and the next one pushed."""
    names = [tag for tag in tags if not BUILD_TAG.fullmatch(tag)]
    names.sort(key=lambda tag: (folder / "_manifests/tags" / tag / "current/link").stat().st_mtime)
    first = {tags[tag]: tag for tag in reversed(names) if tags[tag] in built}
    return set(names) - set(first.values())


def is_receiving(storage: Path, since: float) -> bool:
    """Return whether a push has sent data after `since`, but no manifest yet."""
    for folder in _folders(storage):
        manifests = folder.glob("_manifests/revisions/sha256/*/link")
        complete = max([since, *(link.stat().st_mtime for link in manifests)])
        parts = [*folder.glob("_uploads/*/data"), *folder.glob("_layers/sha256/*/link")]
        if any(part.stat().st_mtime > complete for part in parts):
            return True
    return False


def _blob(storage: Path, digest: str) -> Path:
    name = digest.removeprefix("sha256:")
    return storage / BASE / "blobs/sha256" / name[:2] / name / "data"


def _children(storage: Path, digest: str) -> set[str]:
    """Return the manifests that an index lists: platforms and attestations."""
    blob = _blob(storage, digest)
    try:
        listed = json.loads(blob.read_bytes()).get("manifests") if blob.exists() else None
    except ValueError as problem:
        raise OSError(f"The manifest {blob} is damaged: {problem}") from problem
    return {one["digest"] for one in listed or ()}


def unlink(storage: Path, dropped: Sequence[Dropped]) -> None:
    """Removes manifests, the tags first: an interrupted run leaves no tag without its image."""
    tags = [(one.repository, tag) for one in dropped for tag in one.tags]
    expired_tags.add(storage, [pair for pair in tags if not BUILD_TAG.fullmatch(pair[1])])
    for manifest in dropped:
        manifests = storage / BASE / "repositories" / manifest.repository / "_manifests"
        name = manifest.digest.removeprefix("sha256:")
        for tag in manifest.tags:
            shutil.rmtree(manifests / "tags" / tag)
        for folder in list(manifests.glob(f"tags/*/index/sha256/{name}")):
            shutil.rmtree(folder)
        shutil.rmtree(manifests / "revisions/sha256" / name)


def remove_remains(storage: Path) -> None:
    """Remove what garbage collection leaves: links to freed layers, and empty repositories."""
    for folder in list(_folders(storage)):
        for link in list(folder.glob("_layers/sha256/*")):
            if not _blob(storage, link.name).exists():
                shutil.rmtree(link)
        if not any(folder.glob("_manifests/revisions/*/*/link")):
            for part in list(folder.glob("_*")):
                shutil.rmtree(part)
            for empty in (folder, *folder.parents):
                if empty == storage / BASE / "repositories" or any(empty.iterdir()):
                    break
                empty.rmdir()
