# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive the services' start order from `depends_on` with Compose's conditions.

Docker's client takes `depends_on` only as a list. The conditions therefore travel beside the
services, under the top-level key KEY, which the client accepts and Swarm never sees.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from ..model.findings import Finding, Level, error, notice
from ..model.text import did_you_mean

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
        """False for `service_started`: two services may need each other to become healthy."""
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

    def waiting_at(self, links: Collection[Dependency]) -> Order:
        """Return the order in which these dependencies must be healthy first."""
        return Order(
            tuple(
                replace(link, condition=Condition.HEALTHY) if link in links else link
                for link in self.dependencies
            )
        )

    def awaited(self, condition: Condition) -> list[str]:
        """Return the services for which another one has this condition."""
        return sorted({one.on for one in self.dependencies if one.condition is condition})

    def is_optional(self, job: str) -> bool:
        """Return whether every service that waits for a job may also start without it."""
        waiting = [
            d for d in self.dependencies if (d.on, d.condition) == (job, Condition.COMPLETED)
        ]
        return bool(waiting) and not any(one.required for one in waiting)

    def behind(self, name: str) -> list[Dependency]:
        """Return a service's direct and transitive dependencies."""
        found, names = [], [name]
        for service in names:
            for dependency in self.dependencies:
                if dependency.service == service:
                    found.append(dependency)
                    names += [] if dependency.on in names else [dependency.on]
        return found

    def waited_for(self, name: str) -> set[str]:
        """Return the services that must be running or completed before `name` starts."""
        targets = {one.on for one in self.behind(name) if one.waits}
        return targets | {one.on for target in targets for one in self.behind(target)}

    def cycle(self) -> list[str]:
        """Return a cycle in which a service waits, from that service back to it; or nothing."""
        for start in (link for link in self.dependencies if link.waits):
            paths = {start.on: [start.service, start.on]}
            for link in self.behind(start.on):
                paths.setdefault(link.on, [*paths[link.service], link.on])
            if start.service in paths:
                return paths[start.service]
        return []


def waiting(document: Mapping[str, Any]) -> list[str]:
    """Return the services that wait for another one, also after the jobs have left the document."""
    return list(_mapping(document.get(KEY)))


def jobs_of(document: Mapping[str, Any]) -> set[str]:
    """Return the services whose completion is awaited, even if the document now lacks them."""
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
            dependency = _dependency(name, on, entry)
            if on not in services:
                found += _missing(dependency, file, services, on in resting)
            elif dependency.waits:
                kept = {"condition": dependency.condition.value, "required": dependency.required}
                conditions.setdefault(name, {})[on] = kept
            if _mapping(entry).get("restart") is True:
                text = f"an update of {on} does not restart it, despite `restart: true`"
                found.append(notice(f"service {name}", text, "ignored-depends-on"))
    if conditions:
        document[KEY] = conditions
    return [*found, *_contradictions(Order.of(document), file)]


def _missing(
    dependency: Dependency, file: str, services: Collection[str], is_resting: bool
) -> Iterator[Finding]:
    """Report a missing dependency. Only waiting for it is an error: Docker accepts any name."""
    if not dependency.required or (is_resting and not dependency.waits):
        return
    if is_resting:
        text = f"does not wait for {dependency.on}, which a profile leaves out"
        remedy = "Name the profile under `profiles` in definition.yml, or add `required: false`."
    else:
        text = f"depends on {dependency.on}, which is no service of the stack"
        remedy = did_you_mean(dependency.on, services) or "Add that service, or take the name out."
    if dependency.waits and not is_resting:
        yield error(f"{file}: services.{dependency.service}.depends_on", f"it {text}", remedy)
    else:
        where = f"service {dependency.service}"
        yield Finding(Level.NOTICE, where, text, remedy, "depends-on-missing")


def _contradictions(order: Order, file: str) -> Iterator[Finding]:
    if cycle := order.cycle():
        text = f"these services wait for each other: {' -> '.join(cycle)}"
        remedy = "Take one of these dependencies out."
        yield error(f"{file}: services.{cycle[0]}.depends_on", text, remedy)
    jobs = order.awaited(Condition.COMPLETED)
    for link in order.dependencies:
        if link.condition is Condition.HEALTHY and link.on in jobs:
            text = f"it waits for {link.on} to be healthy, and another service waits for its end"
            remedy = f"Use one condition for {link.on}: a job has no health check."
            yield error(f"{file}: services.{link.service}.depends_on", text, remedy)


def _dependency(service: str, on: str, entry: Any) -> Dependency:
    """Parse a `depends_on` entry. An unknown condition, reported earlier, does not wait."""
    options = _mapping(entry)
    known = (one for one in Condition if one.value == options.get("condition"))
    return Dependency(
        service, on, next(known, Condition.STARTED), options.get("required") is not False
    )


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}
