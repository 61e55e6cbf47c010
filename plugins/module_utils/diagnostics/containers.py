# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the containers of a stack or service, and explain a wrong name."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import TypeVar

from ..model.api import Api
from ..model.text import did_you_mean

STACK_LABEL = "com.docker.stack.namespace"
SERVICE_LABEL = "com.docker.swarm.service.name"

Service = TypeVar("Service", bound=Api)


def filters(stack: str, service: str = "") -> dict[str, list[str]]:
    """Return the engine's filter for a stack's containers, or for those of one service."""
    label = f"{SERVICE_LABEL}={stack}_{service}" if service else f"{STACK_LABEL}={stack}"
    return {"label": [label]}


def healthiest(containers: Iterable[Api], full_name: str) -> Api | None:
    """Return one of a service's listed containers, if possible a healthy one."""
    own = [listed for listed in containers if listed["Labels"][SERVICE_LABEL] == full_name]
    return min(own, key=_is_unready, default=None)


def _is_unready(container: Api) -> bool:
    return "starting" in container["Status"] or "unhealthy" in container["Status"]


def by_stack(services: Iterable[Service]) -> dict[str, dict[str, Service]]:
    """Return listed services by stack and short name. Those without a stack are under ""."""
    stacks: dict[str, dict[str, Service]] = {}
    for service in services:
        spec = service["Spec"]
        stack = (spec.get("Labels") or {}).get(STACK_LABEL, "")
        stacks.setdefault(stack, {})[spec["Name"].removeprefix(f"{stack}_")] = service
    return stacks


def wrong_name(stack: str, service: str, known: Mapping[str, Collection[str]]) -> str:
    """Return why a stack or service is not among the short names by stack, or "" if it is.

    An empty name stands for any. Without a stack, a service may have its full name.
    """
    if stack and stack not in known:
        return unknown("stack", stack, list(filter(None, known)))
    names = set(known.get(stack, ()))
    if not stack:
        for other, services in known.items():
            names.update(services)
            names.update(f"{other}_{name}" for name in services if other)
    if service and service not in names:
        return unknown("service", service, names)
    return ""


def unknown(kind: str, name: str, known: Collection[str]) -> str:
    hint = did_you_mean(name, known) or f"Known: {', '.join(sorted(known)) or 'none'}."
    return f"There is no {kind} {name}. {hint}"
