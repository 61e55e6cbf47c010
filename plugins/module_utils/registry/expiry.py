# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the registry's unused images, and remove those that are due."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from typing import Any

from ..engine import lock
from ..engine.client import Engine, EngineError
from ..model.units import size_text
from .garbage import LocalRegistry, RegistryError
from .retention import KEEP_DAYS
from .storage import is_receiving

ABANDONED = 3600  # seconds after which an unfinished push or an expired lock has no owner
ERRORS = (RegistryError, EngineError, lock.LockLostError, OSError)


def is_busy(engine: Engine, owner: Mapping[str, Any]) -> bool:
    """Return whether anybody but `owner` has a lock."""
    others = lock.in_the_way(lock.find_all(engine), None, owner)
    return any(other.end > time.time() - ABANDONED for other in others)


@contextmanager
def idle_cluster(engine: Engine) -> Iterator[lock.Renewal | None]:
    """Hold the cluster's lock during the block. Yield None if another run has any lock."""
    owner = asdict(lock.this_owner(os.getpid(), playbook=lock.CLEAN_UP))
    if is_busy(engine, owner) or not lock.create(engine, None, owner):
        yield None
        return
    try:
        yield None if is_busy(engine, owner) else lock.Renewal(engine, owner)
    finally:
        lock.give_back(engine, None, owner)


@dataclass(frozen=True)
class Expiry:
    """The arguments of _registry_expire. Methods raise ERRORS."""

    address: str
    keep_days: int = KEEP_DAYS
    remove: bool = True
    torn_down: list[str] = field(default_factory=list)

    def mark(self, registry: LocalRegistry, dry: bool = False) -> bool:
        """Mark the unused images, and return whether a removal is due."""
        retention = registry.retention(self.address, self.keep_days)
        for image in self.torn_down:
            retention.marks.torn_down[image.partition("@")[2]] = retention.now
        if not dry:
            retention.current_marks().write(registry.storage)
        return self.remove and bool(retention.expired() or registry.was_interrupted)

    def remove_due(self, registry: LocalRegistry, freezes: bool = False) -> list[str]:
        """Return a line, or none if another run or a push leaves the removal to a later call."""
        with idle_cluster(registry.engine) as renewal:
            if not renewal or is_receiving(registry.storage, time.time() - ABANDONED):
                return []
            # A release may have named one of the images before the lock was taken.
            expired = registry.retention(self.address, self.keep_days).expired()
            freed = registry.remove(expired, renewal, freezes)
        return [f"registry: removed unused images, {size_text(freed)} freed"]
