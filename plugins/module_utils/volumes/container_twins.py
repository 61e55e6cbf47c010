# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the files that another task of a service has written too, with the same content.

The backup program runs this file too.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from enum import IntEnum
from functools import cache, cached_property, partial
from typing import Any

from . import container_layers
from .container_layers import START_SECONDS, seconds_of
from .container_walk import Files, Walk

# The comparison reads so much of a container and its twins. The other files count as different.
MOST_BYTES = 2**28
LEAST_COST = 4096  # the bytes that a file takes from that at least
# Larger findings get no digest.
DIGEST_FILES, DIGEST_BYTES = 5000, 2**25
LOGS = ("-wal", ".wal", "-journal")


class Match(IntEnum):
    """A file that two tasks wrote LATE may be one upload that came twice, or was copied by hand."""

    NONE = 0
    LATE = 1
    EARLY = 2  # both wrote it soon after their starts, so each task makes it


class Twins:
    """Compares a walk's files with those of `others`, the service's inspected containers."""

    def __init__(self, walk: Walk, others: Callable[[], Iterable[Mapping[str, Any]]]) -> None:
        self._walk, self._others = walk, others
        self._budget = MOST_BYTES
        self._digest = cache(self._read_digest)

    @cached_property
    def _trees(self) -> list[tuple[str, float]]:
        """Each twin's folder on the host that corresponds to the walk's, and its start."""
        return [
            (layers.upper, seconds_of(other["State"].get("StartedAt")))
            for other in self._others()
            for layers, top in container_layers.trees_of(other)
            if layers and top == self._walk.top and layers.upper != self._walk.layers.upper
        ]

    def split(self, files: Files) -> tuple[Files, Files]:
        """Return the files without a match, and those with a late one."""
        own, late = Files(), Files()
        for folder, entries in files.items():
            inner = folder[len(self._walk.top) :]
            if not any(os.path.isdir(upper + inner) for upper, _started in self._trees):
                own[folder] = entries
                continue
            for name, (second, size) in entries.items():
                match = self.match([f"{folder}/{name}"], second)
                if match is not Match.EARLY:
                    (late if match else own).setdefault(folder, {})[name] = (second, size)
        return own, late

    def match(self, paths: Sequence[str], second: float) -> Match:
        """Compare a file, and the logs that may be beside it. It was written at this second."""
        best, inner = Match.NONE, [path[len(self._walk.top) :] for path in paths]
        for upper, started in self._trees:
            with suppress(OSError):
                if all(self._is_equal(upper, path) for path in inner):
                    other = os.lstat(upper + inner[0]).st_ctime - started
                    is_early = max(second, other) <= START_SECONDS
                    best = max(best, Match.EARLY if is_early else Match.LATE)
            if best is Match.EARLY or (best and second > START_SECONDS):
                break
        return best

    def _is_equal(self, upper: str, path: str) -> bool:
        own = self._walk.layers.upper
        size = _size(own + path)
        return size == _size(upper + path) and (
            not size or self._digest(own, path) == self._digest(upper, path)
        )

    def digest_of(self, paths: Sequence[str]) -> str:
        """Return a hash of these files for a comparison with other nodes, or "" for none."""
        whole, upper = hashlib.sha256(), self._walk.layers.upper
        inner = sorted(path[len(self._walk.top) :] for path in paths)
        try:
            for path in (path for path in inner if _size(upper + path)):
                whole.update(os.fsencode(path) + b"\0" + self._digest(upper, path))
        except OSError:
            return ""
        return whole.hexdigest()

    def _read_digest(self, upper: str, path: str) -> bytes:
        """Raises OSError, also once the budget is spent."""
        if (cost := max(_size(upper + path), LEAST_COST)) > self._budget:
            raise OSError("the comparison reached its limit")
        self._budget -= cost
        digest = hashlib.sha256()
        with container_layers.open_file(upper, path) as file:
            for piece in iter(partial(file.read, 2**16), b""):
                digest.update(piece)
        return digest.digest()


def _size(file: str) -> int:
    try:
        return os.lstat(file).st_size
    except FileNotFoundError:
        return 0
