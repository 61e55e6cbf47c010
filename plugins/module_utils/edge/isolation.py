# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides when the services of a running stack leave the shared network `edge`.

A service that changes its networks gets new tasks. So it moves when its tasks are replaced anyway,
and after the relay and Traefik are ready for it.
"""

from __future__ import annotations

import enum
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ..model.references import familiar
from ..records import history
from ..release import deployable, task_spec
from ..rollout import time_limits
from ..stackfile import compose, relay, routes
from ..stackfile.relay import RELAY, Edge, Listener, Membership
from . import outside

Document = Mapping[str, Any]
DigestOf = Callable[[str], str]  # asks an image's registry, and returns "" without a response


class Move(str, enum.Enum):
    """Which running services may leave `edge` in a release."""

    NONE = "none"
    SAFE = "safe"  # those that get new tasks anyway, and with them those that update start-first
    ALL = "all"


@dataclass(frozen=True)
class Current:
    """The stack as it runs.

    `recorded` is the compose file of the last good release, `running` is history.running_state, and
    `ports` are the running relay's. `linked` maps a service to a service of another stack, if both
    are in `edge` and either names the other in its settings. `networks` has the full names of each
    service's networks.
    """

    recorded: Document
    running: Mapping[str, Document]
    ports: Mapping[Listener, int] = field(default_factory=dict)
    linked: Mapping[str, str] = field(default_factory=dict)
    networks: Mapping[str, Collection[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class Isolation:
    """The compose file to deploy, the steps before it as in jobs.steps, and the plan's lines."""

    document: dict[str, Any]
    steps: list[dict[str, Any]] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


def running_ports(stack: str, services: Iterable[Document]) -> dict[Listener, int]:
    """Return the listeners of a stack's running relay, from the engine's services."""
    specs = (one["Spec"] for one in services if one["Spec"]["Name"] == f"{stack}_{RELAY}")
    return next((relay.ports_in(spec.get("Labels") or {}) for spec in specs), {})


def with_running_image(
    edge: Edge, services: Iterable[Document], digest_of: DigestOf | None
) -> Edge:
    """Return the settings with the digest of the HAProxy that the edge runs, or is about to."""
    specs = (one["Spec"] for one in services if one["Spec"]["Name"] == f"{routes.EDGE}_pages")
    images = (spec["TaskTemplate"]["ContainerSpec"]["Image"] for spec in specs)
    if running := next(images, ""):
        return replace(edge, image=running)
    if digest_of and (digest := digest_of(edge.image)):
        # The edge's service will have the short name too.
        return replace(edge, image=f"{familiar(edge.image.partition('@')[0])}@{digest}")
    return edge  # the stack's next release adds the digest


def isolate(
    stack: str, given: Document, edge: Edge, current: Current, move: Move, is_closed: bool = False
) -> Isolation:
    """Put a relay into a normalised compose file, as far as this release may.

    With `is_closed`, the relay's network gives the services no way to outside addresses.
    """
    written = relay.without_relay(given)
    wanted = _listeners(stack, written)
    if not wanted or not relay.fits(stack, written):
        return Isolation(written)
    members = relay.memberships(written)
    had = {n: one for n, one in relay.memberships(current.recorded).items() if n in current.running}
    if not current.recorded["services"]:  # an interrupted first release, or one without its file
        had = {
            name: Membership(edge=True, own=relay.NETWORK_PREFIX + stack in joined)
            for name, joined in current.networks.items()
            if routes.EDGE in joined and name != RELAY
        }
    target = {name: _target(stack, name, written, had, current.linked) for name in members}
    kept = {name: had.get(name, target[name]) for name in members}

    def built(layout: Mapping[str, Membership], renew: bool) -> dict[str, Any]:
        if not current.ports and not any(one.own for one in layout.values()):
            return written
        body = _relay(stack, written, edge, current, renew)
        relayed = relay.with_relay(stack, written, layout, body, edge)
        return outside.closed(stack, relayed) if is_closed else relayed

    replaced = _replaced(built(kept, renew=False), current)
    moving = _moving(written, replaced, move)
    layout = {name: target[name] if name in moving else kept[name] for name in members}
    document = built(layout, renew=bool(moving))
    lines = _lines(stack, written, kept, layout, current.linked)
    return Isolation(document, _steps(stack, document, edge, current), lines)


def for_rollback(stack: str, recorded: Document, ports: Mapping[Listener, int]) -> dict[str, Any]:
    """Return the services of a release without a relay, with labels for the relay that runs.

    A service that Swarm returns to `edge` gets a new virtual IP there, which its old tasks do not
    have. Traefik would use that address; the relay asks Docker's resolver, which knows the old one.
    """
    return {} if relay.has_relay(recorded) else relay.relabelled(stack, recorded, ports)


def _listeners(stack: str, document: Document) -> set[Listener]:
    by_service = relay.listeners(stack, document).values()
    return {one for of_service in by_service for one in of_service.values()}


def _target(
    stack: str,
    name: str,
    document: Document,
    had: Mapping[str, Membership],
    linked: Collection[str],
) -> Membership:
    """Return the networks for the next tasks of a service."""
    services, edges = document["services"], routes.in_edge(document["networks"])
    others = set(relay.networks_of(services[name])) - edges
    # Old tasks of another service may reach this one only through `edge`.
    bridges = any(
        not member.own and not others & set(relay.networks_of(services[other]))
        for other, member in had.items()
        if other != name and other in services
    )
    stays = bridges or name in linked or relay.needs_edge(stack, name, document)
    return Membership(edge=stays, own=True)


def _replaced(document: Document, current: Current) -> set[str]:
    """Return the running services whose tasks a compose file replaces, ignoring new secrets."""
    new, old = (
        {**one, "secrets": dict.fromkeys(one.get("secrets") or ())}
        for one in (document, current.recorded)
    )
    return {
        name
        for name, body in document["services"].items()
        if name in current.running
        and name != RELAY
        and (
            not history.same_image(body["image"], current.running[name]["image"])
            or (name in old["services"] and not task_spec.keeps_tasks(old, new, name))
        )
    }


def _moving(document: Document, replaced: set[str], move: Move) -> set[str]:
    if move is Move.ALL:
        return set(document["services"])
    if move is Move.NONE or not replaced:
        return set()
    services = compose.parse(document).services
    return replaced | {name for name, one in services.items() if one.update.order == "start-first"}


def _relay(
    stack: str, written: Document, edge: Edge, current: Current, renew: bool
) -> dict[str, Any]:
    """Return the relay's entry: the recorded one, unless it lacks a listener or `renew` is set."""
    wanted = _listeners(stack, written)
    if relay.has_relay(current.recorded) and not renew:
        body = current.recorded["services"][RELAY]
        if wanted <= set(relay.ports_in(relay.labels_of(body))):
            placement = {"constraints": [edge.nodes]}
            return {**body, "deploy": {**body["deploy"], "placement": placement}}
    # The routes of the last release serve until this one has converged.
    serving = _listeners(stack, relay.without_relay(current.recorded))
    ports = relay.numbered(wanted | serving, current.ports)
    return relay.service(ports, edge, relay.pausing(stack, written), relay.retrying(stack, written))


def _steps(stack: str, document: Document, edge: Edge, current: Current) -> list[dict[str, Any]]:
    """Return the steps that start the relay and lead Traefik to it, before any task is replaced."""
    active = {name for name, one in current.running.items() if not one["stopped"]}
    if not relay.has_relay(document) or not active & set(current.recorded["services"]):
        return []
    ports = relay.ports_in(relay.labels_of(document["services"][RELAY]))
    steps = []
    has_more = any(
        relay.listed_in(document, label) - relay.listed_in(current.recorded, label)
        for label in (relay.WAITING, relay.RETRYING)
    )
    if has_more or not ports.items() <= current.ports.items():
        steps.append(_step(document, {RELAY: document["services"][RELAY]}))
    switched = {
        n: v for n, v in for_rollback(stack, current.recorded, ports).items() if n in active
    }
    if switched:
        counts = {name: current.running[name]["replicas"] for name in switched}
        replicas = {name: count for name, count in counts.items() if count is not None}
        pause = edge.refresh_seconds + 2
        steps.append({**_step(current.recorded, switched, replicas), "pause": pause})
    return steps


def _step(
    document: Document, services: Document, replicas: Mapping[str, int] | None = None
) -> dict[str, Any]:
    part = {**document, "services": services}
    return {
        "services": sorted(services),
        "job": False,
        "seconds": time_limits.LEAST_SECONDS,
        "text": compose.dump(deployable.redeployable(part, replicas=replicas)),
        "made": [],
    }


def _lines(
    stack: str,
    written: Document,
    kept: Mapping[str, Membership],
    layout: Mapping[str, Membership],
    linked: Mapping[str, str],
) -> list[str]:
    """Return the plan's lines about the services that leave `edge`, and those that wait."""
    lines, waiting = [], []
    for name in sorted(layout):
        if not kept[name].edge or relay.needs_edge(stack, name, written):
            continue
        if not layout[name].edge:
            lines.append(f"{name}: leaves the shared network edge; other stacks cannot reach it")
        elif name not in linked:
            waiting.append(name)
        else:
            lines.append(
                f"{name}: stays in the shared network edge, to keep its connection with "
                f'{linked[name]}. To confirm that, give both the label {relay.SHARED}: "true"'
            )
    if waiting:
        lines.append(
            f"{', '.join(waiting)}: in the shared network edge until the next change. To move now, "
            f"with new tasks: rolling_update.yml -e stack={stack}"
        )
    return lines
