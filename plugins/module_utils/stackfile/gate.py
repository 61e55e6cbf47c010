# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a release leaves its site private, and write the routers that keep strangers out.

The cluster owns that state once a route runs, so no older clone and no recorded release changes it.
The definition's mark decides only where nothing runs yet, as in a first release or a recovery.

The gate's routers rank just above the routes, which stay as they are. So every check finds the same
routes as for an open site, and opening it restarts no task.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from typing import Any

from ..model import passwords, private_site
from ..model.api import Api
from ..model.private_site import ALLOW, PARAMETER, PART, PRIVATE
from . import relay, routes
from .route_labels import is_enabled, rules_of

MESSAGE = "This site is not open yet."
COOKIE_SECONDS = 365 * 24 * 3600


class Privacy(str, Enum):
    UNROUTED = "unrouted"
    OPEN = "open"
    PRIVATE = "private"


class Consent(str, Enum):
    """The change of a running site that the user has asked for."""

    NONE = ""
    OPEN = "open"
    CLOSE = "close"


@dataclass(frozen=True)
class Gate:
    """The state of a site. `allow` is the value of the label ALLOW."""

    privacy: Privacy = Privacy.UNROUTED
    allow: str = ""

    @classmethod
    def of(cls, labels: Iterable[Mapping[str, str]]) -> Gate:
        """Read the labels of a stack's services."""
        labels = list(labels)
        allow = next((own[ALLOW] for own in labels if ALLOW in own), "")
        if any(PRIVATE in own for own in labels):
            return cls(Privacy.PRIVATE, allow)
        return cls(Privacy.OPEN if any(map(_has_routes, labels)) else Privacy.UNROUTED, allow)

    @classmethod
    def of_file(cls, document: Api) -> Gate:
        return cls.of(map(relay.labels_of, document["services"].values()))


def decided(running: Gate, given: Gate, is_marked: bool, consent: Consent, restores: bool) -> Gate:
    """Return the state after a release. `given` is that of its file, which `restores` a record."""
    if consent is not Consent.NONE:
        is_private = consent is Consent.CLOSE
    elif running.privacy is Privacy.UNROUTED:
        is_private = is_marked or given.privacy is Privacy.PRIVATE
    else:
        is_private = running.privacy is Privacy.PRIVATE
    if not is_private:
        return Gate(Privacy.OPEN)
    # A record may list an address that has been taken out since.
    keeps_list = restores and running.privacy is Privacy.PRIVATE
    return Gate(Privacy.PRIVATE, running.allow if keeps_list else given.allow)


def applied(stack: str, document: Api, gate: Gate) -> dict[str, Any]:
    """Return a normalised compose file in this state. Its key is a placeholder."""
    result = private_site.without_gate(document)
    for name in relay.memberships(result) if gate.privacy is Privacy.PRIVATE else ():
        body = result["services"][name]
        if _has_routes(own := relay.labels_of(body)):
            labels = own | _labels(stack, own, gate.allow)
            result["services"][name] = {**body, "deploy": {**body["deploy"], "labels": labels}}
    return result


def plan_lines(before: Gate, document: Api) -> list[str]:
    """Return the line for a release that opens or closes its site."""
    lines = {
        (Privacy.PRIVATE, Privacy.OPEN): ["the site opens to everybody"],
        (Privacy.OPEN, Privacy.PRIVATE): ["the site closes: strangers get the 503 page"],
    }
    return lines.get((before.privacy, Gate.of_file(document).privacy), [])


def _has_routes(labels: Mapping[str, str]) -> bool:
    return is_enabled(labels) and bool(rules_of(labels))


def _labels(stack: str, own: Mapping[str, str], allow: str) -> dict[str, str]:
    """Return the gate for the routers of one service."""
    key, prefix = passwords.LINK_KEY, re.sub(r"[^a-z0-9_-]", "-", stack.lower()) + PART
    cookie = private_site.cookie(stack, key)
    has_link = f"Query(`{PARAMETER}`, `{key}`)"
    passes = [f"HeaderRegexp(`Cookie`, `{cookie}`)", has_link]
    networks = (ipaddress.ip_network(text, strict=False) for text in allow.split(",") if text)
    passes += [f"ClientIP(`{network}`)" for network in networks]
    # Without a Domain, the cookie reaches no preview and no other stack on a subdomain.
    attributes = f"Path=/; Max-Age={COOKIE_SECONDS}; Secure; HttpOnly; SameSite=Lax"
    middlewares = {
        "page.headers.customrequestheaders.X-Edge-Message": MESSAGE,
        "cookie.headers.customresponseheaders.Set-Cookie": f"{cookie}; {attributes}",
        "enter.redirectregex.regex": r"^([^?]*)\?.*",
        "enter.redirectregex.replacement": "${1}",
    }
    labels = {PRIVATE: key, **({ALLOW: allow} if allow else {})}
    labels |= {f"traefik.http.middlewares.{prefix}-{k}": v for k, v in middlewares.items()}
    lower = {name.lower(): value for name, value in own.items()}
    for router, rule in rules_of(own).items():
        route = f"traefik.http.routers.{router}"
        rank = routes.priority(lower, router) + 1
        shared = {"priority": str(rank), "service": routes.PAGES_SERVICE}
        if points := lower.get(f"{route}.entrypoints"):
            shared["entrypoints"] = points
        for ending, condition, used in (
            ("", " && ".join(f"!{one}" for one in passes), f"{prefix}-page"),
            ("-link", has_link, f"{prefix}-cookie,{prefix}-enter"),
        ):
            options = {**shared, "rule": f"({rule}) && {condition}", "middlewares": used}
            labels |= {f"{route}{PART}{ending}.{name}": text for name, text in options.items()}
    return labels
