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
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.addresses import network_of
from ..model.references import image_name
from ..model.route_targets import CHECK

EDGE = "edge"  # the stack and the network
ANY = "*."  # the prefix of a wildcard host
ENABLE = "traefik.enable"
# Followed by a container port that is reached through the edge alone, and so is not published.
EDGE_ONLY = "monsterstack.swarm.edge-only."
# A route can wait this long for a response's first byte before it tries another task. The edge has
# a transport for each value.
WAITS = ("1s", "2s", "5s", "10s")
# Only these methods have the time limit: other requests cannot be retried, and would be lost.
_PAGES = "(Method(`GET`) || Method(`HEAD`))"
_FORMS = "_forms"  # the suffix of the router for other methods; route names never contain "_"
_REST = "_rest"  # the suffix of the router for /admin.php, beside a stripped /admin with a login
_SEGMENTS = re.compile(r"\(PathPrefix\(`([^`]+)/`\) \|\| Path\(`\1`\)\)")
# This response header tells stacks/edge/passthrough.go which headers a route removes.
_OMIT = "X-Edge-Omit"
_RESERVED = ("connection", "content-length", "trailer", "transfer-encoding", _OMIT.lower())
# These middlewares restrict access.
_GUARD = re.compile(
    r"traefik\.http\.middlewares\.[^.]+\."
    r"(?:basicauth|digestauth|forwardauth|ipallowlist|ipwhitelist)\..+",
    re.IGNORECASE,
)
_PORT = re.compile(r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port", re.IGNORECASE)
# Header and query matchers are left out, because they take two arguments: a name and a value.
_SEVERAL = re.compile(r"\b((?:Client|Host|Method|Path)\w*)\(\s*[`\"][^`\"]*[`\"]\s*,")
_POINTS = re.compile(r"traefik\.http\.routers\.[^.]+\.entrypoints", re.IGNORECASE)
_ROUTER = re.compile(r"traefik\.http\.routers\.([^.]+)\.rule", re.IGNORECASE)
_PART = re.compile(r"traefik\.http\.(services|middlewares)\.([^.]+)\.(.+)", re.IGNORECASE)
DOES = " with "  # separates a middleware's name from its options
_BALANCED = re.compile(r"traefik\.(?:swarm|docker)\.lbswarm", re.IGNORECASE)
_STICKY = re.compile(
    r"traefik\.http\.services\.[^.]+\.loadbalancer\.sticky(?:\..+)?", re.IGNORECASE
)


def is_route(text: str) -> bool:
    """Return whether a text is a host, or a wildcard *.NAME for one subdomain level."""
    return is_host(text) or (text.startswith(ANY) and is_host(f"a{text.removeprefix('*')}"))


def is_host(text: str) -> bool:
    """Return whether a text is a host name, or an IPv4 or IPv6 address."""
    name = re.fullmatch(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?", text)
    return bool(name) or (":" in text and "/" not in text and is_network(text))


def is_path(text: str) -> bool:
    """Return whether Traefik can match a path: it compares paths without query and escapes."""
    return bool(re.fullmatch(r"/[^`\s?#%,]*", text))


def is_port(number: Any) -> bool:
    """Return whether a number, or a string of digits from a template, is a valid port."""
    return str(number).isdecimal() and 1 <= int(number) <= 65535


def is_network(text: str) -> bool:
    """Return whether Traefik accepts a text as a network or an address.

    Traefik skips a router with an invalid network, and the next matching route responds.
    """
    return network_of(text) is not None


def is_login(text: str) -> bool:
    """Return whether a text is an htpasswd line with a hash type that Traefik supports.

    Commas are rejected, because Traefik splits entries at them.
    """
    return bool(re.fullmatch(r"[^:,\s]+:(\$2[abxy]\$\d\d\$|\$(apr)?1\$|\{SHA\})[^:,\s]+", text))


def are_headers(names: Iterable[Any]) -> bool:
    """Return whether a route can set these response headers. A dot would split a label's name."""
    lower = [str(name).lower() for name in names]
    valid = (re.fullmatch(r"[a-z0-9_-]+", name) and name not in _RESERVED for name in lower)
    return all(valid) and len(set(lower)) == len(lower)


def typed(host: str) -> str:
    """Return a host as browsers send it, with an IP address in its canonical form."""
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return host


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


def labels_of(stack: str, routes: Iterable[Mapping[str, Any]]) -> dict[str, dict[str, str]]:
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
    return {service: balanced(labels) for service, labels in result.items()}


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
        if path == folder or not is_guarded:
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
            headers[_OMIT] = " ".join(removed)
        add("headers", {f"headers.customresponseheaders.{k}": v for k, v in headers.items()})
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
    wait, rest = route.get("answer_within"), {}
    if strips and is_guarded and path == folder:
        # The login covers /admin.php too, but only whole segments are stripped.
        rest = {
            f"{router}{_REST}.rule": f"{prefix} && !{_whole_segments(path, False, True)}",
            f"{router}{_REST}.priority": labels[f"{router}.priority"],
            f"{router}{_REST}.service": f"{name}{_FORMS}" if wait else name,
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
    """Return a router's priority; the highest wins. The default is the rule's byte length."""
    label = f"traefik.http.routers.{router}"
    return int(labels.get(f"{label}.priority") or len(labels[f"{label}.rule"].encode()))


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
    others = [ipaddress.ip_network(text, strict=False) for text in allow]
    # Each router ranks just above the route that it closes, and below other stacks' subpaths.
    priorities: dict[str, int] = {}
    for route_labels in routes.values():
        for router, rule in rules_of(route_labels).items():
            priorities[rule] = _priority(route_labels, router) + 1
    for number, (rule, priority) in enumerate(priorities.items(), 1):
        router = f"traefik.http.routers.{name}" + (f"-{number}" if number > 1 else "")
        exempt = "".join(f" && !ClientIP(`{network}`)" for network in others)
        labels |= {
            # Brackets make the rule differ from the stack's, which no other service may have.
            f"{router}.rule": f"({rule}){exempt}",
            f"{router}.priority": str(priority),
            f"{router}.service": "pages@file",
        }
        if message:
            labels[f"{router}.middlewares"] = name
    return labels


def is_true(value: object) -> bool:
    """Return whether Traefik reads a label's value as true."""
    return str(value).lower() in ("true", "t", "1")


def is_enabled(labels: Mapping[str, str]) -> bool:
    """Return whether the labels switch Traefik on for their service."""
    return is_true(labels.get(ENABLE))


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


def guarded_ports(labels: Mapping[str, str]) -> set[int]:
    """Return the container ports behind a router that restricts access by login or network."""
    lower = {name.lower(): str(value) for name, value in labels.items()}
    guards = {name.split(".")[3] for name in lower if _GUARD.fullmatch(name)}
    ports = {name.split(".")[3]: value for name, value in lower.items() if _PORT.fullmatch(name)}
    found: set[int] = set()
    for router in rules_of(labels):
        used = lower.get(f"traefik.http.routers.{router}.middlewares", "").lower().split(",")
        service = lower.get(f"traefik.http.routers.{router}.service", "").lower()
        service = service or (next(iter(ports)) if len(ports) == 1 else "")
        if guards & {one.strip().partition("@")[0] for one in used}:
            found |= {int(port) for port in [ports.get(service, "")] if port.isdecimal()}
    return found


def beside(own: Mapping[str, str], routed: Mapping[str, str]) -> dict[str, str]:
    """Merge a service's own labels with the labels of its routes.

    Traefik rejects a service that has both `traefik.docker` and `traefik.swarm` labels, and a
    router that does not name its service if there are two.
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
    """Return (problem, remedy) for each label that the edge's Traefik would misread.

    Many stack files were written for Traefik 2, or for other entry points.
    """
    found: list[tuple[str, str]] = []
    routers = rules_of(labels)
    if not routers:
        return []
    for name, value in labels.items():
        if _POINTS.fullmatch(name):
            points = {one.strip() for one in value.split(",")}
            if "websecure" not in points or points - {"web", "websecure"}:
                # On websecure, a redirect-only router would compete with the password's router.
                remedy = "Set it to websecure, or remove the router if it only redirects to HTTPS."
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
    if not is_enabled(labels):
        found.append(("no label switches them on", f'Add {ENABLE}: "true".'))
    if not any(map(_PORT.fullmatch, labels)):
        remedy = "Add traefik.http.services.NAME.loadbalancer.server.port."
        found.append(("no label sets the port on which the service listens", remedy))
    return found


def rules_of(labels: Mapping[str, str]) -> dict[str, str]:
    """{router: rule} of a service's labels."""
    return {
        found[1].lower(): value
        for name, value in labels.items()
        if (found := _ROUTER.fullmatch(name))
    }


def claims(labels: Mapping[str, str]) -> list[str]:
    """Return what must be unique in Traefik: router and service names, and normalised rules.

    In a user's own Traefik, two routers may share a rule on different entry points. A middleware's
    claim includes its options, because services may share an identical middleware.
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
        # The two routers of a time-limited route claim their common rule only once.
        if router.endswith(_FORMS) and rule.endswith(f" && !{_PAGES}"):
            continue
        whole = rule.removesuffix(f" && {_PAGES}") if f"{router}{_FORMS}" in rules else rule
        plain = re.sub(r"\s*(&&|\|\|)\s*", r" \1 ", whole.strip())
        plain = _SEGMENTS.sub(r"PathPrefix(`\1`)", plain)  # both forms have the same priority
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
    """Return the owner of a conflicting claim in `taken` ({claim: owner}), or None.

    Observed in Traefik: two services with one name mix their tasks, bypassing either's password.
    Two middlewares with one name are dropped with their routers, so an open route responds.
    """
    name, does, _options = claim.partition(DOES)
    if not does:
        return taken.get(claim)
    same = (one for one in taken if one.startswith(f"{name}{DOES}") and one != claim)
    return next((taken[one] for one in same), None)


def are_read(images: Iterable[str]) -> bool:
    """Return whether one of the images is Traefik; without it, route labels have no effect."""
    return any("traefik" in image_name(image) for image in images)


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
