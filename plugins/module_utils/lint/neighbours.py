# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds services of different stacks that meet in one network.

Docker gives a service its short name in every network that it joins. A task's resolver takes the
first network that has a name: internal networks last, else by name (libnetwork, Endpoint.Less).
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..engine.host import STACK_LABEL
from ..model.api import Api
from ..model.findings import Finding, warning
from ..stackfile import mounts, relay
from ..stackfile.route_labels import ENABLE
from ..stackfile.routes import EDGE

RULE = "route-neighbour"


@dataclass(frozen=True)
class Member:
    """A service of a stack, with its aliases in each network in the resolver's order.

    `routed` says that Traefik leads to it, and `shared` that it asks to stay in `edge`.
    """

    stack: str
    name: str
    aliases: dict[str, list[str]]
    routed: bool = False
    shared: bool = False

    @property
    def full_name(self) -> str:
        return f"{self.stack}_{self.name}"


def running_members(services: Iterable[Api], networks: Iterable[Api]) -> list[Member]:
    """Return the services of all stacks, from the engine's services and networks."""
    known = {one["Id"]: (bool(one.get("Internal")), one["Name"]) for one in networks}
    members = []
    for spec in (one["Spec"] for one in services):
        labels = spec.get("Labels") or {}
        if stack := labels.get(STACK_LABEL):
            attached = spec["TaskTemplate"].get("Networks") or spec.get("Networks") or ()
            aliases = {
                known[network["Target"]]: list(network.get("Aliases") or ())
                for network in attached
                if network["Target"] in known
            }
            members.append(_member(stack, spec["Name"].removeprefix(f"{stack}_"), aliases, labels))
    return members


def planned_members(stack: str, document: Api, internal: Collection[str]) -> list[Member]:
    """Return the services of a compose file. `internal` are the swarm's internal networks."""
    members = []
    for name, body in document["services"].items():
        joined = body.get("networks") or {"default": None}
        aliases = {}
        for key in joined:
            network = (document.get("networks") or {}).get(key) or {}
            full = mounts.volume_name(stack, key, network)
            own = (joined[key] or {}).get("aliases") or () if isinstance(joined, Mapping) else ()
            aliases[bool(network.get("internal")) or full in internal, full] = [name, *own]
        labels = (body.get("deploy") or {}).get("labels")
        members.append(_member(stack, name, aliases, labels if isinstance(labels, Mapping) else {}))
    return members


def _member(stack: str, name: str, aliases: Mapping[Any, list[str]], labels: Api) -> Member:
    ordered = {network: aliases[internal, network] for internal, network in sorted(aliases)}
    routed, shared = (str(labels.get(key)).lower() == "true" for key in (ENABLE, relay.SHARED))
    return Member(stack, name, ordered, routed, shared)


def check_names(members: Sequence[Member], stack: str = "") -> list[Finding]:
    """Warn of short names that lead to another stack; with `stack`, only from or to that one."""
    owners: dict[tuple[str, str], list[Member]] = {}
    for member in members:
        for network, aliases in member.aliases.items():
            for alias in aliases:
                owners.setdefault((network, alias), []).append(member)
    findings = []
    for caller in members:
        if caller.name == relay.RELAY or caller.stack == EDGE:
            continue  # these call others by their full names
        for callee in members:
            if callee.stack != caller.stack or callee is caller or callee.name == relay.RELAY:
                continue
            if not callee.aliases.keys() & caller.aliases.keys():
                continue
            network = next((n for n in caller.aliases if (n, callee.name) in owners), "")
            others = {one.stack for one in owners.get((network, callee.name), ())} - {caller.stack}
            if others and stack in ("", caller.stack, *others):
                findings.append(_shadowed(caller, callee, network, sorted(others)))
    return findings


def _shadowed(caller: Member, callee: Member, network: str, others: Sequence[str]) -> Finding:
    problem = (
        f"its requests to {callee.name} can reach the stack {', '.join(others)}, which has that "
        f"name in the network {network}"
    )
    remedy = f"Call it {callee.full_name}."
    if network == EDGE and not caller.shared:
        remedy = f"Run rolling_update.yml -e stack={caller.stack}, or call it {callee.full_name}."
    return warning(f"service {caller.full_name}", problem, remedy, RULE)


def check_exposed(members: Sequence[Member]) -> list[Finding]:
    """Warn of routed services that another stack's services can reach without passing the edge."""
    inside = [m for m in members if EDGE in m.aliases and m.stack != EDGE and m.name != relay.RELAY]
    findings = []
    for stack in sorted({one.stack for one in inside}):
        names = sorted(m.name for m in inside if m.stack == stack and m.routed and not m.shared)
        others = sorted({one.stack for one in inside if not one.shared} - {stack})
        if names and others:
            problem = (
                f"the stack {', '.join(others)} can reach {', '.join(names)} in the shared network "
                "edge, past the routes' users and allow"
            )
            remedy = (
                f"The next release moves its services, and so does rolling_update.yml -e "
                f'stack={stack}. Give one that must stay there the label {relay.SHARED}: "true".'
            )
            findings.append(warning(f"stack {stack}", problem, remedy, RULE))
    return findings


def check_running(services: Iterable[Api], networks: Iterable[Api]) -> list[Finding]:
    """Return the doctor's findings, from the engine's services and networks."""
    members = running_members(services, networks)
    return check_names(members) + check_exposed(members)


def linked(stack: str, services: Sequence[Api], networks: Iterable[Api]) -> dict[str, str]:
    """Return for a stack's services in `edge` one of another stack that they seem to work with.

    One of the two has the other's full name in its environment, its command or a Traefik address.
    """
    inside = [one for one in running_members(services, networks) if EDGE in one.aliases]
    settings = {one["Spec"]["Name"]: _settings(one["Spec"]) for one in services}

    def calls(caller: Member, callee: Member) -> bool:
        name = rf"(?<![\w-]){re.escape(callee.full_name)}(?![\w-])"
        return bool(re.search(name, settings[caller.full_name]))

    return {
        own.name: other.full_name
        for own in inside
        if own.stack == stack and not own.shared
        for other in inside
        if other.stack != stack and (calls(own, other) or calls(other, own))
    }


def _settings(spec: Api) -> str:
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    addresses = [v for k, v in (spec.get("Labels") or {}).items() if k.lower().endswith(".address")]
    return json.dumps([*(container.get(key) for key in ("Env", "Command", "Args")), addresses])
