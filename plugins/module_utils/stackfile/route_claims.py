# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the names and rules in Traefik's labels that two services must not share."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping

from .route_labels import POINTS_LABEL, rules_of

# Only these methods have the time limit: other requests cannot be retried, and would be lost.
PAGES = "(Method(`GET`) || Method(`HEAD`))"
FORMS = "_forms"  # the suffix of the router for other methods; route names never contain "_"
_SEGMENTS = re.compile(r"\(PathPrefix\(`([^`]+)/`\) \|\| Path\(`\1`\)\)")
_PART = re.compile(r"traefik\.http\.(services|middlewares)\.([^.]+)\.(.+)", re.IGNORECASE)
DOES = " with "  # separates a middleware's name from its options


def claims(labels: Mapping[str, str]) -> list[str]:
    """Return what must be unique in Traefik: router and service names, and normalised rules.

    In a user's own Traefik, two routers may share a rule on different entry points. A middleware's
    claim includes its options, because services may share an identical middleware.
    """
    found = []
    points = {
        name.split(".")[3].lower(): {one.strip() for one in str(value).split(",")}
        for name, value in labels.items()
        if POINTS_LABEL.fullmatch(name)
    }
    rules = rules_of(labels)
    for router, rule in rules.items():
        found.append(f"router {router}")
        # The two routers of a time-limited route claim their common rule only once.
        if router.endswith(FORMS) and rule.endswith(f" && !{PAGES}"):
            continue
        whole = rule.removesuffix(f" && {PAGES}") if f"{router}{FORMS}" in rules else rule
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
