# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the services through which a copy of production's data can reach strangers.

The services come from the engine before a load, and from the stack file in a release.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ..engine.client import short_name
from ..engine.host import STACK_LABEL
from ..model.addresses import network_of
from ..model.api import Api
from ..model.findings import Finding, Level, error, warning
from ..model.private_site import ALLOW, PRIVATE
from ..model.run import names_in
from ..model.run_labels import labels_of
from ..model.task_presence import is_there
from ..rollout.ports import ports_of
from ..stackfile import compose, mounts, relay
from ..stackfile.postgres_proxy import POSTGRES, PROXY
from ..stackfile.route_labels import is_enabled
from ..stackfile.routes import EDGE, PAGES_SERVICE, WHOLE_SITE
from .outside import RELEASE

OPEN, OUTSIDE = "staging-open", "staging-outside"
HOST = "host"  # the node's own network, which no list of the swarm's networks has

_ROUTER = re.compile(r"traefik\.(http|tcp|udp)\.routers\.([^.]+)\..+")
_LOGINS = ("basicauth.", "digestauth.", "forwardauth.")
_ALLOW_LISTS = ("ipallowlist.sourcerange", "ipwhitelist.sourcerange")
# An allow list with an eighth of all addresses admits everybody, as 2000::/3 does.
_WIDE_PREFIX = 3


@dataclass(frozen=True)
class Member:
    """A service of the stack. `own` and `shared` are its networks that are not internal."""

    name: str
    labels: Mapping[str, str]
    own: Sequence[str] = ()
    shared: Sequence[str] = ()
    mesh_ports: Sequence[int] = ()
    node_ports: Sequence[int] = ()

    @property
    def is_forwarder(self) -> bool:
        """Whether it is the relay or PostgreSQL's proxy, which connect only to fixed services."""
        is_relay = self.name == relay.RELAY and relay.LISTENERS in self.labels
        return is_relay or (self.name == PROXY and list(self.shared) == [POSTGRES])

    @property
    def has_gateway(self) -> bool:
        return bool(self.own or self.shared or self.mesh_ports)


def running_members(
    stack: str, services: Iterable[Api], tasks: Sequence[Api], networks: Iterable[Api]
) -> list[Member]:
    """Read the engine's objects. After an interrupted update, a task has its earlier networks."""
    known = {key: one for one in networks for key in (one["Id"], one["Name"])}
    members = []
    for service in (one for one in services if labels_of(one).get(STACK_LABEL) == stack):
        spec, ports = service["Spec"], ports_of(service)
        alive = (t["Spec"] for t in tasks if t.get("ServiceID") == service["ID"] and is_there(t))
        targets = {
            target
            for template in (spec["TaskTemplate"], *alive)
            for target in _targets(template.get("Networks") or spec.get("Networks"))
        }
        joined = [known.get(target, {"Name": HOST}) for target in targets]
        routed = [one for one in joined if not one.get("Internal")]
        own = {one["Name"] for one in routed if _is_closable(stack, one)}
        member = Member(
            short_name(stack, spec["Name"]),
            labels_of(service),
            sorted(own),
            sorted({one["Name"] for one in routed} - own),
            [port for port, _protocol, mode in ports if mode != "host"],
            [port for port, _protocol, mode in ports if mode == "host"],
        )
        members.append(member)
    return members


def _targets(attached: Sequence[Api] | None) -> list[str]:
    """A service without a network is in its node's bridge."""
    return [one["Target"] for one in attached] if attached else [HOST]


def _is_closable(stack: str, network: Api) -> bool:
    is_own = (network.get("Labels") or {}).get(STACK_LABEL) == stack
    return is_own and network.get("Driver") == "overlay"


def planned_members(stack: str, document: Api, networks: Iterable[Api]) -> list[Member]:
    """Read a normalised compose file. `networks` are the engine's. Raises ComposeError."""
    parsed = compose.parse(document)
    internal = {one["Name"] for one in networks if one.get("Internal")}
    members = []
    for name, service in parsed.services.items():
        own: list[str] = []
        shared: list[str] = []
        for key in service.networks or ("default",):
            body = parsed.networks.get(key) or {}
            full = mounts.volume_name(stack, key, body)
            if body.get("external"):
                shared += [] if full in internal else [full]
            elif not body.get("internal"):
                (own if body.get("driver", "overlay") == "overlay" else shared).append(full)
        ports = [(port.published or port.target, port.mode) for port in service.ports]
        mesh = [port for port, mode in ports if mode != "host"]
        on_node = [port for port, mode in ports if mode == "host"]
        members.append(Member(name, service.labels, sorted(own), sorted(shared), mesh, on_node))
    return members


def before_load(
    stack: str, may_reach: bool, members: Sequence[Member], services: Iterable[Api]
) -> list[Finding]:
    """Return why a stack must not get production's data. `services` are all of the engine's."""
    if not members:
        remedy = f"Deploy it first: {RELEASE} -e stack={stack}"
        return [
            error(f"stack {stack}", "it has no services, so nothing shows who can open it", remedy)
        ]
    return [*_ways_in(stack, members, services), *([] if may_reach else _ways_out(stack, members))]


def in_release(stack: str, members: Sequence[Member]) -> list[Finding]:
    """Return the warnings for a release of a closed stack."""
    found = [replace(one, level=Level.WARNING) for one in _ways_out(stack, members)]
    for one in members:
        if one.node_ports and not one.has_gateway:
            text = f"its {_named('port', one.node_ports)} in mode host cannot respond while it "
            remedy = f"Give it a route, or write `outside: true` into the entry of {stack}."
            found.append(warning(_place(one), f"{text}reaches no outside address", remedy, OUTSIDE))
    return found


def _ways_out(stack: str, members: Sequence[Member]) -> Iterator[Finding]:
    text = "it can reach outside addresses through"
    others = [one for one in members if not one.is_forwarder]
    # A release closes the stack's own networks, and puts a relay between it and the edge.
    waiting = {one.name: one for one in others if one.own}
    if waiting:
        problem = f"{', '.join(sorted(waiting))} can reach outside addresses through its networks"
        yield error(f"stack {stack}", problem, f"Close them: {RELEASE} -e stack={stack}", OUTSIDE)
    for one in others:
        for network in one.shared:
            remedy = "Take it out of that network, and deploy."
            if network == EDGE and not relay.asks_for_edge(one.labels):
                if one.name in waiting:
                    continue
                remedy = f"If only its route needs that network, run: {RELEASE} -e stack={stack}"
            yield error(_place(one), f"{text} the network {network}", remedy, OUTSIDE)
        if one.mesh_ports:
            problem = (
                f"{text} the routing mesh, because it publishes {_named('port', one.mesh_ports)}"
            )
            yield error(
                _place(one), problem, "Give it a route in place of that, and deploy.", OUTSIDE
            )


def _ways_in(stack: str, members: Sequence[Member], services: Iterable[Api]) -> Iterator[Finding]:
    # A router may use a middleware of any stack, and the stack's own labels are the newest.
    every = [*map(labels_of, services), *(one.labels for one in members)]
    defined = {key: text for own in filter(is_enabled, every) for key, text in _lower(own).items()}
    for one in members:
        if ports := [*one.mesh_ports, *(one.node_ports if one.has_gateway else ())]:
            text = f"everybody can connect to its {_named('port', ports)}"
            yield error(_place(one), text, "Give it a route in place of that, and deploy.", OPEN)
        if HOST in one.shared:
            text = "it is in its node's network, where everybody can connect to it"
            yield error(_place(one), text, "Take it out of that network, and deploy.", OPEN)
        labels = _lower(one.labels)
        kinds = _unguarded(labels, defined)
        if kinds - {"http"}:
            text = "everybody can connect to its TCP or UDP router"
            yield error(_place(one), text, "Give that router an allow list, and deploy.", OPEN)
        if "http" not in kinds:
            continue
        if PRIVATE not in labels:
            remedy = (
                f"Write `private: true` into the entry of {stack} in `stacks`, and run: "
                f"{RELEASE} -e stack={stack} -e close=true"
            )
            yield error(_place(one), "everybody can open its route", remedy, OPEN)
        elif _admits_everybody(labels.get(ALLOW, "")):
            text = "`private_allow` lets everybody open its route"
            yield error(_place(one), text, "List only your own addresses, and deploy.", OPEN)


def _unguarded(labels: Mapping[str, str], defined: Mapping[str, str]) -> set[str]:
    """Return the protocols of the routers that lead any client to a service."""
    if not is_enabled(labels):
        return set()
    routers = {(found[1], found[2]) for key in labels if (found := _ROUTER.fullmatch(key))}
    kinds = set()
    for kind, name in routers or {("http", "")}:  # Traefik adds a router if the labels have none
        router = f"traefik.{kind}.routers.{name}"
        used = names_in(labels.get(f"{router}.middlewares", ""))
        is_page = labels.get(f"{router}.service") == PAGES_SERVICE
        is_redirected = kind == "http" and labels.get(f"{router}.entrypoints") == "web"
        if not (is_page or is_redirected or _guards(kind, used, defined)):
            kinds.add(kind)
    return kinds


def _guards(kind: str, names: Iterable[str], defined: Mapping[str, str]) -> bool:
    """Return whether one of these middlewares, or of their chains, turns strangers away."""
    waiting, seen = list(names), set()
    while waiting:
        if (name := waiting.pop().lower().removesuffix("@swarm")) in seen:
            continue
        seen.add(name)
        prefix = f"traefik.{kind}.middlewares.{name}."
        options = {k.removeprefix(prefix): v for k, v in defined.items() if k.startswith(prefix)}
        lists = [options[key] for key in _ALLOW_LISTS if key in options]
        if any(key.startswith(_LOGINS) for key in options) or not all(
            map(_admits_everybody, lists)
        ):
            return True
        if options.get("redirectregex.regex") == WHOLE_SITE:
            return True
        waiting += names_in(options.get("chain.middlewares", ""))
    return False


def _admits_everybody(allow: str) -> bool:
    shares = {4: 0.0, 6: 0.0}
    for network in {found for text in names_in(allow) if (found := network_of(text))}:
        shares[network.version] += 2**-network.prefixlen
    return max(shares.values()) >= 2.0**-_WIDE_PREFIX


def _lower(labels: Mapping[str, str]) -> dict[str, str]:
    return {key.lower(): str(text) for key, text in labels.items()}


def _place(member: Member) -> str:
    return f"service {member.name}"


def _named(noun: str, numbers: Iterable[int]) -> str:
    distinct = sorted(set(numbers))
    return f"{noun}{'s' * (len(distinct) > 1)} {', '.join(map(str, distinct))}"
