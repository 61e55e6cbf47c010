# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for an application that was written for a laptop, and now has a route."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.dialect.site_variable import DOMAIN, site_variables
from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.route_labels import rules_of
from ...module_utils.stackfile.routes import EDGE, full_name
from ...module_utils.stackfile.schema import as_mapping, networks_of
from . import data, debuggers, django, example_env, mounts, secrets, trust, wipes
from .addresses import SITE, addresses_in, url_parts
from .env_advice import to_set
from .kinds import is_console, is_database
from .model import Application, Service, place_in
from .on_server import ServerApplication
from .proxies import PROXIES, Proxy, proxies_of
from .sources import Sources, mounted_texts
from .unset import unset_of

OVERRIDE = data.OVERRIDE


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
    addresses = addresses_in(application, front, domain)
    for service in application.services.values():
        own = [one for one in addresses if one.service.name == service.name]
        for address in own:
            place = application.place_of_variable(service, address.name, address.is_argument)
            shown = address.shown(domain)
            remedy = to_set(application, service, address.name, shown) or f"write {shown}"
            if address.other:
                remedy = f"If browsers use it, give {address.other} a route, and write its address."
            elif address.is_certain:
                remedy = remedy[0].upper() + remedy[1:]
            else:
                remedy = f"If clients use this address, {remedy}"
            yield warning(place, f"{address.name} does not name {domain}", remedy, rule)
        if found := re.search(r"(--[\w-]*(?:url|origin))[= ]https?://localhost", service.command):
            text, remedy = f"{found[1]} names localhost", f"Write https://{domain}"
            yield warning(application.place(service, "command"), text, remedy, rule)
        if domain in service.environment.values() or any(one.value == SITE for one in own):
            yield from _url_parts(application, service, domain)
        if not (is_console(service) or is_database(service) or PROXIES.fullmatch(service.program)):
            yield from _repeats(application, service, front, domain, [one.name for one in own])
            has_address = bool(own) or domain in " ".join(service.environment.values())
            for unset in (
                unset_of(application, service, has_address) if service.name in front else ()
            ):
                text = f"{unset.name} has no value, and the site's address is https://{domain}"
                shown = unset.value.replace(SITE, domain)
                edit = to_set(application, service, unset.name, shown) or f"set it to {shown}"
                remedy = f"If it tells {service.name} that address, {edit}"
                yield warning(unset.place, text, remedy, rule)


def _url_parts(application: Application, service: Service, domain: str) -> Iterator[Finding]:
    for name, right, _is_certain in url_parts(service):
        text = f"{name} is {service.environment[name]}, and the site's address is https://{domain}"
        edit = to_set(application, service, name, right) or f"write {right}"
        remedy = f"If it is a part of that address, {edit}."
        yield warning(application.place_of_variable(service, name), text, remedy, "route-address")


def _repeats(
    application: Application,
    service: Service,
    front: Collection[str],
    domain: str,
    named: Collection[str],
) -> Iterator[Finding]:
    """Report the site's address on a laptop within a longer value, and in a mounted file."""
    ports = {port.published for name in front for port in application.services[name].ports}
    ports -= {0, *(port.target for port in service.ports)}  # the container may call itself
    local = re.compile(rf"https?://localhost:(?:{'|'.join(map(str, ports))})(?!\d)")
    places = [
        (application.place_of_variable(service, name), name)
        for name, text in service.environment.items()
        if local.search(text) and domain not in text and name not in named
    ]
    places += [
        (place_in(file, text, found.start()), "it")
        for file, text in mounted_texts(application, service)
        if (found := local.search(text)) and domain not in text
        if file not in service.mounted_files
    ]
    for place, name in places if ports else ():
        text, remedy = f"{name} has the site's address on a laptop", f"Write https://{domain}"
        if command := to_set(application, service, name):
            remedy = f"To type its value with https://{domain}, {command}."
        yield warning(place, text, remedy, "route-address")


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


def _external_networks(application: Application, shared: Collection[str]) -> Iterator[Finding]:
    for key, body in application.document["networks"].items():
        users = [
            service
            for service in application.services.values()
            if key in (networks_of(service.body.get("networks")) or ["default"])
        ]
        is_known = full_name(key, body) in (EDGE, "host", "monitoring", *shared)
        if users and body.get("external") and not is_known:
            text = f"the network {key} is external, so a release fails on a server that lacks it"
            remedy = f"Unless another stack needs it, write `networks: {{{key}: !override {{}}}}`"
            place = application.place(users[0], "networks")
            yield warning(place, text, f"{remedy} in {OVERRIDE}.", "network-external")


def _overridden(
    before: Application, after: Application, routed: Collection[str], proxies: Mapping[str, Proxy]
) -> Iterator[Finding]:
    """Report what the override file has taken away. `before` has only the user's files."""
    yield from data.check_dropped(before, after)
    for found in mounts.empty_images(before, after):
        yield replace(found, rule=data.CERTAIN)
    for name in sorted(before.services.keys() & set(routed)):
        service = before.services[name]
        has_tls = any(443 in (port.published, port.target) for port in service.ports)
        if has_tls and not proxies.get(name, Proxy()).tls:
            text = f"{name} has a port for HTTPS, but gets plain HTTP from the edge"
            remedy = "Make sure that the route's port does not redirect to HTTPS."
            yield warning(before.place(service, "ports"), text, remedy, "route-tls")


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
    found = list(wipes.check(application))
    if not (routes or definition.is_compose):
        return found
    proxies, domain = proxies_of(application), values.get(DOMAIN, "")
    public = [str(one["service"]) for one in routes if not (one.get("allow") or one.get("users"))]
    for name in sorted(behind(application, proxies, public)):
        found += debuggers.check(application, application.services[name])
    if not definition.is_compose:
        return list(dict.fromkeys(found))
    routed = [str(one["service"]) for one in routes]
    front = sorted(behind(application, proxies, routed))
    built = {name: Sources(top) for name in front if (top := application.services[name].context)}
    found += secrets.check_known(application)
    if domain:
        found += _addresses(application, front, domain)
        for name in front:
            found += django.check_hosts(application, application.services[name], domain)
            found += _proxy(application, name, proxies[name], domain) if name in proxies else ()
        for name, sources in built.items():
            found += trust.check(application.services[name], sources)
    if (before := application.before) and application.lists:
        count = len(before.paths)
        found += application.lists.findings(application)
        found += _overridden(before, application, routed, proxies)
        found += _external_networks(application, definition.shared_networks)
        found += example_env.unused_example(application)
        found += example_env.unread_above(application, paths[count].parent)
        for name in () if definition.hooks else front:  # a hook may migrate
            found += django.check_migrations(application, application.services[name])
    return list(dict.fromkeys(found))
