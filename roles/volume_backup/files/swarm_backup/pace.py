"""Space the hourly backups so that they take at most a twentieth of the time."""

from __future__ import annotations

import time
from collections.abc import Sequence

from .system import Json

HOURLY = "hourly"
# Each period divides the next, so a slow node's backups coincide with those of the faster nodes.
PERIODS = (1, 2, 4, 8, 24)
FIRST_HOUR = 2  # the daily backup runs at this hour of the node's time zone
SHARE = 20
MISSED = 3  # periods without a good backup until it is overdue


def is_hourly(config: Json) -> bool:
    return bool(config["schedules"].get("volume_backup_schedule") == HOURLY)


def period(durations: Sequence[float]) -> int:
    """Return the hours between backups. One slow backup, such as the first, does not count."""
    seconds = min(durations[-2:]) if len(durations) > 1 else 0
    return next((hours for hours in PERIODS if hours * 3600 >= SHARE * seconds), PERIODS[-1])


def is_due(status: Json, now: float) -> bool:
    """Return whether a period has begun since the last backup started."""
    length = period(status.get("durations", ())) * 3600
    offset = time.localtime(now).tm_gmtoff - FIRST_HOUR * 3600
    return bool((now + offset) // length != (status.get("started", 0) + offset) // length)


def max_age(config: Json, durations: Sequence[float]) -> int:
    """Return the seconds after which the last good backup is too old."""
    limit = int(config["max_age"])
    return min(limit, MISSED * period(durations) * 3600) if is_hourly(config) else limit
