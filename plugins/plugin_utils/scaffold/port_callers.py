# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find where an application's other services call a port by its address on the laptop."""

import os
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from ..applications.addresses import LOCAL
from ..applications.model import Application, Service, Target, place_in
from ..applications.sources import Sources


@dataclass(frozen=True)
class Call:
    """An address such as http://localhost:7000/v1. `where` is a variable, or FILE:LINE."""

    where: str
    port: str
    path: str


class Callers:
    """The calls in an application's values and code. The code is read once, on demand."""

    def __init__(self, application: Application) -> None:
        self.application = application

    def of(self, target: Target) -> list[Call]:
        """Return the calls of a port, without those that its service shares with others."""
        own = self.application.services[target.service]
        numbers = {str(port.published) for port in own.ports if port.target == target.port}
        return [
            call
            for name, service in self.application.services.items()
            if numbers and name != target.service
            for call in (*_in_values(service, own), *self._in_code(service, own))
            if call.port in numbers
        ]

    def _in_code(self, service: Service, own: Service) -> Iterator[Call]:
        if not service.context or service.context == own.context:
            return
        holds_own = own.context and service.context in own.context.parents
        for file, text in self._sources[service.name].texts.items():
            if "://" in text and not (holds_own and own.context in file.parents):
                name = os.path.relpath(file, self.application.folder)
                for entry in LOCAL.finditer(text):
                    yield _call(place_in(name, text, entry.start()), entry)

    @cached_property
    def _sources(self) -> dict[str, Sources]:
        services = self.application.services.values()
        return {one.name: Sources(one.context) for one in services if one.context}


def _in_values(service: Service, own: Service) -> Iterator[Call]:
    others = {k: v for k, v in service.environment.items() if own.environment.get(k) != v}
    for name, text in (*service.arguments.items(), *others.items()):
        yield from (_call(f"{name} of {service.name}", entry) for entry in LOCAL.finditer(text))


def _call(where: str, entry: re.Match[str]) -> Call:
    return Call(where, entry["port"] or ("80" if entry["scheme"] else ""), entry["path"] or "")


def shared_path(calls: Sequence[Call]) -> str:
    """Return the first part of the path that all calls have, such as /api, or ""."""
    firsts = (re.match(r"/[\w~-][\w.~-]*(?=[/?`]|$)", call.path, re.ASCII) for call in calls)
    paths = {first[0] if first else "" for first in firsts}
    return paths.pop() if len(paths) == 1 else ""
