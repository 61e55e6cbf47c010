# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the times that users pass to a restore, in every form that our lists and names have."""

from __future__ import annotations

import re
import time
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone

NOW = ("now", "latest")
EXAMPLES = "2026-11-24, 2026-11-24T03:00 or 2026-11-24T03:00:15Z"
_TIME = re.compile(
    r"(?P<year>\d{4})(?P<dash>-?)(?P<month>\d\d)(?P=dash)(?P<day>\d\d)"
    r"(?:[T_ ](?P<hour>\d\d)(?::?(?P<minute>\d\d)(?::?(?P<second>\d\d)(?:[.,](?P<part>\d+))?)?)?)?"
    r" ?(?:Z|UTC|(?P<sign>[+-])(?P<hours>\d\d)(?::?(?P<minutes>[0-5]\d))?)?",
    re.ASCII | re.IGNORECASE,
)
_UNPADDED = re.compile(r"(?<![\d.,])\d(?!\d)")
_UNITS = {"second": 1, "minute": 60, "hour": 3600, "day": 86400}


@dataclass(frozen=True)
class Span:
    """The day, hour, minute or second that a text names. `start` is in UTC."""

    start: datetime
    seconds: int


def parse(text: str) -> Span | None:
    """Return the span of an ISO 8601 time, or None. A time without a zone is in UTC."""
    try:
        if not (found := _TIME.fullmatch(_UNPADDED.sub(r"0\g<0>", text.strip()))):
            start = datetime.fromisoformat(text)  # rarer forms, such as a week's day
            return Span(start.replace(tzinfo=start.tzinfo or timezone.utc), 1)
        names = ("year", "month", "day", "hour", "minute", "second", "hours", "minutes")
        year, month, day, hour, minute, second, hours, minutes = (int(found[n] or 0) for n in names)
        offset = timedelta(hours=hours, minutes=minutes) * (-1 if found["sign"] == "-" else 1)
        micro = int((found["part"] or "").ljust(6, "0")[:6])
        start = datetime(year, month, day, hour, minute, second, micro, timezone(offset))
        length = next(seconds for unit, seconds in _UNITS.items() if found[unit])
        return Span(start.astimezone(timezone.utc), length)
    except (ValueError, OverflowError):
        return None


def is_time(text: str) -> bool:
    return text in NOW or parse(text) is not None


def last_second(text: str) -> int | None:
    """Return the end of the span that a text names, in seconds since 1970; None for other texts."""
    span = parse(text)
    return int(span.start.timestamp()) + span.seconds - 1 if span else None


def first_moment(text: str) -> str:
    """Return the start of the span as PostgreSQL's image reads it. Other texts stay as they are."""
    span = parse(text)
    return span.start.isoformat() if span else "now" if text in NOW else text


def shown_time(seconds: float) -> str:
    """Format a time in UTC, as `parse` reads it."""
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds))
