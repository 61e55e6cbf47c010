# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the URLs that lead to a service from its Traefik labels.

The labels of a running service are the only source that also covers a recorded release, another
project's stack, and routers that the user wrote.
"""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from .private_site import PRIVATE, cookie

# Followed by a router's name. With the value "false", the router gets no requests.
# A number is the status that its clients are meant to get.
CHECK = "monsterstack.swarm.check."
RELAYED = "monsterstack.swarm.relayed"  # on a service behind a relay: its original labels, as JSON
ANY_NAME = "route-check"  # stands for the * of a wildcard host

_GUARDS = ("ipallowlist.", "ipwhitelist.", "basicauth.", "digestauth.")
_TEXT = re.compile(r"`[^`]*`|\"[^\"]*\"")
_MATCHER = re.compile(r"(\w+)\(\s*(?:`([^`]*)`|\"([^\"]*)\")")
_WILDCARD = re.compile(r"\^\[\^\.\]\+((?:\w|\\[.-])+)\$")
_ROUTER = re.compile(r"traefik\.http\.routers\.([^.]+)\.rule")
_BALANCER = re.compile(r"traefik\.http\.services\.([^.]+)\.loadbalancer\.server\.(?:port|url)")


@dataclass(frozen=True)
class Route:
    """One URL of a service. `backend` is the URL to which the edge passes its requests."""

    stack: str
    service: str
    host: str
    path: str
    port: int = 0  # in the container
    backend: str = ""
    stripped: str = ""  # the prefix that the service does not see
    has_login: bool = False  # a middleware may redirect clients to a login page
    is_checked: bool = True
    is_guarded: bool = False  # it has an allow list or users
    expected: int = 0  # the status that is right for it
    cookie: str = field(default="", repr=False)  # NAME=VALUE, which a private site lets in

    @property
    def is_private(self) -> bool:
        return bool(self.cookie)

    @property
    def url(self) -> str:
        return f"https://{in_url(self.host)}{self.path}"

    @property
    def is_grpc(self) -> bool:
        return self.backend.startswith("h2c:")


def in_url(host: str) -> str:
    return f"[{host}]" if ":" in host else host


def is_local(host: str) -> bool:
    with suppress(ValueError):
        address = ipaddress.ip_address(host)
        return address.is_loopback or address.is_unspecified
    return host == "localhost" or host.endswith(".localhost")


def routes_of(stack: str, service: str, given: Mapping[str, str]) -> list[Route]:
    """Return a service's routes. A router that a plain GET does not match is left out."""
    labels = _lower(given)
    if labels.get("traefik.enable", "").lower() != "true":
        return []
    original = {**labels, **_lower(json.loads(labels.get(RELAYED, "{}")))}
    balancers = {found[1] for name in labels if (found := _BALANCER.fullmatch(name))}
    only = min(balancers) if len(balancers) == 1 else ""
    routes: dict[tuple[str, str], Route] = {}
    for name in sorted(found[1] for key in labels if (found := _ROUTER.fullmatch(key))):
        router = f"traefik.http.routers.{name}"
        place = _place(labels[f"{router}.rule"])
        balancer = labels.get(f"{router}.service", only).lower()
        points = _items(labels.get(f"{router}.entrypoints", "websecure"))
        if not place or balancer not in balancers or "websecure" not in points:
            continue
        server = f"traefik.http.services.{balancer}.loadbalancer.server"
        port, scheme = original.get(f"{server}.port", ""), labels.get(f"{server}.scheme", "http")
        used = [
            _options(labels, f"traefik.http.middlewares.{one.removesuffix('@swarm')}.")
            for one in _items(labels.get(f"{router}.middlewares", ""))
        ]
        prefixes = [p for one in used for p in one.get("stripprefix.prefixes", "").split(",")]
        check = labels.get(CHECK + name, "").lower()
        is_checked = check != "false"
        if place not in routes or not is_checked:
            routes[place] = Route(
                stack,
                service,
                *place,
                port=int(port) if port.isdecimal() else 0,
                backend=labels.get(f"{server}.url") or f"{scheme}://{stack}_{service}:{port}",
                stripped=next((one for one in prefixes if one and place[1].startswith(one)), ""),
                # A middleware of another service has no options here, and may be a login too.
                has_login=any(not one or "forwardauth.address" in one for one in used),
                is_checked=is_checked,
                is_guarded=any(key.startswith(_GUARDS) for options in used for key in options),
                expected=int(check) if check.isdecimal() else 0,
                cookie=cookie(stack, labels[PRIVATE]) if PRIVATE in labels else "",
            )
    return list(routes.values())


def route_at(url: str, routes: Iterable[Route]) -> Route | None:
    """Return the route that serves a URL, or None if the URL leads elsewhere."""
    parts = urlsplit(url)
    if parts.scheme not in ("http", "https") or parts.port not in (None, 80, 443):
        return None
    fitting = [
        route
        for route in routes
        if route.host == parts.hostname
        and f"{parts.path}/".startswith(f"{route.path.rstrip('/')}/")
    ]
    return max(fitting, key=lambda route: len(route.path), default=None)


def _place(rule: str) -> tuple[str, str] | None:
    """Return a host and a path that match a rule."""
    values: dict[str, list[str]] = {}
    for kind, backticked, quoted in _MATCHER.findall(rule):
        values.setdefault(kind.removesuffix("Prefix"), []).append(backticked or quoted)
    wildcards = filter(None, map(_WILDCARD.fullmatch, values.pop("HostRegexp", ())))
    hosts = values.pop("Host", []) + [ANY_NAME + one[1].replace("\\", "") for one in wildcards]
    paths, methods = values.pop("Path", ["/"]), values.pop("Method", ["GET"])
    if values or not hosts or "GET" not in methods or "!" in _TEXT.sub("", rule):
        return None
    # A route matches its path with and without a slash, and names its own spelling last.
    return hosts[0].lower(), [one for one in paths if one.rstrip("/") == paths[0].rstrip("/")][-1]


def _lower(labels: Mapping[str, str]) -> dict[str, str]:
    return {name.lower(): str(value) for name, value in labels.items()}


def _items(text: str) -> list[str]:
    return text.lower().replace(",", " ").split()


def _options(labels: Mapping[str, str], prefix: str) -> dict[str, str]:
    return {
        key.removeprefix(prefix): text for key, text in labels.items() if key.startswith(prefix)
    }
