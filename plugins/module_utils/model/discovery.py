# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delay a proxy's start until its node knows the tasks behind it.

A node that returns learns a network's endpoints in gossip's next full exchange, up to 30 s later.
Its own tasks get connections as soon as they are healthy, and a proxy could not pass those on.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterable

SECONDS = 35
START_PERIOD = f"{SECONDS + 15}s"


def wait_for_any(names: Iterable[str]) -> str:
    """Return shell commands that end when one of the names resolves, or after SECONDS."""
    lookups = " || ".join(f"getent hosts {shlex.quote(name)}" for name in sorted(set(names)))
    loop = shlex.quote(f"until {lookups}; do sleep 1; done")
    # A container's first process ignores its stop signal unless it has a trap.
    return f"trap 'exit 0' USR1; timeout {SECONDS} sh -c {loop} >/dev/null & wait"
