# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn routes from the stack `edge` to other stacks' services into Traefik labels.

See "Traefik & Docker Swarm" in Traefik's reference. With `lbswarm`, Traefik sends requests to the
service's virtual IP, which follows healthy tasks within a second. Otherwise it keeps its own task
list, up to `refreshseconds` old; that lost 94 of 3,400 requests in a measured rollout.
"""

from __future__ import annotations

import html
import ipaddress
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.private_site import ALLOW
from ..model.route_targets import CHECK
from .route_claims import FORMS, PAGES
from .route_labels import (
    ENABLE,
    PORT_LABEL,
    is_true,
    rules_of,
)
from .route_values import (
    ANY,
    OMIT,
    typed,
    without_gateways,
)

EDGE = "edge"  # the stack and the network
# Followed by a container port that is reached through the edge alone, and so is not published.
EDGE_ONLY = "monsterstack.swarm.edge-only."
PAGES_SERVICE = "pages@file"  # the edge's maintenance page
WHOLE_SITE = r"^https?://[^/]+/(.*)"  # what the middleware of a redirect matches
_REST = "_rest"  # the suffix of the router for /admin.php, beside a stripped /admin with a login
_BALANCED = re.compile(r"traefik\.(?:swarm|docker)\.lbswarm", re.IGNORECASE)
_STICKY = re.compile(
    r"traefik\.http\.services\.[^.]+\.loadbalancer\.sticky(?:\..+)?", re.IGNORECASE
)


def open_host(routes: Iterable[Mapping[str, Any]]) -> str:
    """Return a host that serves all of a stack's paths directly to any client, or ""."""
    closed_by = ("redirect", "allow", "users")
    whole = (
        typed(str(route["host"]))
        for route in routes
        if (route.get("path") or "/") == "/"
        and not any(route.get(key) for key in closed_by)
        and not _true(route.get("grpc"))
        and not str(route["host"]).startswith(ANY)
    )
    return next(whole, "")


def labels_of(
    stack: str, routes: Iterable[Mapping[str, Any]], private_allow: Iterable[str] = ()
) -> dict[str, dict[str, str]]:
    """{service: {label: value}} for the routes of a definition.yml.

    Names begin with the stack's, so that two stacks or instances never share a router.
    """
    routes = list(routes)
    taken: set[str] = set()

    def free(service: str, number: int) -> str:
        """Reserve an unused name. A numbered name may collide with another service's name."""
        plain = re.sub(r"[^a-z0-9-]", "-", f"{stack}-{service}".lower())
        name = plain if number == 1 else f"{plain}-{number}"
        if name in taken:
            return free(service, number + 1)
        taken.add(name)
        return name

    first = {service: free(service, 1) for service in dict.fromkeys(_service(r) for r in routes)}
    result: dict[str, dict[str, str]] = {}
    numbers: dict[str, int] = {}
    for route in routes:
        service = _service(route)
        numbers[service] = numbers.get(service, 0) + 1
        name = first[service] if numbers[service] == 1 else free(service, numbers[service])
        labels = result.setdefault(service, {ENABLE: "true", "traefik.swarm.network": EDGE})
        labels |= _route(name, route)
        if _true(route.get("edge_only")):
            labels[f"{EDGE_ONLY}{route['port']}"] = "true"
        elif route.get("edge_only") is not None:
            labels.setdefault(f"{EDGE_ONLY}{route['port']}", "false")
    listed = {ALLOW: text} if (text := ",".join(without_gateways(private_allow))) else {}
    return {service: balanced(labels | listed) for service, labels in result.items()}


def edge_only_ports(labels: Mapping[str, str], setting: bool) -> set[int]:
    """Return the ports of a service's routes whose `edge_only` has this setting."""
    return {
        int(port)
        for label, value in labels.items()
        if label.startswith(EDGE_ONLY) and is_true(value) == setting
        if (port := label.removeprefix(EDGE_ONLY)).isdecimal()
    }


def _service(route: Mapping[str, Any]) -> str:
    return str(route["service"])


def _route(name: str, route: Mapping[str, Any]) -> dict[str, str]:
    router, service = f"traefik.http.routers.{name}", f"traefik.http.services.{name}.loadbalancer"
    host, path = str(route["host"]), str(route.get("path") or "/")
    more: dict[str, str] = {}
    if host.startswith(ANY):
        rule = f"HostRegexp(`^[^.]+{re.escape(host.removeprefix('*').lower())}$`)"
        # Traefik prefers longer rules, so this one would beat an exact host without a priority.
        # Priorities go in steps of 2, which leaves one free for the maintenance page.
        more = {f"{router}.priority": str(2 * len(path.rstrip("/").split("/")))}
    else:
        rule = f"Host(`{typed(host)}`)"
    folder = path.rstrip("/")
    is_guarded = bool(route.get("allow") or route.get("users"))
    strips = _true(route.get("strip_path")) and bool(folder)
    prefix = f"{rule} && PathPrefix(`{path}`)"
    if folder and (matcher := _whole_segments(path, is_guarded, strips)):
        rule += f" && {matcher}"
        # The longer rule must not outrank the routes below this path, which may have a login.
        more.setdefault(f"{router}.priority", str(len(prefix.encode())))
    elif folder:
        rule = prefix
    labels = {
        **more,
        f"{router}.rule": rule,
        f"{router}.service": name,
        f"{service}.server.port": str(route["port"]),
    }
    if str(route.get("check")).lower() == "false":
        labels[f"{CHECK}{name}"] = "false"
    elif route.get("expect"):
        labels[f"{CHECK}{name}"] = str(route["expect"])
    if _true(route.get("grpc")):
        labels[f"{service}.server.scheme"] = "h2c"  # HTTP/2 without TLS
    if _true(route.get("sticky")):
        labels |= {
            f"{service}.sticky.cookie": "true",
            f"{service}.sticky.cookie.name": f"{name}-task",
            f"{service}.sticky.cookie.secure": "true",
            f"{service}.sticky.cookie.httponly": "true",
        }
    middlewares: list[str] = []

    def add(kind: str, options: Mapping[str, str]) -> None:
        middlewares.append(f"{name}-{kind}")
        for option, value in options.items():
            labels[f"traefik.http.middlewares.{name}-{kind}.{option}"] = value

    if given := route.get("headers"):
        headers = {key: str(value) for key, value in given.items() if value != ""}
        if removed := sorted(set(given) - set(headers)):
            headers[OMIT] = " ".join(removed)
        add("headers", {f"headers.customresponseheaders.{k}": v for k, v in headers.items()})
    if networks := route.get("allow"):
        add("allow", {"ipallowlist.sourcerange": ",".join(without_gateways(networks))})
    if users := route.get("users"):
        add(
            "users",
            {"basicauth.users": ",".join(map(str, users)), "basicauth.removeheader": "true"},
        )
    if target := typed(str(route.get("redirect") or "")):
        target = f"[{target}]" if ":" in target else target
        options = {"regex": WHOLE_SITE, "replacement": f"https://{target}/${{1}}"}
        if _true(route.get("permanent")):
            options["permanent"] = "true"  # 301 for a GET, else 308
        add("redirect", {f"redirectregex.{key}": value for key, value in options.items()})
    wait, rest = route.get("answer_within"), {}
    if strips and is_guarded and path == folder:
        # The login covers /admin.php too, but only whole segments are stripped.
        rest = {
            f"{router}{_REST}.rule": f"{prefix} && !{_whole_segments(path, False, True)}",
            f"{router}{_REST}.priority": labels[f"{router}.priority"],
            f"{router}{_REST}.service": f"{name}{FORMS}" if wait else name,
            f"{router}{_REST}.middlewares": ",".join(middlewares),
        }
    if strips:
        add("strip", {"stripprefix.prefixes": folder})
    if middlewares:
        labels[f"{router}.middlewares"] = ",".join(middlewares)
    return (_with_time_limit(name, labels, str(wait)) if wait else labels) | rest


def _whole_segments(path: str, is_guarded: bool, strips: bool) -> str:
    """Return the matcher of a path and all below it, or "" if the route takes any continuation.

    A login or an allow list does, and so does a path that ends with a sign, such as `/@`.
    """
    folder = path.rstrip("/")
    if path != folder:
        # Many applications serve the same page with and without the trailing slash.
        return f"(Path(`{folder}`) || PathPrefix(`{path}`))"
    is_prefix = (is_guarded or not path[-1].isalnum()) and not strips
    return "" if is_prefix else f"(PathPrefix(`{path}/`) || Path(`{path}`))"


def _with_time_limit(name: str, labels: Mapping[str, str], wait: str) -> dict[str, str]:
    """Split a route in two: GET and HEAD get a time limit, and other methods get none.

    Traefik sets the limit per service. No request matches both rules, so both routers keep the
    route's priority, and with it its rank among the other routes.
    """
    router, service = f"traefik.http.routers.{name}", f"traefik.http.services.{name}"
    rule = labels[f"{router}.rule"]
    route = {**labels, f"{router}.priority": str(priority(labels, name))}
    forms = {
        f"{part}{FORMS}{label.removeprefix(part)}": value
        for part in (router, service)
        for label, value in route.items()
        if label.startswith(f"{part}.")
    }
    return {
        **route,
        **forms,
        f"{router}.rule": f"{rule} && {PAGES}",
        f"{service}.loadbalancer.serverstransport": f"answer-{wait}@file",
        f"{router}{FORMS}.rule": f"{rule} && !{PAGES}",
        f"{router}{FORMS}.service": f"{name}{FORMS}",
    }


def priority(labels: Mapping[str, str], router: str) -> int:
    """Return a router's priority; the highest wins. The default is the rule's byte length."""
    label = f"traefik.http.routers.{router}"
    return int(labels.get(f"{label}.priority") or 0) or len(labels[f"{label}.rule"].encode())


def _true(value: Any) -> bool:
    """Return whether a value is true, even if a template turned it into a string."""
    return str(value).lower() == "true"


def closed(
    stack: str,
    routes: Mapping[str, Mapping[str, str]],
    message: str = "",
    allow: Iterable[str] = (),
) -> dict[str, str]:
    """Return labels that send all clients outside `allow` to the edge's maintenance page.

    `routes` is the result of labels_of. The page shows `message` as plain text, or else its text
    for an unresponsive stack. Raises ValueError for an invalid network.
    """
    name = f"{re.sub('[^a-z0-9-]', '-', stack.lower())}-maintenance-page"
    labels = {
        ENABLE: "true",
        "traefik.swarm.network": EDGE,
        "traefik.swarm.lbswarm": "true",
        # Traefik requires a port, although no request goes there.
        f"traefik.http.services.{name}.loadbalancer.server.port": "1",
    }
    if message:
        # The message travels in a header, so non-ASCII characters become HTML references.
        text = html.escape(message).encode("ascii", "xmlcharrefreplace").decode()
        header = f"traefik.http.middlewares.{name}.headers.customrequestheaders.X-Edge-Message"
        labels[header] = text
    others = [ipaddress.ip_network(text, strict=False) for text in without_gateways(allow)]
    # Each router ranks just above the route that it closes, and below other stacks' subpaths.
    priorities: dict[str, int] = {}
    for route_labels in routes.values():
        for router, rule in rules_of(route_labels).items():
            priorities[rule] = priority(route_labels, router) + 1
    for number, (rule, rank) in enumerate(priorities.items(), 1):
        router = f"traefik.http.routers.{name}" + (f"-{number}" if number > 1 else "")
        exempt = "".join(f" && !ClientIP(`{network}`)" for network in others)
        labels |= {
            # Brackets make the rule differ from the stack's, which no other service may have.
            f"{router}.rule": f"({rule}){exempt}",
            f"{router}.priority": str(rank),
            f"{router}.service": PAGES_SERVICE,
        }
        if message:
            labels[f"{router}.middlewares"] = name
    return labels


def balanced(labels: Mapping[str, str]) -> dict[str, str]:
    """Add `lbswarm` to an enabled service's labels, unless they set it or sticky sessions.

    Traefik takes either labels of `traefik.swarm` or of `traefik.docker`, never both.
    """
    if (
        str(labels.get(ENABLE, "")).lower() != "true"
        or any(map(_BALANCED.fullmatch, labels))
        or any(map(_STICKY.fullmatch, labels))
    ):
        return dict(labels)
    kind = (
        "docker" if any(name.lower().startswith("traefik.docker.") for name in labels) else "swarm"
    )
    return {**labels, f"traefik.{kind}.lbswarm": "true"}


def beside(own: Mapping[str, str], routed: Mapping[str, str]) -> dict[str, str]:
    """Merge a service's own labels with the labels of its routes.

    Traefik rejects a service that has both `traefik.docker` and `traefik.swarm` labels, and a
    router that does not name its service if there are two.
    """
    labels = {**own, **routed}
    if any(name.lower().startswith("traefik.docker.") for name in own):
        labels = {re.sub(r"^traefik\.swarm\.", "traefik.docker.", k): v for k, v in labels.items()}
    services = [
        next((name.split(".")[3] for name in some if PORT_LABEL.fullmatch(name)), "")
        for some in (own, routed)
    ]
    for router in rules_of(own):
        labels.setdefault(f"traefik.http.routers.{router}.service", services[0] or services[1])
    return labels


def in_edge(networks: Mapping[str, Any]) -> set[str]:
    """Return a stack file's keys for the shared network `edge`, which belongs to no stack."""
    return {name for name, body in networks.items() if full_name(name, body) == EDGE}


def full_name(name: str, body: Any) -> str:
    """Return a network's name in Swarm, or "" if that name gets the stack's prefix."""
    if not isinstance(body, Mapping):
        return ""
    external = body.get("external")
    if isinstance(external, Mapping):
        return str(external.get("name", name))
    return str(body.get("name") or (name if external else ""))
