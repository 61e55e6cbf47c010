# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove old images from a node and from its registry, after a release has ended."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress

from ..engine import background
from ..engine.client import Engine, EngineError
from ..engine.waiting import attempts
from ..images.removal import remove_managed
from .expiry import Expiry, is_busy
from .garbage import LocalRegistry

# The cluster has had no lock for so many seconds. The same run may release further stacks, and its
# nodes pull their standby images after it has unlocked them.
IMAGES_QUIET, REGISTRY_QUIET = 5.0, 60.0
PATIENCE = 900.0


def start(docker_host: str, images: Sequence[str], expiry: Expiry) -> None:
    """Return at once. `images` are as `name@digest`. Without an address, the registry stays."""
    background.start("clean-up", lambda: _clean_up(docker_host, images, expiry))


def _clean_up(docker_host: str, images: Sequence[str], expiry: Expiry) -> Iterator[str]:
    engine = Engine(docker_host, timeout=60)
    with suppress(EngineError):  # a worker sees no locks
        _await_quiet(engine, IMAGES_QUIET)
    # The engine keeps an image that a container uses, and Swarm pulls one that a task lacks.
    gone, left = remove_managed(docker_host, images, dry=False)
    yield from (f"removed {image}" for image in gone)
    yield from (f"left for a later release: {reason}" for reason in left)
    if expiry.address and (registry := LocalRegistry.find(engine)) and expiry.mark(registry):
        _await_quiet(engine, REGISTRY_QUIET)
        # Another clean-up may have done the work, and restarted the registry.
        if (registry := LocalRegistry.find(engine)) and expiry.mark(registry):
            yield from expiry.remove_due(registry, freezes=True) or ["registry: in use, not pruned"]


def _await_quiet(engine: Engine, seconds: float) -> None:
    since = time.monotonic()
    for _last in attempts(PATIENCE, 2.5):
        if is_busy(engine, {}):
            since = time.monotonic()
        elif time.monotonic() - since >= seconds:
            return
