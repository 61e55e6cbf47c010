# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute a schedule's next run. systemd evaluates the calendar, and zoneinfo the time zone.

systemd alone would skip a run whose time does not exist when daylight saving time begins.
"""

from __future__ import annotations

import math
import re
import shutil
import time
import zoneinfo
from datetime import datetime, timezone, tzinfo

from ..model.text import did_you_mean
from ..stackfile.schedule import Schedule, ScheduleError, calendar_events, duration
from . import commands

EVERY = "@every "


def validate(schedule: Schedule) -> None:
    """Raise ScheduleError for a wrong schedule. Without systemd, calendar events are unchecked."""
    zone_of(schedule)
    calendar_events(schedule.when)
    if shutil.which("systemd-analyze") and not next_run(schedule, time.time()):
        raise ScheduleError(f"{schedule.when!r} matches no time in the future. Correct the date.")


def zone_of(schedule: Schedule) -> tzinfo:
    """Return the schedule's time zone. Raises ScheduleError."""
    name = schedule.timezone
    try:
        return timezone.utc if name == "UTC" else zoneinfo.ZoneInfo(name)
    except (KeyError, ValueError, OSError):
        known = zoneinfo.available_timezones()
        remedy = "Write it like Europe/Paris." if known else "Install the package tzdata."
        text = f"the time zone {name!r} is unknown. {did_you_mean(name, known) or remedy}"
        raise ScheduleError(text) from None


def next_run(schedule: Schedule, after: float) -> int:
    """Return the first whole minute after a time at which a run is due, or 0 if there is none.

    Times are seconds since 1970. Raises ScheduleError.
    """
    minute = int(after // 60 * 60)
    if schedule.when.startswith(EVERY):
        interval = duration(schedule.when.removeprefix(EVERY), "interval")
        times = [(minute // interval + 1) * interval]
    else:
        zone = zone_of(schedule)
        times = [_next_event(event, zone, minute) for event in calendar_events(schedule.when)]
    return math.ceil(min(filter(None, times), default=0) / 60) * 60


def _next_event(event: str, zone: tzinfo, after: int) -> int:
    """Return an event's next time. A time of day that occurs twice counts the first time."""
    clock = datetime.fromtimestamp(after, zone).replace(tzinfo=timezone.utc)
    offset = int(clock.timestamp()) - after
    while found := _next_on_clock(event, clock):
        clock, is_hourly = found
        # An event of every hour keeps its rhythm while the clocks change.
        if is_hourly and (steady := int(clock.timestamp()) - offset) <= after + 3600:
            return steady
        if (moment := int(clock.replace(tzinfo=zone).timestamp())) > after:
            return moment
    return 0


def _next_on_clock(event: str, after: datetime) -> tuple[datetime, bool] | None:
    """Return an event's next time in UTC and whether it matches every hour, or None."""
    command = ["env", "TZ=UTC", "LC_ALL=C", "systemd-analyze", "calendar"]
    base = f"--base-time=@{after.timestamp():.0f}"
    code, output, _errors = commands.run([*command, base, "--", f"{event} UTC"])
    if code:
        raise ScheduleError(
            f"{event!r} is neither a cron expression nor a calendar event. Write it like "
            "'30 3 * * 1-5' or 'Mon..Fri 03:30', and put a time zone under `timezone`."
        )
    match = re.search(r"Next elapse: \w+ (\S+ \S+) UTC", output)
    return (datetime.fromisoformat(f"{match[1]}+00:00"), " *:" in output) if match else None
