# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Routes from the stack `edge` to the services of others, as the labels that Traefik reads.

Labels: "Traefik & Docker Swarm" of Traefik's reference. With `lbswarm` Traefik asks a service at
its one address in Swarm, which leads to healthy tasks within a second; otherwise it keeps a list of
tasks of its own, which is as old as `refreshseconds`. Seen: with the list 94 of 3,400 requests were
lost during a rollout.
"""

from __future__ import annotations

import html
import ipaddress
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from .addresses import network_of
from .references import image_name

EDGE = "edge"  # the stack and the network
ANY = "*."  # begins a host that stands for several
ENABLE = "traefik.enable"
# Followed by a container port that is reached through the edge alone, and so is not published.
EDGE_ONLY = "monsterstack.swarm.edge-only."
# How long a route can wait for the first byte of an answer before another task is asked: the edge
# has a transport for each.
WAITS = ("1s", "2s", "5s", "10s")
# What has such a limit. A form cannot be sent to another task, so the limit would only lose it.
_PAGES = "(Method(`GET`) || Method(`HEAD`))"
_FORMS = "_forms"  # ends the name of the router for all else; no route has a name with "_"
# Middlewares that let only some visitors through.
_GUARD = re.compile(
    r"traefik\.http\.middlewares\.[^.]+\."
    r"(?:basicauth|digestauth|forwardauth|ipallowlist|ipwhitelist)\..+",
    re.IGNORECASE,
)
_PORT = re.compile(r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port", re.IGNORECASE)
# Headers and queries have a name and a value.
_SEVERAL = re.compile(r"\b((?:Client|Host|Method|Path)\w*)\(\s*[`\"][^`\"]*[`\"]\s*,")
_POINTS = re.compile(r"traefik\.http\.routers\.[^.]+\.entrypoints", re.IGNORECASE)
_ROUTER = re.compile(r"traefik\.http\.routers\.([^.]+)\.rule", re.IGNORECASE)
_PART = re.compile(r"traefik\.http\.(services|middlewares)\.([^.]+)\.(.+)", re.IGNORECASE)
DOES = " with "  # parts a middleware's name from its options
_BALANCED = re.compile(r"traefik\.(?:swarm|docker)\.lbswarm", re.IGNORECASE)
_STICKY = re.compile(
    r"traefik\.http\.services\.[^.]+\.loadbalancer\.sticky(?:\..+)?", re.IGNORECASE
)


def is_route(text: str) -> bool:
    """Whether visitors can type it, or *.NAME for all names that have one part more."""
    return is_host(text) or (text.startswith(ANY) and is_host(f"a{text.removeprefix('*')}"))


def is_host(text: str) -> bool:
    """Whether visitors can type it: a name, or an address of IPv4 or IPv6."""
    name = re.fullmatch(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?", text)
    return bool(name) or (":" in text and "/" not in text and is_network(text))


def is_path(text: str) -> bool:
    """Whether Traefik can find it: it compares paths without their query and their escapes."""
    return bool(re.fullmatch(r"/[^`\s?#%,]*", text))


def is_port(number: Any) -> bool:
    """Whether a service can listen there; digits of a template are right too."""
    return str(number).isdecimal() and 1 <= int(number) <= 65535


def is_network(text: str) -> bool:
    """Whether it is a network or an address for Traefik.

    It passes a router over that has a network it cannot read, and the next route answers.
    """
    return network_of(text) is not None


def is_login(text: str) -> bool:
    """Whether it is a line of an htpasswd file with a kind of hash that Traefik knows.

    It takes a comma for the line's end.
    """
    return bool(re.fullmatch(r"[^:,\s]+:(\$2[abxy]\$\d\d\$|\$(apr)?1\$|\{SHA\})[^:,\s]+", text))


def typed(host: str) -> str:
    """A host as browsers send it: an address has one spelling there."""
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return host


def open_host(routes: Iterable[Mapping[str, Any]]) -> str:
    """The host at which everybody gets every page of a stack as its tasks give it; "" for none."""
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


def labels_of(stack: str, routes: Iterable[Mapping[str, Any]]) -> dict[str, dict[str, str]]:
    """{service: {label: value}} for the routes of a definition.yml.

    Names begin with the stack's, so that two stacks or instances never share a router.
    """
    routes = list(routes)
    taken: set[str] = set()

    def free(service: str, number: int) -> str:
        """The plain name for a first route, which a further one of another service may want too."""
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
    return {service: balanced(labels) for service, labels in result.items()}


def _service(route: Mapping[str, Any]) -> str:
    return str(route["service"])


def _route(name: str, route: Mapping[str, Any]) -> dict[str, str]:
    router, service = f"traefik.http.routers.{name}", f"traefik.http.services.{name}.loadbalancer"
    host, path = str(route["host"]), str(route.get("path") or "/")
    more: dict[str, str] = {}
    if host.startswith(ANY):
        rule = f"HostRegexp(`^[^.]+{re.escape(host.removeprefix('*').lower())}$`)"
        # The longer rule counts first, and this one is longer than that of one of its names.
        # Between two of them there is room for the maintenance page.
        more = {f"{router}.priority": str(2 * len(path.rstrip("/").split("/")))}
    else:
        rule = f"Host(`{typed(host)}`)"
    folder = path.rstrip("/")
    if folder and path != folder:
        # Many programs serve the same page at both.
        rule += f" && (Path(`{folder}`) || PathPrefix(`{path}`))"
    elif folder:
        rule += f" && PathPrefix(`{path}`)"
    labels = {
        **more,
        f"{router}.rule": rule,
        f"{router}.service": name,
        f"{service}.server.port": str(route["port"]),
    }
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

    if networks := route.get("allow"):
        add("allow", {"ipallowlist.sourcerange": ",".join(map(str, networks))})
    if users := route.get("users"):
        add(
            "users",
            {"basicauth.users": ",".join(map(str, users)), "basicauth.removeheader": "true"},
        )
    if target := typed(str(route.get("redirect") or "")):
        target = f"[{target}]" if ":" in target else target
        options = {"regex": r"^https?://[^/]+/(.*)", "replacement": f"https://{target}/${{1}}"}
        if _true(route.get("permanent")):
            options["permanent"] = "true"  # 301 for a GET, else 308
        add("redirect", {f"redirectregex.{key}": value for key, value in options.items()})
    if _true(route.get("strip_path")) and folder:
        add("strip", {"stripprefix.prefixes": folder})
    if middlewares:
        labels[f"{router}.middlewares"] = ",".join(middlewares)
    wait = route.get("answer_within")
    return _limited(name, labels, str(wait)) if wait else labels


def _limited(name: str, labels: Mapping[str, str], wait: str) -> dict[str, str]:
    """A route as two: pages have a time limit, and all else waits for its task.

    Traefik has the limit for a whole service. No request fits both rules, so both keep the route's
    priority, and with it its place among the other routes.
    """
    router, service = f"traefik.http.routers.{name}", f"traefik.http.services.{name}"
    rule = labels[f"{router}.rule"]
    route = {**labels, f"{router}.priority": str(_priority(labels, name))}
    forms = {
        f"{part}{_FORMS}{label.removeprefix(part)}": value
        for part in (router, service)
        for label, value in route.items()
        if label.startswith(f"{part}.")
    }
    return {
        **route,
        **forms,
        f"{router}.rule": f"{rule} && {_PAGES}",
        f"{service}.loadbalancer.serverstransport": f"answer-{wait}@file",
        f"{router}{_FORMS}.rule": f"{rule} && !{_PAGES}",
        f"{router}{_FORMS}.service": f"{name}{_FORMS}",
    }


def _priority(labels: Mapping[str, str], router: str) -> int:
    """The highest counts first. Without a label Traefik takes the bytes of the router's rule."""
    label = f"traefik.http.routers.{router}"
    return int(labels.get(f"{label}.priority") or len(labels[f"{label}.rule"].encode()))


def _true(value: Any) -> bool:
    """A template may have made a text of it."""
    return str(value).lower() == "true"


def closed(
    stack: str,
    routes: Mapping[str, Mapping[str, str]],
    message: str = "",
    allow: Iterable[str] = (),
) -> dict[str, str]:
    """Labels that lead the stack's visitors to the edge's own page; those of `allow` see the stack.

    `routes` are what labels_of gives. The page says `message`, as text, else what it says to
    visitors of a stack that does not answer. Raises ValueError for what is no network.
    """
    name = f"{re.sub('[^a-z0-9-]', '-', stack.lower())}-maintenance-page"
    labels = {
        ENABLE: "true",
        "traefik.swarm.network": EDGE,
        "traefik.swarm.lbswarm": "true",
        # Traefik wants to know a port, also where it asks nobody there.
        f"traefik.http.services.{name}.loadbalancer.server.port": "1",
    }
    if message:
        # A header's value: letters beyond ASCII are written as HTML has them.
        text = html.escape(message).encode("ascii", "xmlcharrefreplace").decode()
        header = f"traefik.http.middlewares.{name}.headers.customrequestheaders.X-Edge-Message"
        labels[header] = text
    others = [ipaddress.ip_network(text, strict=False) for text in allow]
    # Each goes just before the route that it closes, and behind what another stack has below it.
    priorities: dict[str, int] = {}
    for one in routes.values():
        for router, rule in rules_of(one).items():
            priorities[rule] = _priority(one, router) + 1
    for number, (rule, priority) in enumerate(priorities.items(), 1):
        router = f"traefik.http.routers.{name}" + (f"-{number}" if number > 1 else "")
        but = "".join(f" && !ClientIP(`{network}`)" for network in others)
        labels |= {
            # In brackets it is not the stack's own rule, which nobody else may have.
            f"{router}.rule": f"({rule}){but}",
            f"{router}.priority": str(priority),
            f"{router}.service": "pages@file",
        }
        if message:
            labels[f"{router}.middlewares"] = name
    return labels


def balanced(labels: Mapping[str, str]) -> dict[str, str]:
    """Labels of a service for which Swarm balances, unless they say otherwise.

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


def guarded_ports(labels: Mapping[str, str]) -> set[int]:
    """A service's own ports behind a router that asks for a password or lets some networks in."""
    said = {name.lower(): str(value) for name, value in labels.items()}
    guards = {name.split(".")[3] for name in said if _GUARD.fullmatch(name)}
    ports = {name.split(".")[3]: value for name, value in said.items() if _PORT.fullmatch(name)}
    found: set[int] = set()
    for router in rules_of(labels):
        used = said.get(f"traefik.http.routers.{router}.middlewares", "").lower().split(",")
        service = said.get(f"traefik.http.routers.{router}.service", "").lower()
        service = service or (next(iter(ports)) if len(ports) == 1 else "")
        if guards & {one.strip().partition("@")[0] for one in used}:
            found |= {int(port) for port in [ports.get(service, "")] if port.isdecimal()}
    return found


def beside(own: Mapping[str, str], routed: Mapping[str, str]) -> dict[str, str]:
    """A service's own labels with those of its routes.

    Traefik refuses a service that has labels of both `traefik.docker` and `traefik.swarm`, and a
    router that does not say which of two services it leads to.
    """
    labels = {**own, **routed}
    if any(name.lower().startswith("traefik.docker.") for name in own):
        labels = {re.sub(r"^traefik\.swarm\.", "traefik.docker.", k): v for k, v in labels.items()}
    services = [
        next((name.split(".")[3] for name in some if _PORT.fullmatch(name)), "")
        for some in (own, routed)
    ]
    for router in rules_of(own):
        labels.setdefault(f"traefik.http.routers.{router}.service", services[0] or services[1])
    return labels


def misread(labels: Mapping[str, str]) -> list[tuple[str, str]]:
    """Labels that the edge's Traefik does not read as they are meant: [(what is wrong, remedy)].

    Many files are for Traefik 2, or have entry points of their own.
    """
    found: list[tuple[str, str]] = []
    routers = rules_of(labels)
    if not routers:
        return []
    for name, value in labels.items():
        if _POINTS.fullmatch(name):
            points = {one.strip() for one in value.split(",")}
            if "websecure" not in points or points - {"web", "websecure"}:
                # A router that only redirects would answer there beside the one with the password.
                remedy = "Take a router out that leads to HTTPS alone; of others write websecure."
                text = f"{name} is {value}, and the edge serves only websecure"
                found.append((text, remedy))
        if name.lower().endswith(".middlewares") and "@docker" in value:
            found.append((f"{name} names one of another provider", "Leave @docker out."))
    for router, rule in routers.items():
        if several := _SEVERAL.search(rule):
            text = f"the rule of {router} has several names in one {several[1]}(…), as Traefik 2 "
            remedy = f"Write {several[1]}(`a`) || {several[1]}(`b`)."
            found.append((f"{text}had it", remedy))
        if re.search(r"Regexp\([^)]*\{\w+:", rule):
            text = f"the rule of {router} has a regular expression as Traefik 2 had it"
            found.append((text, "Write HostRegexp(`^[a-z]+\\.example\\.org$`)."))
    if str(labels.get(ENABLE, "")).lower() != "true":
        found.append(("no label switches them on", f'Add {ENABLE}: "true".'))
    if not any(map(_PORT.fullmatch, labels)):
        remedy = "Add traefik.http.services.NAME.loadbalancer.server.port."
        found.append(("no label says at which port the service listens", remedy))
    return found


def rules_of(labels: Mapping[str, str]) -> dict[str, str]:
    """{router: rule} of a service's labels."""
    return {
        found[1].lower(): value
        for name, value in labels.items()
        if (found := _ROUTER.fullmatch(name))
    }


def claims(labels: Mapping[str, str]) -> list[str]:
    """What Traefik gives one service only: names of routers and services, rules in one spelling.

    Two routers may have one rule at two entry points of a Traefik of one's own. Of a middleware
    the text also tells what it does: several services may have the same one.
    """
    found = []
    points = {
        name.split(".")[3].lower(): {one.strip() for one in str(value).split(",")}
        for name, value in labels.items()
        if _POINTS.fullmatch(name)
    }
    rules = rules_of(labels)
    for router, rule in rules.items():
        found.append(f"router {router}")
        # The two routers of a route with a time limit have its one rule between them.
        if router.endswith(_FORMS) and rule.endswith(f" && !{_PAGES}"):
            continue
        whole = rule.removesuffix(f" && {_PAGES}") if f"{router}{_FORMS}" in rules else rule
        plain = re.sub(r"\s*(&&|\|\|)\s*", r" \1 ", whole.strip())
        plain = re.sub(r"(?<=\bHost\()[^)]*", lambda hosts: hosts[0].lower(), plain)
        own = ", ".join(sorted(points.get(router, set()) - {"web", "websecure"}))
        found.append(f"rule {plain}{f' at {own}' if own else ''}")
    parts: dict[str, dict[str, str]] = {}
    for name, value in labels.items():
        if part := _PART.fullmatch(name):
            parts.setdefault(f"{part[1]} {part[2]}".lower(), {})[part[3].lower()] = str(value)
    for name, options in parts.items():
        kind, _space, own = name.partition(" ")
        found.append(
            f"service {own}"
            if kind == "services"
            else f"middleware {own}{DOES}{json.dumps(options, sort_keys=True)}"
        )
    return found


def owner_of(claim: str, taken: Mapping[str, str]) -> str | None:
    """Who has what this claim cannot be beside, of {claim: owner}.

    Seen in Traefik: the tasks of two services with one name are mixed, past the password of either;
    two middlewares of one name and their routers are dropped, so that the open route answers.
    """
    name, does, _options = claim.partition(DOES)
    if not does:
        return taken.get(claim)
    same = (one for one in taken if one.startswith(f"{name}{DOES}") and one != claim)
    return next((taken[one] for one in same), None)


def are_read(images: Iterable[str]) -> bool:
    """Whether one of these images is a Traefik. Without one, labels lead nobody anywhere."""
    return any("traefik" in image_name(image) for image in images)


def in_edge(networks: Mapping[str, Any]) -> set[str]:
    """By which names a stack file has the network `edge`, which belongs to no stack."""
    return {name for name, body in networks.items() if _full_name(name, body) == EDGE}


def _full_name(name: str, body: Any) -> str:
    """A network's name in Swarm; "" for one of the stack's own, which begins with the stack's."""
    if not isinstance(body, Mapping):
        return ""
    external = body.get("external")
    if isinstance(external, Mapping):
        return str(external.get("name", name))
    return str(body.get("name") or (name if external else ""))


def wildcards_of(rules: Iterable[str]) -> list[str]:
    """The hosts `*.NAME` of routes, from the rules that labels_of has made for them."""
    found = (re.search(r"HostRegexp\(`\^\[\^\.\]\+\\\.((?:\w|\\[.-])+)\$`\)", one) for one in rules)
    return list(dict.fromkeys(ANY + one[1].replace("\\", "") for one in found if one))


def hosts_of(rules: Iterable[str]) -> list[str]:
    """The names in `Host(...)` of rules, in their order, each once."""
    return list(
        dict.fromkeys(
            name.lower()
            for rule in rules
            for names in re.findall(r"\bHost\(([^)]*)\)", rule)
            for name in re.findall(r"[`\"]([^`\"]+)[`\"]", names)
        )
    )
