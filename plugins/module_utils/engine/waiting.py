# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The loop that waits for something until a timeout."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator

FIRST_PAUSE = 0.05  # seconds


def attempts(timeout: float, interval: float) -> Iterator[bool]:
    """Yield at once, and again after each pause, until `timeout` seconds are over.

    The yielded value is true for the last attempt, which starts at or after the timeout.
    The pauses double from FIRST_PAUSE up to `interval` seconds, so a short wait ends early.
    """
    deadline = time.monotonic() + timeout
    pause = min(FIRST_PAUSE, interval)
    while time.monotonic() < deadline:
        yield False
        time.sleep(max(0.0, min(pause, deadline - time.monotonic())))
        pause = min(2 * pause, interval)
    yield True


def wait_until(condition: Callable[[], object], timeout: float, interval: float) -> bool:
    """Return whether `condition` becomes true within `timeout` seconds."""
    return any(condition() for _last in attempts(timeout, interval))
