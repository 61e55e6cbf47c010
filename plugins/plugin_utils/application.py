# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find an application's Compose files, and the service that answers HTTP."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..module_utils.checks.stack_folders import is_override, stack_files_in
from ..module_utils.model import compose
from ..module_utils.model.references import image_name
from ..module_utils.model.stack_definition import Definition
from ..module_utils.model.stack_file import StackFile
from ..module_utils.model.stack_schema import as_list
from . import plain_stacks

# Docker Compose prefers the names in this order.
NAMES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
OVERRIDES = tuple(
    f"{stem}.override{end}" for stem in plain_stacks.COMPOSE_STEMS for end in (".yml", ".yaml")
)
# These are the usual ports of SSH, mail, DNS, TLS, databases, queues and debuggers.
NOT_HTTP = frozenset(
    (22, 2222, 25, 465, 587, 1025, 53, 443, 8443, 1433, 3306, 5432, 6379, 11211, 27017, 1883)
) | {5672, 9092, 9229}
# These images answer HTTP, but a guess must not make them public.
PRIVATE = frozenset(
    ("adminer", "phpmyadmin", "pgadmin4", "mongo-express", "mailhog", "mailpit", "rabbitmq")
) | {"elasticsearch", "opensearch", "meilisearch", "minio", "prometheus"}

Ask = Callable[[str], str]


@dataclass(frozen=True)
class Target:
    """A service, and a port in its container."""

    service: str
    port: int

    def __str__(self) -> str:
        return f"{self.service}:{self.port}"


def compose_files(folder: Path, given: Sequence[str]) -> list[Path]:
    """Return the given files, or those that `docker compose up` reads. Raises ValueError."""
    if given:
        paths = [Path(name.strip()).expanduser() for name in given]
        return [path.parent.resolve() / path.name for path in paths]
    values = plain_stacks.values_of(folder, Definition(dialect="compose"), {})
    if listed := values.get("COMPOSE_FILE"):
        return [folder / name for name in listed.split(values.get("COMPOSE_PATH_SEPARATOR") or ":")]
    first, override = (
        [folder / name for name in names if os.path.lexists(folder / name)][:1]
        for names in (NAMES, OVERRIDES)
    )
    if first:
        return first + override
    others = [name for name in stack_files_in(folder) if not is_override(name)]
    if len(others) != 1:
        has = f"several Compose files ({', '.join(others)})" if others else "no Compose file"
        raise ValueError(f"{folder} has {has}. Name yours with -e compose_file=FILE.")
    return [folder / others[0]]


def read(stack_folder: Path, files: Sequence[Path]) -> StackFile:
    """Read the files as a release will. Raises ValueError with their errors."""
    definition = Definition(dialect="compose", files=[str(file) for file in files])
    stack = plain_stacks.read(stack_folder, definition, {}).read
    if lines := [str(finding) for finding in stack.findings]:
        if is_override(files[-1].name):
            lines.append(
                f"If {files[-1].name} is only for development, name the other files with "
                "-e compose_file=FILE."
            )
        raise ValueError("\n".join(lines))
    return stack


def web_target(document: Mapping[str, Any], service: str, port: int, ask: Ask) -> Target:
    """Return the route's target. Raises ValueError if it stays ambiguous.

    `service` and `port` are the user's choice, or empty. `ask` returns "" without a terminal.
    """
    services = compose.parse(document).services
    if service and service not in services:
        raise ValueError(f"service: there is no {service}. Use one of {', '.join(services)}.")
    names = [service] if service else list(services)
    published = [
        (Target(name, one.target), one.published)
        for name in names
        for one in (*services[name].ports, *services[name].loopback_ports)
        if one.protocol == "tcp"
    ]
    exposed = [
        Target(name, int(number))
        for name in names
        for entry in as_list(document["services"][name].get("expose"))
        if (number := str(entry).removesuffix("/tcp")).isdecimal()
    ]
    known = list(dict.fromkeys([*(target for target, _outer in published), *exposed]))
    possible = [one for one in known if (one.port == port if port else one.port not in NOT_HTTP)]
    if port and not possible:
        for target in (target for target, outer in published if outer == port):
            raise ValueError(
                f"http_port: {target.service} publishes {port}, but a route needs the port in the "
                f"container. Use -e http_port={target.port}."
            )
        possible = [Target(name, port) for name in names]
    likely = {
        one
        for one in possible
        if len(names) == 1 or image_name(services[one.service].image) not in PRIVATE
    }
    best = (
        likely & {target for target, outer in published if outer == 80}
        or likely & {target for target, _outer in published}
        or likely
    )
    if len(best) == 1:
        return best.pop()
    choices = ", ".join(map(str, possible)) or f"{', '.join(names)}, without a known HTTP port"
    answer = ask(f"The Compose file has {choices}.\nWhich SERVICE:PORT gets the HTTPS requests?")
    name, _colon, number = answer.strip().partition(":")
    if name and (not number or (number.isdecimal() and 0 < int(number) < 2**16)):
        return web_target(document, name, int(number or port), ask)
    raise ValueError(
        f"The web service is ambiguous: the Compose file has {choices}. Name it and the port in "
        "its container with -e service=NAME -e http_port=PORT."
    )


def port_conflicts(document: Mapping[str, Any], target: Target) -> list[str]:
    """Return a warning for each port of the edge that stays published beside the route."""
    return [
        f"{name} publishes port {port.published}, which the edge needs for HTTPS. Remove that "
        "port from the Compose file before the first release."
        for name, service in compose.parse(document).services.items()
        for port in service.ports
        if port.published in (80, 443)
        and port.protocol == "tcp"
        and Target(name, port.target) != target
    ]
