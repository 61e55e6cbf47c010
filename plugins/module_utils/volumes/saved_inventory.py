# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the saved copies of a node, and choose those that have expired."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass

from ..model.api import Api
from .restored_copies import copies_in
from .saved_copies import SavedCopy

FACT = "saved_copies"  # of host_info
# A rollback makes a copy soon after its release has made one, and must leave that one.
KEPT_TEMPORARY = 2


@dataclass(frozen=True)
class Stored:
    """A saved copy in a `volume`. `can_expire` is false for one that a restore has brought back.

    With `is_leftover`, it has nothing that `volume keep` takes unasked.
    """

    volume: str
    stack: str
    service: str
    slot: int
    time: float
    size: int
    can_expire: bool
    is_leftover: bool


def stored_in(volumes: Iterable[Api]) -> Iterator[Stored]:
    """Yield the copies in these inspected volumes. One that cannot be read is left alone."""
    for volume in volumes:
        with suppress(OSError, ValueError, TypeError, KeyError):
            yield from [_stored(volume["Name"], copy) for copy in copies_in(volume).values()]


def _stored(volume: str, copy: SavedCopy) -> Stored:
    size = copy.size or sum(entry.size for entry in copy.paths)
    can_expire = copy.is_temporary and volume == copy.volume
    is_leftover = all(entry.is_leftover for entry in copy.paths)
    return Stored(
        volume, copy.stack, copy.service, copy.slot, copy.time, size, can_expire, is_leftover
    )


def expired(copies: Iterable[Stored], newest: str) -> list[str]:
    """Return the volumes that the copy in the volume `newest` makes surplus.

    Any other copy may be the only one of some upload, so only temporary databases expire.
    """
    temporary = {copy.volume: copy for copy in copies if copy.can_expire}
    if not (new := temporary.pop(newest, None)):
        return []
    replica = (new.stack, new.service, new.slot)
    earlier = [one for one in temporary.values() if (one.stack, one.service, one.slot) == replica]
    earlier.sort(key=lambda copy: copy.time, reverse=True)
    return [copy.volume for copy in earlier[KEPT_TEMPORARY - 1 :]]
