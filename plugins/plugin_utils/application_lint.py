# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for an application that was written for a laptop, and now has a route."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ..module_utils.model.dialect_networks import DATABASE_PORTS
from ..module_utils.model.findings import Finding, warning
from ..module_utils.model.routes import rules_of
from ..module_utils.model.site_variable import DOMAIN, site_variables
from ..module_utils.model.stack_definition import Definition
from ..module_utils.model.stack_schema import as_mapping
from . import application_data, application_development, application_django, application_mounts
from .application_addresses import addresses_of
from .application_kinds import is_database, is_private
from .application_model import Application
from .application_proxies import Proxy, proxies_of

OVERRIDE = application_data.OVERRIDE


def behind(
    application: Application, proxies: Mapping[str, Proxy], routed: Iterable[str]
) -> set[str]:
    """Return the routed services, and those that their proxies pass requests to."""
    found, waiting = set(), list(routed)
    while waiting:
        if (name := waiting.pop()) in application.services and name not in found:
            found.add(name)
            if proxy := proxies.get(name):
                names = [target.service for target in proxy.upstreams]
                waiting += names or application.services[name].needs
    return {name for name in found if name in routed or not is_database(application.services[name])}


def _addresses(application: Application, front: Collection[str], domain: str) -> Iterator[Finding]:
    rule = "route-address"
    for service in application.services.values():
        for address in addresses_of(application, service, front, domain):
            place = application.place_of_variable(service, address.name, address.is_argument)
            remedy = f"write {address.shown(domain)}"
            if address.other:
                remedy = f"If browsers use it, give {address.other} a route, and write its address."
            elif address.is_certain:
                remedy = f"W{remedy[1:]}"
            else:
                remedy = f"If clients use this address, {remedy}"
            yield warning(place, f"{address.name} does not name {domain}", remedy, rule)
        if found := re.search(r"(--[\w-]*(?:url|origin))[= ]https?://localhost", service.command):
            text, remedy = f"{found[1]} names localhost", f"Write https://{domain}"
            yield warning(application.place(service, "command"), text, remedy, rule)


def _proxy(application: Application, name: str, proxy: Proxy, domain: str) -> Iterator[Finding]:
    for place, remedy in proxy.tls:
        text = (
            f"{name} ends TLS itself, but gets plain HTTP from the edge, and may redirect for ever"
        )
        yield warning(place, text, remedy, "route-tls")
    for place, remedy in proxy.scheme:
        text = f"{name} tells the application http for HTTPS requests, which breaks CSRF checks"
        yield warning(place, text, remedy, "route-scheme")
    for target in sorted(proxy.upstreams, key=str):
        service = application.services[target.service]
        rules = rules_of(service.labels)
        if "Host(" in str(rules) and f"`{domain}`" not in str(rules):
            text = f"{name} passes no request for {domain} to {service.name}"
            remedy = f"Write Host(`{domain}`) in its rule, or give it a route in definition.yml."
            yield warning(application.place(service, "labels"), text, remedy, "route-address")


def _consoles(application: Application, closed: Collection[str]) -> Iterator[Finding]:
    for name, service in application.services.items():
        for port in service.ports:
            # The rule port-database has the databases' usual ports.
            is_known = port.target in DATABASE_PORTS or f"{name}:{port.target}" in closed
            if is_private(service, port) and not (is_known or port.is_loopback):
                text = f"publishes its private port {port.target} to everybody, without TLS"
                remedy = "Take it out of `ports`, and reach it with 'monsterstack forward'."
                yield warning(f"service {name}", text, remedy, "port-console")


def check(
    paths: Sequence[Path], definition: Definition, values: Mapping[str, str]
) -> list[Finding]:
    """Return the warnings for a stack whose files have no errors."""
    routes = [as_mapping(route) for route in definition.routes if not route.get("redirect")]
    if not (routes or definition.is_compose):
        return []
    paths = [Path(os.path.abspath(path)) for path in paths]
    values = site_variables(definition) | dict(values)
    try:
        application = Application(paths, values, profiles=definition.profiles)
    except ValueError:
        return []  # only Docker's client can read the files
    proxies, domain = proxies_of(application), values.get(DOMAIN, "")
    public = [str(one["service"]) for one in routes if not (one.get("allow") or one.get("users"))]
    found = [
        finding
        for name in sorted(behind(application, proxies, public))
        for rule in (application_development.check, application_django.check_debug)
        for finding in rule(application, application.services[name])
    ]
    if not definition.is_compose:
        return list(dict.fromkeys(found))
    closed = [f"{one['service']}:{one.get('port')}" for one in routes if one.get("edge_only")]
    found += _consoles(application, closed)
    found += application_data.check_databases(application)
    if domain:
        front = behind(application, proxies, [str(one["service"]) for one in routes])
        found += _addresses(application, front, domain)
        for name in sorted(front):
            found += application_django.check_hosts(application, application.services[name], domain)
        for name in sorted(front & proxies.keys()):
            found += _proxy(application, name, proxies[name], domain)
    names = [path.name for path in paths]
    if OVERRIDE in names[1:]:
        before = Application(paths[: names.index(OVERRIDE, 1)], values, None, definition.profiles)
        found += application_mounts.hidden(before, application)
        found += application_data.check_dropped(before, application)
    return list(dict.fromkeys(found))
