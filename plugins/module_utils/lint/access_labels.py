# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find Traefik labels that nothing reads or uses, and tell those apart that restrict access."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping

from ..model.findings import Finding, Level, error
from ..model.run import names_in
from ..stackfile import route_labels
from ..stackfile.compose import Compose, Service

UNUSED, ACCESS = "label-unused", "route-access"
PROTECT = (
    "Give its route in definition.yml `users: ['NAME:HASH']`, with $ for each $$, or `allow`: "
    '"Routes" in docs/edge.md.'
)
REPLACED = "Its route replaces them. Take them out, or list this rule under `lint.ignore`."
MOST_NAMED = 3

_MIDDLEWARE = re.compile(r"traefik\.http\.middlewares\.([^.]+)\.([^.]+).*")
_USES = re.compile(r"traefik\.http\.(?:routers\.[^.]+|middlewares\.[^.]+\.chain)\.middlewares")
_GUARDS = ("basicauth", "digestauth", "forwardauth", "ipallowlist", "ipwhitelist")
# A middleware that is defined elsewhere has only its name as a hint.
_GUARD_NAME = re.compile(r"auth|sso|login|allow|whitelist|protect|private|vpn")


def traefik_labels(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the labels for Traefik, with their names in lower case."""
    found = {name.lower(): str(value) for name, value in labels.items()}
    return {name: value for name, value in found.items() if name.startswith("traefik.")}


def _kinds(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the kind of each middleware that the labels define."""
    return {found[1]: found[2] for name in labels if (found := _MIDDLEWARE.fullmatch(name))}


def _served(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the labels without those of the routers that the edge does not serve."""
    unserved = tuple(
        f"{router}."
        for router in (f"traefik.http.routers.{name}" for name in route_labels.rules_of(labels))
        if "websecure" not in labels.get(f"{router}.entrypoints", "websecure")
        or "@docker" in labels.get(f"{router}.middlewares", "")
    )
    return {name: value for name, value in labels.items() if not name.startswith(unserved)}


def _used(labels: Mapping[str, str]) -> set[str]:
    """Return the middlewares that routers and chains name."""
    return {
        item.lower().partition("@")[0]
        for name, value in labels.items()
        if _USES.fullmatch(name)
        for item in names_in(value)
    }


def _reads_containers(services: Iterable[Service]) -> bool:
    """Whether the stack's own Traefik may read the labels of containers."""
    proxies = [one for one in services if route_labels.are_read([one.image])]
    return any(
        "--providers.docker" in one.command or "--providers." not in one.command for one in proxies
    )


def check(compose: Compose, service: Service, is_reported: bool) -> Iterator[Finding]:
    """Yield a service's findings. With `is_reported`, another one names its misplaced labels."""
    services = compose.services.values()
    inside, own = traefik_labels(service.labels_inside), traefik_labels(service.labels)
    everything = [traefik_labels({**one.labels_inside, **one.labels}) for one in services]
    kinds = {name: kind for labels in everything for name, kind in _kinds(labels).items()}
    is_open = not route_labels.guarded_ports(_served(own))
    is_routed, where = bool(route_labels.rules_of(own)), f"service {service.name}"
    if inside and inside.get(route_labels.ENABLE, "").lower() != "false":
        is_read = _reads_containers(services)
        guards = _guards(inside, kinds)
        if guards and is_open and (is_routed or not is_read):
            text = "Traefik does not read the labels of its containers, "
            text += f"so the middleware {guards} protects nothing"
            yield error(where, text, PROTECT, ACCESS)
        elif not (is_read or is_reported):
            more = " and others" if len(inside) > MOST_NAMED else ""
            names = ", ".join(sorted(inside)[:MOST_NAMED]) + more
            text = f"Traefik does not read the labels of its containers: {names}"
            remedy = REPLACED if is_routed else "Use a route in definition.yml, or `deploy.labels`."
            yield Finding(Level.NOTICE, where, text, remedy, UNUSED)
    if is_routed and not route_labels.are_read(one.image for one in services):
        used = {name for one in services for name in _used(_served(traefik_labels(one.labels)))}
        yield from _unused(where, _kinds(own), used, is_open)


def _guards(labels: Mapping[str, str], kinds: Mapping[str, str]) -> str:
    """Return the names of the middlewares with which the labels would restrict access."""
    own = {name for name, kind in _kinds(labels).items() if kind != "forwardauth"}
    return ", ".join(
        name
        for name in sorted(own | _used(labels))
        if (
            kinds[name] in _GUARDS
            if kinds.get(name, "chain") != "chain"
            else _GUARD_NAME.search(name)
        )
    )


def _unused(
    where: str, kinds: Mapping[str, str], used: Collection[str], is_open: bool
) -> Iterator[Finding]:
    for name, kind in kinds.items():
        # A login service defines this kind for the routers of other stacks.
        if name not in used and kind != "forwardauth":
            text = f"no router of this stack at the edge uses its middleware {name}"
            remedy = "Name it in a router's middlewares, or take it out."
            if kind in _GUARDS:
                text, remedy = f"{text}, which protects nothing", PROTECT
            if kind in _GUARDS and is_open:
                yield error(where, text, remedy, ACCESS)
            else:
                yield Finding(Level.NOTICE, where, text, remedy, UNUSED)
