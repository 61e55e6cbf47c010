# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for an application that was written for a laptop, and now has a route."""

import os
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.dialect.site_variable import DOMAIN, site_variables
from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_mapping
from . import data, debuggers, example_env, mounts, secret_list, upstreams, wipes
from .addresses import addresses_in
from .backing_services import has_public_port
from .env_advice import to_set
from .kinds import is_database
from .model import Application
from .on_server import ServerApplication
from .proxies import proxies_of


def behind(application: Application, routed: Collection[str]) -> set[str]:
    """Return the services that requests can reach. A proxy may pass them to any but a database."""
    services = application.services
    reached = services.keys() & routed
    if reached & proxies_of(application).keys():
        reached |= {name for name, service in services.items() if not is_database(service)}
    return reached


def _addresses(application: Application, definition: Definition, domain: str) -> Iterator[Finding]:
    for address in addresses_in(application, definition):
        service = address.service
        place = application.place_of_variable(service, address.name, address.is_argument)
        shown = address.shown(domain)
        remedy = to_set(application, service, address.name, shown, address.is_argument)
        remedy = remedy or f"write {shown}"
        if address.other:
            remedy = f"If browsers use it, give {address.other} a route, and write its address."
        elif address.is_certain:
            remedy = remedy[0].upper() + remedy[1:]
        else:
            remedy = f"If clients use this address, {remedy}"
        text = f"{address.name} of {service.name} does not name {domain}"
        yield warning(place, text, remedy, "route-address")


def check(
    paths: Sequence[Path],
    definition: Definition,
    values: Mapping[str, str],
    planned: Mapping[Path, str] | None = None,
) -> list[Finding]:
    """Return the findings for a stack whose files have no errors.

    `planned` has the texts that replace files on the disk, such as the vault's.
    """
    routes = [as_mapping(route) for route in definition.routes if not route.get("redirect")]
    paths = [Path(os.path.abspath(path)) for path in paths]
    values = site_variables(definition) | dict(values)
    try:
        application = ServerApplication(paths, definition, values, planned)
    except ValueError:
        return []  # only Docker's client can read the files
    found = list(wipes.check(application, definition.commands))
    databases = filter(is_database, application.services.values())
    if definition.is_compose or any(has_public_port(one, definition) for one in databases):
        found += secret_list.check(application, definition)
    if not (routes or definition.is_compose):
        return found
    domain = values.get(DOMAIN, "")
    public = [str(one["service"]) for one in routes if not (one.get("allow") or one.get("users"))]
    for name in sorted(behind(application, public)):
        found += debuggers.check(application, application.services[name])
    if not definition.is_compose:
        return list(dict.fromkeys(found))
    found += upstreams.check(application, definition)
    if domain:
        found += _addresses(application, definition, domain)
    if (before := application.before) and application.lists:
        count = len(before.paths)
        found += application.lists.findings(application)
        found += data.check_dropped(before, application)
        empty = mounts.empty_images(before, application)
        found += [replace(finding, rule=data.CERTAIN) for finding in empty]
        found += example_env.unused_example(application)
        found += example_env.unread_above(application, paths[count].parent)
    return list(dict.fromkeys(found))
