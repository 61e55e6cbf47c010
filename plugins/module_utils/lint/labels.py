# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find labels for the bundled stacks `edge` and `monitoring` that those never act on.

A user's own Traefik or Prometheus may read the same labels. So a service is checked only if it is
in the bundled stack's network, or if the cluster is known to have that stack.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping

from ..model.findings import Finding, Level
from ..model.route_targets import RELAYED
from ..model.run import names_in
from ..model.text import did_you_mean
from ..stackfile import mounts, route_labels, route_values, routes
from ..stackfile.compose import Compose, Service
from ..stackfile.route_labels import rules_of
from ..stackfile.routes import EDGE
from . import access_labels
from .access_labels import traefik_labels

Problems = Iterator[tuple[str, str]]  # (problem, remedy)

RULE = access_labels.UNUSED
MONITORING = "monitoring"  # the stack and its network
# What stacks/edge/docker-stack.yml defines; a test compares them.
ENTRY_POINTS = ("web", "websecure")
IN_FILE = {
    "middlewares": (
        *("edge", "edge-limit", "edge-headers", "edge-errors", "edge-retry", "edge-request"),
        *("edge-unanswered-page", "edge-unanswered-retry", "edge-reconnect", "edge-passthrough"),
        *("no-route-mark", "no-route-page"),
    ),
    "service": ("acme", "pages", "error-page", "nobody"),
    "serverstransport": tuple(f"answer-{wait}" for wait in route_values.WAITS),
    "tls.options": (),
}
# The keys of Traefik 3's labels, by the keys before them. `*` stands for the user's own name.
KEYS = {
    "": ("enable", "http", "tcp", "udp", "tls", "swarm", "docker"),
    "http": ("routers", "services", "middlewares"),
    "tcp": ("routers", "services", "middlewares"),
    "udp": ("routers", "services"),
    "http.routers.*": (
        *("rule", "rulesyntax", "entrypoints", "middlewares", "service", "priority", "tls"),
        *("observability", "parentrefs"),
    ),
    "tcp.routers.*": (
        *("rule", "rulesyntax", "entrypoints", "middlewares", "service", "priority", "tls"),
    ),
}
PUBLISH = "Publish the port under `ports` instead, and take the router out."
MOVE = "Move them under `deploy`."

_ROUTER = re.compile(r"traefik\.(http|tcp|udp)\.routers\.([^.]+)\.(.+)")
_NETWORK = re.compile(r"traefik\.(?:swarm|docker)\.network")
_SCRAPE = re.compile(r"prometheus_(?:io_)?(?:scrape|enabled?|port|path|scheme|job)")


def check_labels(
    compose: Compose, bundled: Collection[str], middlewares: Collection[str] | None = None
) -> Iterator[Finding]:
    """Yield the findings of all services.

    `bundled` are the stacks that the cluster is known to have. `middlewares` are the names that
    other stacks define, or None if those are unknown.
    """
    services = compose.services.values()
    has_proxy = route_labels.are_read(one.image for one in services)
    own = middlewares_of(one.labels for one in services)
    defined = None if middlewares is None else {*middlewares, *own}
    for service in services:
        joined = {
            mounts.volume_name("", key, compose.networks.get(key) or {}) for key in service.networks
        }
        problems: list[tuple[str, str]] = []
        if EDGE in joined and not has_proxy:
            problems += _in_edge(service, defined)
        elif EDGE in bundled and not has_proxy:
            problems += _outside_edge(service)
        if EDGE in {*joined, *bundled} and not _is_for_another_proxy(service, compose):
            is_misplaced = rules_of(service.labels_inside) and EDGE in joined
            is_reported = bool(problems or is_misplaced) and not rules_of(service.labels)
            yield from access_labels.check(compose, service, is_reported)
        if MONITORING in {*joined, *bundled}:
            problems += _metrics(service, MONITORING in joined)
        for problem, remedy in dict.fromkeys(problems):
            yield Finding(Level.NOTICE, f"service {service.name}", problem, remedy, RULE)


def middlewares_of(labels: Iterable[Mapping[str, str]]) -> Iterator[str]:
    """Yield the names of the HTTP middlewares that these services' labels define."""
    for of_service in labels:
        for name in traefik_labels(of_service):
            if found := re.match(r"traefik\.http\.middlewares\.([^.]+)\.", name):
                yield found[1]


def _is_for_another_proxy(service: Service, compose: Compose) -> bool:
    """Whether a service without a route shares a network with a Traefik outside its stack."""
    names = {routes.full_name(key, compose.networks.get(key)) for key in service.networks}
    labels = traefik_labels({**service.labels_inside, **service.labels})
    is_routed = rules_of(service.labels) and (EDGE in names or RELAYED in service.labels)
    return bool(labels and names - {"", EDGE, MONITORING}) and not is_routed


def _outside_edge(service: Service) -> Problems:
    labels = traefik_labels({**service.labels_inside, **service.labels})
    # A service that names another network is meant for another Traefik.
    networks = {value for name, value in labels.items() if _NETWORK.fullmatch(name)}
    if route_labels.is_enabled(labels) and networks <= {EDGE}:
        text = "has labels for Traefik, but is not in the network edge, so the edge cannot reach it"
        yield text, "Add it to that network (external: true), or give it a route in definition.yml."


def _in_edge(service: Service, defined: Collection[str] | None) -> Problems:
    labels = traefik_labels(service.labels)
    if labels.get(route_labels.ENABLE, "").lower() == "false":
        return
    # The rule route-unread covers HTTP routers that are misplaced or not enabled.
    if not rules_of({**service.labels_inside, **service.labels}):
        if route_labels.is_enabled(traefik_labels(service.labels_inside)) and not labels:
            yield "its labels for Traefik are those of its containers, which are not read", MOVE
        elif any(map(_ROUTER.fullmatch, labels)) and not route_labels.is_enabled(labels):
            yield "no label switches its routers on", f'Add {route_labels.ENABLE}: "true".'
    for name, value in labels.items():
        yield from _unknown_key(name)
        if _NETWORK.fullmatch(name) and value != EDGE:
            yield f"{name} is {value}, and the proxy reaches services in {EDGE}", f"Write {EDGE}."
        if name.endswith(".loadbalancer.serverstransport"):
            yield from _references(name, "serverstransport", value)
        if router := _ROUTER.fullmatch(name):
            yield from _router(name, router[1], router[2], router[3], value)
            if (router[1], router[3]) == ("http", "middlewares") and defined is not None:
                yield from _undefined(name, value, defined)


def _unknown_key(name: str) -> Problems:
    parts = name.split(".")[1:]
    for depth, key in enumerate(parts):
        path = ".".join("*" if index == 2 else one for index, one in enumerate(parts[:depth]))
        if path in KEYS and key not in KEYS[path]:
            remedy = "Write it as Traefik 3 does, or use a route in definition.yml."
            yield (
                f"Traefik 3 does not know {key} in the label {name}",
                did_you_mean(key, KEYS[path], 0.75) or remedy,
            )
            return


def _router(name: str, protocol: str, router: str, key: str, value: str) -> Problems:
    if protocol == "udp":
        yield f"its router {router} is for UDP, and the edge has no such entry point", PUBLISH
    elif (protocol, key) == ("tcp", "entrypoints"):
        if lacking := [one for one in names_in(value) if one not in ENTRY_POINTS]:
            text = f"its TCP router {router} uses the entry point {', '.join(lacking)}"
            yield f"{text}, which the edge does not have", PUBLISH
    elif key == "tls.certresolver":
        remedy = "Take it out. The edge gets certificates for routes and for edge_names."
        yield f"{name} is {value}, and the edge has no certificate resolver", remedy
    elif key in IN_FILE:
        yield from _references(name, key, value)


def _references(name: str, kind: str, value: str) -> Problems:
    """Yield the references that only the edge's own file could define, and it does not."""
    for item in names_in(value):
        own, _at, provider = item.partition("@")
        # Labels cannot define TLS options or transports.
        needs_file = kind in ("tls.options", "serverstransport") and item != "default"
        if (provider == "file" or needs_file) and not (provider and own in IN_FILE[kind]):
            remedy = "Take it out." if needs_file else "Define it in labels, and leave @file out."
            yield f"{name} names {item}, which the edge does not have, so the route fails", remedy


def _undefined(name: str, value: str, defined: Collection[str]) -> Problems:
    for item in names_in(value):
        own, _at, provider = item.lower().partition("@")
        if provider in ("", "swarm") and own not in defined:
            remedy = did_you_mean(own, defined) or "Define it, or take it out."
            yield f"{name} names {item}, which no service defines, so the route fails", remedy


def _prometheus(labels: Mapping[str, str]) -> dict[str, str]:
    """Return {name as Prometheus reads it: name as written} of the labels about scraping."""
    read = {re.sub(r"\W", "_", name): name for name in labels}
    return {key: name for key, name in read.items() if _SCRAPE.fullmatch(key)}


def _metrics(service: Service, joined: bool) -> Problems:
    names = _prometheus(service.labels)
    port = names.get("prometheus_port")
    if not port:
        if any(str(service.labels[name]).lower() == "false" for name in names.values()):
            return
        if names:
            text = f"the stack monitoring does not scrape it by {', '.join(names.values())}"
            yield text, "Add prometheus.port under deploy.labels, and prometheus.path if needed."
        elif _prometheus(service.labels_inside):
            remedy = "Write prometheus.port under deploy.labels."
            yield (
                "its labels for Prometheus are those of its containers, which are not read",
                remedy,
            )
        return
    if not re.fullmatch("[0-9]+", str(service.labels[port])):
        yield f"{port} is not a number, so it is not scraped", "Write one port of the container."
    if not joined:
        text = f"has the label {port}, but is not in the network monitoring, so it is not scraped"
        yield text, "Add it to that network (external: true)."
    for key, name in names.items():
        if key in ("prometheus_scheme", "prometheus_job", "prometheus_io_path"):
            remedy = "It reads prometheus.port and prometheus.path, and scrapes over HTTP."
            yield f"the stack monitoring does not read its label {name}", remedy
