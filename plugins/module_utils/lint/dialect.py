# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for files that were written for Compose, with and without `dialect: compose`."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..dialect.lifecycle import START_FIRST
from ..dialect.service import names_host
from ..model.findings import Finding, Level
from ..stackfile import compose
from ..stackfile.compose import Compose, Service
from ..stackfile.compose_values import ComposeError
from ..stackfile.dialect import ADVICE, Notes
from ..stackfile.route_labels import are_read
from ..stackfile.schema import as_mapping
from .facts import Swarm, service_finding

# A task that has this many seconds to become healthy gets no notice.
ENOUGH_SECONDS = 60


def relevant(findings: Iterable[Finding], document: Compose) -> list[Finding]:
    """Leave out the findings about what the translation has decided for a service."""
    notes = {f"service {name}": entry for name, entry in document.translated.items()}
    return [
        replace(found, remedy=found.remedy.replace(f" {ADVICE}", "")) if notes else found
        for found in findings
        if found.where not in notes or not _is_decided(found.rule, notes[found.where])
    ]


def _is_decided(rule: str, notes: Notes) -> bool:
    if rule == "health-missing":
        # Only a start-first update loses requests by it, and a shell is enough to add a check.
        return not (START_FIRST in notes.changes and notes.image and notes.image.has_shell is False)
    if rule.startswith("restart-"):
        # The service has no restart_policy of its own, and ends as it does under Compose.
        return any(change.startswith("may end") for change in notes.changes)
    if rule == "ignored-depends-on":
        return True
    if rule == "volume-unnamed":
        return bool(notes.renewed)
    if rule == "image-volume":
        return notes.keeps_volumes
    return False


def check_own_names(document: Compose, running: Collection[str]) -> Iterator[Finding]:
    """Report health checks that call their own service. A running one may pass through a peer."""
    for name, service in document.services.items():
        check = " ".join(service.healthcheck.test) if service.healthcheck else ""
        is_local = any(
            "{{" in host or host.partition(".")[0] == name for host in service.local_names
        )
        if names_host(check, name) and not (is_local or service.is_awaited):
            text = f"its health check calls {name}, which resolves only once a task is healthy"
            found = service_finding("health-own-name", service, text, f"Call localhost. {ADVICE}")
            request = rf"CMD\S* (?:curl|wget)(?: -\S+)* https?://{re.escape(name)}(?:[:/]\S*)?"
            is_certain = re.fullmatch(rf"{request}(?: \|\| exit 1)?", check) and name not in running
            yield found if is_certain else replace(found, level=Level.WARNING)


def check_own_proxy(service: Service, swarm: Swarm) -> Iterator[Finding]:
    settings = " ".join([service.command, *map("=".join, service.environment.items())]).lower()
    reads_engine = re.search("providers[._]docker(?!=false)", settings)
    reads_swarm = re.search("swarmmode|providers[._]swarm", settings)
    if are_read([service.image]) and reads_engine and not reads_swarm and len(swarm.free) != 1:
        text = "with --providers.docker, Traefik sees only the containers of its own node"
        remedy = "Use routes in definition.yml, or --providers.swarm with labels under `deploy`."
        yield service_finding("route-one-node", service, text, remedy)


def other_defaults(document: Mapping[str, Any], jobs: Collection[str]) -> Iterator[Finding]:
    """Name the services without `deploy` that rely on Compose's way to start and end them."""
    try:
        services = compose.parse(document).services
    except ComposeError:
        return  # preflight reports it
    bodies = {name: as_mapping(body) for name, body in document["services"].items()}
    has_restarts = any(body.get("restart") for body in bodies.values())
    for name, service in services.items():
        if bodies[name].get("deploy") or service.is_awaited or name in jobs:
            continue
        check = service.healthcheck
        is_hurried = check and check.test and not (check.disabled or check.start_period)
        if check and is_hurried and (seconds := check.interval * check.retries) < ENOUGH_SECONDS:
            text = f"Swarm kills a task that is not healthy after about {seconds:g} s"
            remedy = f"Set healthcheck.start_period. {ADVICE}"
            yield service_finding("compose-default", service, text, remedy)
        if has_restarts and not (
            bodies[name].get("restart") or compose.is_server(service, document)
        ):
            text = "has no `restart`, and Swarm starts it again whenever it ends"
            remedy = f'Write restart: "no" if it may end. {ADVICE}'
            yield service_finding("compose-default", service, text, remedy)
