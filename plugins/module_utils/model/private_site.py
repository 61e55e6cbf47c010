# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The labels, the cookie and the link of a private site. stackfile/gate.py writes its routers."""

from __future__ import annotations

import re
from typing import Any

from .api import Api

PRIVATE = "monsterstack.swarm.private"  # on a routed service: the key of the link
ALLOW = "monsterstack.swarm.private-allow"  # the networks that need no link, with commas
PARAMETER = "monsterstack-key"
PART = "_private-site"  # in the names of the gate's routers and middlewares; no route has a "_"
_OF_GATE = re.compile(rf"traefik\.http\.(?:routers|middlewares)\.[^.]+{PART}[^.]*\..+")


def cookie(stack: str, key: str) -> str:
    """Return NAME=VALUE. Two stacks may share a host, so the name has the stack's."""
    return f"monsterstack-private-{stack}={key}"


def link(url: str, key: str) -> str:
    return f"{url}?{PARAMETER}={key}"


def advice(stack: str) -> str:
    return (
        "its site is private, and strangers get the 503 page. To see it, run "
        f"`ansible-playbook playbooks/link.yml -e stack={stack}`. To open it, run "
        f"`ansible-playbook playbooks/open.yml -e stack={stack}`."
    )


def runs_private(services: Api) -> bool:
    """Return whether the facts of a stack's services, by name, are those of a private site."""
    return any(service.get("private") for service in services.values())


def is_gate_label(name: str) -> bool:
    return name in (PRIVATE, ALLOW) or bool(_OF_GATE.fullmatch(name))


def is_private(document: Api) -> bool:
    """Return whether a normalised compose file has a gate."""
    return any(PRIVATE in _labels(body) for body in (document.get("services") or {}).values())


def without_gate(document: Api) -> dict[str, Any]:
    """Return a normalised compose file as it is for an open site."""
    services = dict(document["services"])
    for name, body in services.items():
        kept = {key: text for key, text in _labels(body).items() if not is_gate_label(key)}
        if kept != _labels(body):
            services[name] = {**body, "deploy": {**body["deploy"], "labels": kept}}
    return {**document, "services": services}


def _labels(body: Api | None) -> Api:
    return ((body or {}).get("deploy") or {}).get("labels") or {}
