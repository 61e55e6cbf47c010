# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A service's schedule, the labels of scheduled jobs, and the translation of cron expressions."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, fields
from typing import Any, NamedTuple

from ..model.api import Api
from ..model.references import image_name
from ..model.run_labels import RUN_OF, labels_of
from . import compose_values

LABEL = "monsterstack.swarm.schedule"  # on a scheduled service: its Schedule as JSON
CRONJOB = "swarm.cronjob."  # the prefix of swarm-cronjob's labels

SHORTHANDS = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")


class ScheduleError(ValueError):
    """A schedule is invalid; the message says why, and what to write."""


@dataclass(frozen=True)
class Schedule:
    """When a service runs, and for how many seconds at most."""

    when: str
    timezone: str = "UTC"
    timeout: int = 3600
    replicas: int = 1
    from_labels: bool = False  # swarm-cronjob's labels define it
    preview: bool = False  # it never runs

    @classmethod
    def from_definition(cls, entry: Mapping[str, Any]) -> Schedule:
        """Read an entry of definition.yml's `schedule`. Raises ScheduleError."""
        timeout = duration(entry.get("timeout", cls.timeout), "timeout")
        return cls(str(entry["when"]).strip(), str(entry.get("timezone", cls.timezone)), timeout)

    @classmethod
    def from_cronjob(cls, labels: Mapping[str, str]) -> Schedule:
        """Read swarm-cronjob's labels. Raises ScheduleError."""
        when, timezone = labels.get(f"{CRONJOB}schedule", "").strip(), cls.timezone
        if zoned := re.fullmatch(r"(?:CRON_)?TZ=(\S+)\s+(.*)", when):
            timezone, when = zoned.groups()
        replicas = labels.get(f"{CRONJOB}replicas", "1")
        if not re.fullmatch("[1-9][0-9]{0,3}", replicas):
            raise ScheduleError(f"{CRONJOB}replicas is {replicas!r}. Write a number from 1.")
        # swarm-cronjob has no timeout, so the limit is generous.
        return cls(when, timezone, 86400, int(replicas), from_labels=True)

    @classmethod
    def from_spec(cls, spec: Api) -> Schedule | None:
        """Return the schedule that a release gave a service, or None."""
        try:
            data = json.loads(spec["Labels"][LABEL])
            return cls(**{key.name: data[key.name] for key in fields(cls) if key.name in data})
        except (KeyError, TypeError, ValueError):
            return None

    def label(self) -> str:
        return json.dumps(asdict(self))

    def __str__(self) -> str:
        return f"{self.when} ({self.timezone})"


def is_run(service: Api) -> bool:
    """Return whether an entry of /services is a run of a scheduled job."""
    return RUN_OF in labels_of(service)


def is_cronjob(labels: Mapping[str, str]) -> bool:
    """Return whether a service's labels enable swarm-cronjob."""
    return str(labels.get(f"{CRONJOB}enable")).lower() in ("1", "t", "true")


def has_swarm_cronjob(services: Iterable[Api], images: Iterable[str] = ()) -> bool:
    """Return whether that program is among the entries of /services, or among `images`."""
    specs = (service["Spec"]["TaskTemplate"].get("ContainerSpec") or {} for service in services)
    every = [*images, *(spec.get("Image", "") for spec in specs)]
    return any(image_name(image) == "swarm-cronjob" for image in every)


def duration(value: Any, name: str) -> int:
    """Return the seconds of a duration such as 1h30m. Raises ScheduleError."""
    try:
        seconds = int(value) if str(value).isdecimal() else int(compose_values.seconds(str(value)))
    except compose_values.ComposeError:
        seconds = 0
    if not 0 < seconds < 10**9:
        raise ScheduleError(f"the {name} {value!r} is not a duration. Write it like 10m or 1h30m.")
    return seconds


class _Field(NamedTuple):
    name: str
    least: int
    most: int
    names: tuple[str, ...] = ()


FIELDS = (
    _Field("second", 0, 59),
    _Field("minute", 0, 59),
    _Field("hour", 0, 23),
    _Field("day", 1, 31),
    _Field("month", 1, 12, MONTHS),
    _Field("weekday", 0, 7, WEEKDAYS),
)


def calendar_events(when: str) -> list[str]:
    """Translate a cron expression into systemd's calendar events. Raises ScheduleError.

    Any other text is returned as it is. A sixth field comes first and has the seconds.
    """
    texts = SHORTHANDS.get(when, when).replace("?", "*").split()
    if len(texts) not in (5, 6):
        return [when]
    texts = ["0", *texts][-6:]
    values = [_values(text, field) for text, field in zip(texts, FIELDS)]
    second, minute, hour, day, month = (
        "*" if len(numbers) > field.most - field.least else ",".join(map(str, numbers))
        for numbers, field in zip(values, FIELDS[:5])
    )
    weekday = ",".join(WEEKDAYS[number % 7] for number in values[5])
    clock = f"{hour}:{minute}:{second}"
    if texts[3].startswith("*") or texts[5].startswith("*"):
        return [f"{weekday} *-{month}-{day} {clock}"]
    # With both a day and a weekday, cron needs either to match, and systemd both.
    return [f"*-{month}-{day} {clock}", f"{weekday} *-{month}-* {clock}"]


def _values(text: str, field: _Field) -> list[int]:
    """Return the numbers that one field of a cron expression matches."""
    numeric = re.sub(r"(?<![^,])\*(?!\w)", f"{field.least}-{field.most}", text.lower())
    for number, name in enumerate(field.names, field.least):
        numeric = re.sub(rf"\b{name}\b", str(number), numeric)
    values: set[int] = set()
    for part in numeric.split(","):
        match = re.fullmatch(r"(\d\d?)(?:-(\d\d?))?(?:/([1-9]\d?))?", part)
        first, last, step = match.groups() if match else ("-1", None, None)
        end = int(last or (field.most if step else first))
        if not field.least <= int(first) <= end <= field.most or int(step or 1) > field.most + 1:
            raise ScheduleError(
                f"the {field.name} {text!r} is invalid. Use {field.least} to {field.most}, as in "
                "5, 1-5, 1,5 or */5."
            )
        values.update(range(int(first), end + 1, int(step or 1)))
    return sorted(values)
