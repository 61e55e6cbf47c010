# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which images leave the cluster's registry, on request or by their age."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass, field
from functools import cached_property
from pathlib import Path

from ..engine import private_files
from ..model.references import Reference, parse_reference
from .storage import Dropped, Repository

DAY = 86400  # seconds
KEEP_DAYS = 7
MARKS = ".retention.json"  # in the registry's volume
AUTO_TAG = re.compile("auto-[0-9a-f]{12}")


@dataclass(frozen=True)
class Marks:
    """Times by digest, in seconds since 1970. A lost mark only keeps its image for longer."""

    unused: dict[str, float]  # when a built image was first seen unused
    torn_down: dict[str, float]  # when its stack was removed
    released: list[str] = field(default_factory=list)  # `repository:tag` that releases have used

    @classmethod
    def read(cls, storage: Path) -> Marks:
        try:
            return cls(**json.loads((storage / MARKS).read_bytes()))
        except (FileNotFoundError, ValueError, TypeError):
            return cls({}, {})

    def write(self, storage: Path) -> None:
        text = json.dumps(asdict(self))
        private_files.write(storage / MARKS, text, private_files.PUBLIC, is_shared=True)


@dataclass(frozen=True)
class Retention:
    """The registry's content, and what the cluster needs of it. Times are seconds since 1970."""

    repositories: Sequence[Repository]
    address: str
    named: Collection[str]  # the images of recorded releases, services and tasks
    marks: Marks
    now: float
    keep_days: int = KEEP_DAYS

    def unneeded(self) -> list[Dropped]:
        """Return what an operator's prune removes.

        A repository that no release uses loses only images that this collection built, and only
        if their stack was removed or they have waited `keep_days` for a release.
        """
        used = {reference.name for reference in self._references}
        found = []
        for repository in self.repositories:
            needed = self._needed(repository)
            if f"{self.address}/{repository.name}" in used:
                found += repository.without(needed)
                continue
            old = {
                digest
                for digest in repository.built - needed
                if self._is_torn_down(repository, digest)
                or self._days_since(repository.pushed[digest]) >= self.keep_days
            }
            found += self._drop(repository, old)
        return found

    def current_marks(self) -> Marks:
        """Return the marks of the built images that are unused now. A new push resets the time."""
        since: dict[str, float] = {}
        for repository in self.repositories:
            for digest in repository.built - self._needed(repository):
                at = since.get(digest, self.marks.unused.get(digest, self.now))
                since[digest] = at if repository.pushed[digest] <= at <= self.now else self.now
        ended = {digest: at for digest, at in self.marks.torn_down.items() if digest in since}
        added = {f"{one.name}:{tag}" for one in self.repositories for tag in one.added}
        return Marks(since, ended, sorted(self._released & added))

    def expired(self) -> list[Dropped]:
        """Return the built images that have been unused for `keep_days`.

        A removal restarts the registry, so nothing expires until one image is twice that old. An
        image to which somebody added a tag stays.
        """
        days = {digest: self._days_since(at) for digest, at in self.current_marks().unused.items()}
        old = {digest for digest, age in days.items() if age >= self.keep_days}
        found = [
            manifest
            for repository in self.repositories
            for manifest in self._drop(repository, self._expirable(repository) & old)
        ]
        is_due = any(days.get(manifest.digest, 0) >= 2 * self.keep_days for manifest in found)
        return found if is_due else []

    def _expirable(self, repository: Repository) -> set[str]:
        """Return the built images on which, and on whose platforms, only releases have tags."""
        tagged = {
            repository.tags[tag]
            for tag in repository.added
            if not AUTO_TAG.fullmatch(tag) and f"{repository.name}:{tag}" not in self._released
        }
        return {one for one in repository.built if not repository.with_children([one]) & tagged}

    @cached_property
    def _released(self) -> set[str]:
        now = (f"{one.name.partition('/')[2]}:{one.tag}" for one in self._references)
        return {*self.marks.released, *now}

    def _days_since(self, at: float) -> float:
        return (self.now - at) / DAY

    def _is_torn_down(self, repository: Repository, digest: str) -> bool:
        return self.marks.torn_down.get(digest, 0) >= repository.pushed[digest]

    def _drop(self, repository: Repository, digests: set[str]) -> list[Dropped]:
        """Return these images with their parts, except what another image or the cluster needs."""
        others = repository.pushed.keys() - repository.with_children(digests)
        return repository.without(others | self._needed(repository))

    def _needed(self, repository: Repository) -> set[str]:
        """Return the named manifests, and later pushes, which may wait for their release."""
        # An image counts under any address: the registry may have had another one.
        own = [one for one in self._references if one.name.partition("/")[2] == repository.name]
        keep = {one.digest for one in self._references}
        keep |= {repository.tags.get(one.tag or "latest", "") for one in own if not one.digest}
        keep &= repository.pushed.keys()
        # A release can name one platform's image, whose index alone has the build's tag.
        keep |= {digest for digest in repository.built if repository.children[digest] & keep}
        if not own:
            return keep
        newest = max((repository.pushed[digest] for digest in keep), default=0.0)
        later = {digest for digest, at in repository.pushed.items() if at >= newest}
        ended = [digest for digest in repository.built if self._is_torn_down(repository, digest)]
        return keep | (later - repository.with_children(ended))

    @cached_property
    def _references(self) -> list[Reference]:
        return [parse_reference(image) for image in self.named]
