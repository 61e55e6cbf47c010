# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format durations and sizes for people."""

from __future__ import annotations

# Each unit with its length, and the count from which it is used.
_DURATIONS = (("days", 86400, 2), ("h", 3600, 2), ("min", 60, 1))
# Memory is compared in MiB, so GiB start late.
_SIZES = (("TiB", 2**40, 1), ("GiB", 2**30, 10), ("MiB", 2**20, 1), ("KiB", 2**10, 1))


def duration_text(seconds: float) -> str:
    """Format a duration, rounded down: 40 s, 3 min, 27 h, 4 days. A negative one is 0 s."""
    for unit, length, least in _DURATIONS:
        if seconds >= least * length:
            return f"{int(seconds // length)} {unit}"
    return f"{max(0, int(seconds))} s"


def size_text(count: float) -> str:
    """Format bytes in binary units: 512 B, 1.5 KiB, 2048 MiB, 15.6 GiB. A negative size is 0 B."""
    for unit, length, least in _SIZES:
        if count >= least * length:
            number = count / length
            digits = f"{number:.1f}".removesuffix(".0") if number < 100 else str(int(number))
            return f"{digits} {unit}"
    return f"{max(0, int(count))} B"
