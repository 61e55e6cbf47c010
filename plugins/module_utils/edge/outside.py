# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Close a stack's networks, so that its services reach no outside address, and open them again.

A task gets the gateway bridge if any one of its networks is not `internal`. Swarm cannot change a
network, so each change of this state recreates the networks with their services.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from ..engine.client import short_name
from ..model.api import Api
from ..release import obstacles
from ..stackfile import compose
from ..stackfile.schema import as_mapping, pairs

# This label tells a network that a release has closed from one that its file makes internal.
CLOSED = "monsterstack.swarm.closed"
RELEASE = "ansible-playbook rolling_update.yml"


@dataclass(frozen=True)
class Change:
    """The state after a release, and the running services that are recreated to reach it."""

    is_closed: bool = False
    recreated: Sequence[str] = ()

    def lines(self) -> list[str]:
        verb = "can no longer" if self.is_closed else "can again"
        return [f"the services {verb} reach outside addresses"] if self.recreated else []

    def rejections(self, stack: str, recreate: Collection[str]) -> list[str]:
        """Opening needs consent, because the entry may be that of an older clone."""
        named = {short_name(stack, name) for name in recreate}
        if self.is_closed or named.issuperset(self.recreated):
            return []
        return [
            f"{stack} reaches no outside address now, and its entry has `outside: true`. If it has "
            "production's data, its workers could then send mail and call webhooks.",
            "To open it, recreate its services; their volumes stay: "
            f"{RELEASE} -e stack={stack} -e recreate={','.join(sorted({*named, *self.recreated}))}",
        ]


def decided(
    stack: str, allowed: bool | None, given: Api, services: Sequence[Api], networks: Iterable[Api]
) -> Change:
    """`allowed` is the key `outside`; the `services` and `networks` are the stack's in the engine.

    Without the key, a stack stays as it runs. A network without services does not count, because
    a deleted rehearsal leaves its networks.
    """
    users = [
        (network, [one["Spec"]["Name"] for one in services if obstacles.uses(one, network)])
        for network in networks
        if _is_overlay(network.get("Driver"))
    ]
    used = [network for network, names in users if names]
    runs_closed = any(map(_is_marked, used)) and all(one.get("Internal") for one in used)
    if allowed is None:
        return Change(runs_closed if used else is_closed(given))
    recreated = {
        short_name(stack, name)
        for network, names in users
        if (runs_closed and _is_marked(network) if allowed else not network.get("Internal"))
        for name in names
    }
    return Change(not allowed, sorted(recreated))


def is_closed(document: Api) -> bool:
    """Return whether a release has closed a stack file."""
    bodies = map(as_mapping, as_mapping(document.get("networks")).values())
    return any(CLOSED in pairs(body.get("labels")) for body in bodies)


def closed(stack: str, document: Api) -> dict[str, Any]:
    """Return a stack file whose own overlay networks are internal. Raises ComposeError."""
    changed = {
        key: {**body, "internal": True, "labels": {**pairs(body.get("labels")), CLOSED: "true"}}
        for key, (_name, body) in obstacles.own_networks(stack, compose.parse(document)).items()
        if _is_overlay(body.get("driver")) and not body.get("internal")
    }
    return _with_networks(document, changed)


def opened(document: Api) -> dict[str, Any]:
    """Undo `closed`."""
    changed = {}
    for key, given in as_mapping(document.get("networks")).items():
        labels = pairs(as_mapping(given).get("labels"))
        if labels.pop(CLOSED, None):
            body = {k: value for k, value in given.items() if k not in ("internal", "labels")}
            changed[key] = {**body, "labels": labels} if labels else body
    return _with_networks(document, changed)


def _with_networks(document: Api, changed: Api) -> dict[str, Any]:
    networks = {**as_mapping(document.get("networks")), **changed}
    return {**document, "networks": networks} if changed else dict(document)


def _is_overlay(driver: object) -> bool:
    return (driver or "overlay") == "overlay"


def _is_marked(network: Api) -> bool:
    return CLOSED in (network.get("Labels") or {})
