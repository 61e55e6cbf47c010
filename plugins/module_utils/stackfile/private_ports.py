# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a stack's private ports off the network. exposure.py decides which ports are private.

Swarm publishes a port on every address of every node, past the hosts' firewalls, so a release
withholds a private one. If a running service publishes it, clients may depend on it: the port then
stays in the file, and lint/ports.py rejects the release until the user opens or closes it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ..model.api import Api
from . import compose, dialect
from .compose import WITHHELD, Port
from .compose_values import ComposeError
from .exposure import Exposure, Reason
from .interpolation import FormatError, Values
from .route_labels import PORT_LABEL, guarded_ports
from .routes import edge_only_ports
from .schema import as_list, as_mapping, pairs

# This top-level key of a release's file has `public_ports` of definition.yml.
PUBLIC = "x-monsterstack-public"
# Docker's client begins its warning so when it drops the address of a published port.
NO_ADDRESS = "ignoring IP-address"


@dataclass(frozen=True)
class StackPort:
    """A port of a stack file. A private one has a `reason`.

    With `is_open`, the running service publishes it. With `is_listed_empty`, its service's entry
    under `public_ports` is empty, which closes even an open port. With `is_chosen`, a Compose
    stack has any entry for its service, as `init` writes it for a closed port.
    """

    service: str
    port: Port
    reason: Reason | None = None
    is_open: bool = False
    is_declared: bool = False
    is_listed_empty: bool = False
    is_chosen: bool = False

    @property
    def is_withheld(self) -> bool:
        return bool(self.reason) and (self.is_listed_empty or not self.is_open)

    @property
    def is_exposed(self) -> bool:
        """Whether the port is private, and stays published because it is open."""
        return bool(self.reason) and not self.is_withheld


def declaring(document: Api, public_ports: Api) -> Api:
    """Return a stack file that carries `public_ports` of its definition."""
    return {**document, PUBLIC: public_ports} if public_ports else document


def declaring_text(text: str, public_ports: Api) -> str:
    """Return `declaring` for the text of a stack file, with its leading comments."""
    if not public_ports:
        return text
    with suppress(ComposeError):  # the comparison reports it
        return compose.rewritten(text, declaring(compose.load(text), public_ports))
    return text


def declared_ports(public_ports: Api, service: str) -> set[int] | None:
    """Return a service's entry of `public_ports` without ranges. Raises ComposeError."""
    if service not in public_ports:
        return None
    entries = as_list(public_ports[service])
    return {port.target for entry in entries for port in compose.ports_of(entry, "public_ports")}


def find(document: Api, running: Mapping[str, Api]) -> list[StackPort]:
    """Return the ports of a stack file that has its routes' labels, and its ports as written.

    `running` has the stack's services as host.summarise_services gives them. Raises ComposeError.
    """
    result: list[StackPort] = []
    for name, body in document["services"].items():
        exposure = _exposure(document, name)
        declared = exposure.declared
        is_empty = declared is not None and not declared
        is_chosen = declared is not None and exposure.is_compose
        live = [Port(**port) for port in running.get(name, {}).get("ports", ())]
        ports = _ports(name, as_mapping(body).get("ports"))
        # Each running port belongs to one entry; an entry without a number gets what is left.
        for port in sorted(ports, key=lambda port: (not port.published, port.is_bound)):
            match = next((other for other in live if _publishes(other, port)), None)
            if match:
                live.remove(match)
            is_declared = port.target in (declared or ())
            reason = exposure.reason(port)
            item = StackPort(name, port, reason, bool(match), is_declared, is_empty, is_chosen)
            result.append(item)
    return result


def _labels(body: Api | None) -> dict[str, str]:
    deploy = as_mapping(as_mapping(body).get("deploy"))
    return {name: str(value) for name, value in pairs(deploy.get("labels")).items()}


def _exposure(document: Api, name: str) -> Exposure:
    body = as_mapping(document["services"][name])
    labels = _labels(body)
    routed = (value for label, value in labels.items() if PORT_LABEL.fullmatch(label))
    return Exposure(
        name,
        str(_with_defaults(body.get("image")) or ""),
        declared_ports(as_mapping(document.get(PUBLIC)), name),
        is_compose=dialect.KEY in document,
        routed={int(port) for port in routed if port.isdecimal()},
        guarded=guarded_ports(labels),
        bypassed=edge_only_ports(labels, False),
    )


def _publishes(live: Port, wanted: Port) -> bool:
    """Return whether a running port is a file's port, in either mode."""
    published = wanted.published or live.published
    return live == replace(wanted, address="", published=published, mode=live.mode)


def _ports(name: str, entries: object) -> Iterator[Port]:
    for entry in as_list(entries):
        for port in compose.ports_of(_with_defaults(entry), f"service {name}"):
            yield replace(port, protocol=port.protocol.lower())


def _with_defaults(value: Any) -> Any:
    """Fill in variables such as ${BIND:-127.0.0.1}, which a template leaves to Docker's client."""
    if isinstance(value, Mapping):
        return {key: _with_defaults(inner) for key, inner in value.items()}
    with suppress(FormatError):
        return Values({}).fill(value) if isinstance(value, str) else value
    return value


def applied(document: Api, ports: Sequence[StackPort]) -> dict[str, Any]:
    """Return the stack file without its withheld `ports`, which it lists under WITHHELD.

    The file may be normalised by Docker's client, which drops the addresses. All other entries
    stay as they are, so that a running service does not look changed. Raises ComposeError.
    """
    services = dict(document["services"])
    withheld: dict[str, list[Port]] = {}
    for item in ports:
        if item.is_withheld or item.port.is_bound:
            withheld.setdefault(item.service, []).extend([item.port] * item.is_withheld)
    for name, closed in withheld.items():
        kept = _without(name, services[name]["ports"], closed)
        body = {key: value for key, value in services[name].items() if key != "ports"}
        services[name] = {**body, "ports": kept} if kept else body
    listed = {name: [port.entry for port in closed] for name, closed in withheld.items() if closed}
    return {**document, "services": services, **({WITHHELD: listed} if listed else {})}


def _without(name: str, entries: Sequence[Any], closed: Sequence[Port]) -> list[Any]:
    """Return a service's entries of `ports` without the `closed` ones, and without addresses."""
    left = Counter(replace(port, address="") for port in closed)
    kept: list[Any] = []
    for entry in entries:
        written = list(_ports(name, [entry]))
        staying = []
        for port in (replace(port, address="") for port in written):
            if left[port]:
                left[port] -= 1
            else:
                staying.append(port)
        is_whole = len(staying) == len(written) and not any(port.is_bound for port in written)
        kept += [entry] if is_whole else [port.long_entry for port in staying]
    for port in left.elements():
        text = f"its port {port.entry} cannot be kept off the network"
        raise ComposeError(f"service {name}: {text}; take it out of `ports`.")
    return kept


def reopened(ports: Sequence[StackPort], recorded: Api) -> list[StackPort]:
    """Return the undeclared ports that would open, although `recorded` keeps them closed."""
    opening = (item for item in ports if not (item.reason or item.is_open or item.is_declared))
    return [item for item in opening if _keeps_closed(recorded, item.service, item.port)]


def _keeps_closed(recorded: Api, service: str, port: Port) -> bool:
    for name, entries in as_mapping(recorded.get(WITHHELD)).items():
        for closed in _ports(name, entries):
            # A renamed service still has the published number.
            is_same = name == service or closed.published == port.published != 0
            if is_same and (closed.target, closed.protocol) == (port.target, port.protocol):
                return True
    if service not in as_mapping(recorded.get("services")):
        return False
    edge_only = edge_only_ports(_labels(recorded["services"][service]), True)
    if port.protocol == "tcp" and port.target in edge_only:
        return True
    return bool(_exposure(recorded, service).reason(port))


def remaining_warnings(warnings: Sequence[str]) -> list[str]:
    """Drop the client's warnings about addresses: such a port is withheld, declared or reported."""
    return [text for text in warnings if not text.startswith(NO_ADDRESS)]
