# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a further instance of a stack its own host, and find what it shares with that stack."""

import os
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...module_utils.model.findings import Finding, error
from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile import compose, mounts
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.route_values import ANY
from ...module_utils.stackfile.schema import as_mapping
from .env_files import Stored
from .plain_stacks import PlainStack

RULE = "staging-shared"


def with_domain(definition: Definition, domain: str) -> Definition:
    """Put an entry's `domain` in place of the first route's host, also in its subdomains.

    Redirects from other hosts are left out, because they belong to the original stack.
    """
    routes = [as_mapping(route) for route in definition.routes]
    hosts = (str(route.get("host") or ANY) for route in routes if not route.get("redirect"))
    if not (domain and (first := next((h for h in hosts if not h.startswith(ANY)), ""))):
        return definition
    own = [
        {**route, "host": _moved(str(route["host"]), first, domain)} if "host" in route else route
        for route in routes
        if route.get("host") == first or not route.get("redirect")
    ]
    return Definition.of({**definition.written, "routes": own})


def _moved(host: str, first: str, domain: str) -> str:
    return host.removesuffix(first) + domain if f".{host}".endswith(f".{first}") else host


def check(
    instance: Listed,
    plain: PlainStack,
    stored: Stored,
    inherited: Collection[str],
    state: Mapping[str, Any],
) -> list[Finding]:
    """Reject the values and the data that an instance would get from its stack.

    `inherited` are the variables of .env that the inventory does not set for the instance. `state`
    is the summary of its releases: a running service keeps the data that it has.
    """
    name, origin = instance.name, instance.folder
    paths = [file.path for file in plain.env_files[0 if inherited else 1 :]]
    shared = [stored.key(path) for path in paths if os.path.isfile(path) and not stored.has(path)]
    shared = [key for key in shared if key not in (*instance.shared, *stored.borrowed)]
    text = f"it gets the values of {origin} in {', '.join(shared)}"
    command = f"ansible-playbook playbooks/add_staging.yml -e stack={origin} -e new_stack={name}"
    found = [error(f"stack {name}", text, f"Give it its own: {command}", RULE)] if shared else []
    remedy = (
        f"Write it with a variable, and give that a value with {name} in it: monsterstack env set. "
        f"If both may use it, list it under `shared` in the entry of {name} in `stacks`."
    )
    for service, place in _shared_data(name, plain.read.document):
        text = f"it mounts {place}, which may hold the data of {origin}"
        running = as_mapping(as_mapping(state.get("running")).get(service))
        if place not in instance.shared and not _has_mounted(running, place):
            found.append(error(f"service {service}", text, remedy, RULE))
    return found


def _has_mounted(running: Mapping[str, Any], place: str) -> bool:
    """Return whether a service runs with a place. Its state names volumes, and no folders."""
    return "volumes" in running if "/" in place else place in running.get("volumes", {}).values()


def _shared_data(stack: str, document: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (service, volume or folder) for the data whose name lacks the stack's."""
    parsed = compose.parse(document)
    for name, service in parsed.services.items():
        for volume in (one for one in service.volumes if one.source):
            places = [volume.source] if volume.kind == "bind" else []
            if volume.kind == "volume":
                body = as_mapping(parsed.volumes.get(volume.source))
                options = as_mapping(body.get("driver_opts"))
                device = "" if options.get("type") == "tmpfs" else options.get("device", "")
                places = [mounts.volume_name(stack, volume.source, body), str(device)]
            for place in filter(None, places):
                is_system = place.endswith(".sock") or mounts.COMMON.fullmatch(place)
                if not is_system and stack.replace("_", "-") not in place.replace("_", "-"):
                    yield name, place
