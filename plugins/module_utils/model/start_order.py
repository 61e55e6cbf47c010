# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who waits for whom in a stack file: `depends_on` with Compose's conditions.

Docker's client takes `depends_on` only as a list. The conditions therefore travel beside the
services, under the top-level key KEY, which the client accepts and Swarm never sees.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum
from typing import Any

from .findings import Finding, error, notice, warning
from .text import did_you_mean

KEY = "x-monsterstack-depends-on"


class Condition(Enum):
    STARTED = "service_started"
    HEALTHY = "service_healthy"
    COMPLETED = "service_completed_successfully"


@dataclass(frozen=True)
class Dependency:
    """One entry of a service's `depends_on`."""

    service: str
    on: str
    condition: Condition = Condition.STARTED
    required: bool = True

    @property
    def waits(self) -> bool:
        """`service_started` does not: two services may need each other to become healthy."""
        return self.condition is not Condition.STARTED


@dataclass(frozen=True)
class Order:
    """The dependencies between the services of one document."""

    dependencies: tuple[Dependency, ...] = ()

    @classmethod
    def of(cls, document: Mapping[str, Any]) -> Order:
        """Read a document whose `depends_on` are lists. Names that it lacks are left out."""
        services, conditions = _mapping(document.get("services")), _mapping(document.get(KEY))
        return cls(
            tuple(
                _dependency(name, on, _mapping(conditions.get(name)).get(on))
                for name, body in services.items()
                for listed in [_mapping(body).get("depends_on")]
                for on in (listed if isinstance(listed, list) else ())
                if isinstance(on, str) and on in services
            )
        )

    def awaited(self, condition: Condition) -> list[str]:
        """Return the services for which another one has this condition."""
        return sorted({one.on for one in self.dependencies if one.condition is condition})

    def is_optional(self, job: str) -> bool:
        """Return whether all that wait for a job to complete also start without it."""
        waiting = [
            d for d in self.dependencies if (d.on, d.condition) == (job, Condition.COMPLETED)
        ]
        return bool(waiting) and not any(one.required for one in waiting)

    def behind(self, name: str) -> list[Dependency]:
        """Return a service's dependencies, theirs, and so on."""
        found, names = [], [name]
        for service in names:
            for one in self.dependencies:
                if one.service == service:
                    found.append(one)
                    names += [] if one.on in names else [one.on]
        return found

    def waited_for(self, name: str) -> set[str]:
        """Return all that must be up or done before a service starts."""
        targets = {one.on for one in self.behind(name) if one.waits}
        return targets | {one.on for target in targets for one in self.behind(target)}

    def cycle(self) -> list[str]:
        """Return a cycle in which a service waits, from that service back to it; or nothing."""
        for start in (one for one in self.dependencies if one.waits):
            paths = {start.on: [start.service, start.on]}
            for one in self.behind(start.on):
                paths.setdefault(one.on, [*paths[one.service], one.on])
            if start.service in paths:
                return paths[start.service]
        return []


def waiting(document: Mapping[str, Any]) -> list[str]:
    """Return the services that wait for another one, also after the jobs have left the document."""
    return list(_mapping(document.get(KEY)))


def jobs_of(document: Mapping[str, Any]) -> set[str]:
    """Return the services that others wait for to complete, also after they have left."""
    return {
        on
        for entries in _mapping(document.get(KEY)).values()
        for on, entry in _mapping(entries).items()
        if _mapping(entry).get("condition") == Condition.COMPLETED.value
    }


def extract(document: dict[str, Any], file: str, resting: Collection[str]) -> list[Finding]:
    """Turn each `depends_on` of a merged stack file into a list, and keep the conditions under KEY.

    `resting` are the services that profiles leave out. Returns findings of all levels.
    """
    services = _mapping(document.get("services"))
    found: list[Finding] = []
    conditions: dict[str, dict[str, Any]] = {}
    for name, body in services.items():
        if not isinstance(given := _mapping(body).get("depends_on"), Mapping):
            continue
        body["depends_on"] = list(given)
        for on, entry in given.items():
            one = _dependency(name, on, entry)
            if on not in services:
                found += _missing(one, file, services, on in resting)
            elif one.waits:
                kept = {"condition": one.condition.value, "required": one.required}
                conditions.setdefault(name, {})[on] = kept
            if _mapping(entry).get("restart") is True:
                text = f"an update of {on} does not restart it, despite `restart: true`"
                found.append(notice(f"service {name}", text, "ignored-depends-on"))
    if conditions:
        document[KEY] = conditions
    return [*found, *_contradictions(Order.of(document), file)]


def _missing(
    one: Dependency, file: str, services: Collection[str], is_resting: bool
) -> Iterator[Finding]:
    """`docker stack deploy` takes any name, so only a wait for an unknown one is an error."""
    if not one.required or (is_resting and not one.waits):
        return
    if is_resting:
        text = f"does not wait for {one.on}, which a profile leaves out"
        remedy = "Name the profile under `profiles` in definition.yml, or add `required: false`."
    else:
        text = f"depends on {one.on}, which is no service of the stack"
        remedy = did_you_mean(one.on, services) or "Add that service, or take the name out."
    if one.waits and not is_resting:
        yield error(f"{file}: services.{one.service}.depends_on", f"it {text}", remedy)
    else:
        yield warning(f"service {one.service}", text, remedy, "depends-on-missing")


def _contradictions(order: Order, file: str) -> Iterator[Finding]:
    if cycle := order.cycle():
        text = f"these services wait for each other: {' -> '.join(cycle)}"
        remedy = "Take one of these dependencies out."
        yield error(f"{file}: services.{cycle[0]}.depends_on", text, remedy)
    jobs = order.awaited(Condition.COMPLETED)
    for one in order.dependencies:
        if one.condition is Condition.HEALTHY and one.on in jobs:
            text = f"it waits for {one.on} to be healthy, and another service waits for its end"
            remedy = f"Use one condition for {one.on}: a job has no health check."
            yield error(f"{file}: services.{one.service}.depends_on", text, remedy)


def _dependency(service: str, on: str, entry: Any) -> Dependency:
    """An unknown condition does not wait; the reader of the file has rejected it."""
    said = _mapping(entry)
    known = (one for one in Condition if one.value == said.get("condition"))
    return Dependency(
        service, on, next(known, Condition.STARTED), said.get("required") is not False
    )


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}
