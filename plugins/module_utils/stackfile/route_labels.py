# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a service's labels as Traefik does, whether a route or the user wrote them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from ..model.references import image_name
from .route_values import ANY

ENABLE = "traefik.enable"
# These middlewares restrict access.
_GUARD = re.compile(
    r"traefik\.http\.middlewares\.[^.]+\."
    r"(?:basicauth|digestauth|forwardauth|ipallowlist|ipwhitelist)\..+",
    re.IGNORECASE,
)
PORT_LABEL = re.compile(
    r"traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port", re.IGNORECASE
)
# Header and query matchers are left out, because they take two arguments: a name and a value.
_SEVERAL = re.compile(r"\b((?:Client|Host|Method|Path)\w*)\(\s*[`\"][^`\"]*[`\"]\s*,")
POINTS_LABEL = re.compile(r"traefik\.http\.routers\.[^.]+\.entrypoints", re.IGNORECASE)
_ROUTER = re.compile(r"traefik\.http\.routers\.([^.]+)\.rule", re.IGNORECASE)


def is_true(value: object) -> bool:
    """Return whether Traefik reads a label's value as true."""
    return str(value).lower() in ("true", "t", "1")


def is_enabled(labels: Mapping[str, str]) -> bool:
    """Return whether the labels switch Traefik on for their service."""
    return is_true(labels.get(ENABLE))


def guarded_ports(labels: Mapping[str, str]) -> set[int]:
    """Return the container ports behind a router that restricts access by login or network."""
    lower = {name.lower(): str(value) for name, value in labels.items()}
    guards = {name.split(".")[3] for name in lower if _GUARD.fullmatch(name)}
    ports = {
        name.split(".")[3]: value for name, value in lower.items() if PORT_LABEL.fullmatch(name)
    }
    found: set[int] = set()
    for router in rules_of(labels):
        used = lower.get(f"traefik.http.routers.{router}.middlewares", "").lower().split(",")
        service = lower.get(f"traefik.http.routers.{router}.service", "").lower()
        service = service or (next(iter(ports)) if len(ports) == 1 else "")
        if guards & {one.strip().partition("@")[0] for one in used}:
            found |= {int(port) for port in [ports.get(service, "")] if port.isdecimal()}
    return found


def misread(labels: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return (problem, remedy) for each label that the edge's Traefik would misread.

    Many stack files were written for Traefik 2, or for other entry points.
    """
    found: list[tuple[str, str]] = []
    routers = rules_of(labels)
    if not routers:
        return []
    for name, value in labels.items():
        if POINTS_LABEL.fullmatch(name):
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
    if not any(map(PORT_LABEL.fullmatch, labels)):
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


def are_read(images: Iterable[str]) -> bool:
    """Return whether one of the images is Traefik; without it, route labels have no effect."""
    return any("traefik" in image_name(image) for image in images)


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
