# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep ports such as 127.0.0.1:6379:6379 off the network.

Swarm ignores the address and would publish such a port on every address of every node, so a release
withholds it. A running service that already publishes the port keeps it: clients may depend on it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ..model.api import Api
from . import compose
from .compose import WITHHELD, Port
from .compose_values import ComposeError
from .interpolation import FormatError, Values

# A text without a match has no loopback port, and need not be parsed.
MENTION = re.compile(r"(?:127\.[\d.]+|:0*1)[\]}]*:[^\s:]*:")
CLOSE = "To close it, take the entry out of `ports` and release the stack."


@dataclass(frozen=True)
class LoopbackPort:
    """A loopback port of a stack file; `is_open` if the running service publishes it."""

    service: str
    port: Port
    is_open: bool = False

    @property
    def entry(self) -> str:
        """The port in the short syntax."""
        port = self.port
        address = f"[{port.address}]" if ":" in port.address else port.address
        return f"{address}:{port.published or ''}:{port.target}/{port.protocol}"

    @property
    def problem(self) -> str:
        if self.is_open:
            return f"port {self.entry} is published on every address of the nodes"
        return f"port {self.entry} is not published, because Swarm would open it to the network"

    @property
    def remedy(self) -> str:
        target = self.port.target
        text = f"Services in its networks reach it as {self.service}:{target}."
        if self.port.protocol == "tcp":
            text += f" From outside, use a route or 'monsterstack forward {self.service} {target}'."
        return f"{CLOSE} {text}" if self.is_open else text


def find(document: Api, running: Mapping[str, Api]) -> list[LoopbackPort]:
    """Return the loopback ports of a stack file as its author wrote it.

    `running` has the stack's services as host.summarise_services gives them. Raises ComposeError.
    """
    found: list[LoopbackPort] = []
    for name, body in document["services"].items():
        ports = list(_ports(name, body))
        if not any(port.is_loopback for port in ports):
            continue
        live = [Port(**port) for port in running.get(name, {}).get("ports", ())]
        # Each running port belongs to one entry; an entry without a number gets what is left.
        for port in sorted(ports, key=lambda port: (not port.published, port.is_loopback)):
            match = next((other for other in live if _publishes(other, port)), None)
            if match:
                live.remove(match)
            if port.is_loopback:
                found.append(LoopbackPort(name, port, is_open=bool(match)))
    return found


def _publishes(live: Port, wanted: Port) -> bool:
    return live == replace(wanted, address="", published=wanted.published or live.published)


def _ports(name: str, body: Api | None) -> Iterator[Port]:
    for item in (body or {}).get("ports") or ():
        for port in compose.ports_of(_with_defaults(item), f"service {name}"):
            yield replace(port, protocol=port.protocol.lower())


def _with_defaults(value: Any) -> Any:
    """Fill in variables such as ${BIND:-127.0.0.1}, which a template leaves to Docker's client."""
    if isinstance(value, Mapping):
        return {key: _with_defaults(inner) for key, inner in value.items()}
    with suppress(FormatError):
        return Values({}).fill(value) if isinstance(value, str) else value
    return value


def applied(document: Api, found: Sequence[LoopbackPort]) -> dict[str, Any]:
    """Return the stack file with the open ports of `found` published, and the others withheld.

    The file may be normalised by Docker's client, which drops the addresses. All other entries
    stay as they are, so that a running service does not look changed. Raises ComposeError.
    """
    services = dict(document["services"])
    withheld: dict[str, list[str]] = {}
    for name in dict.fromkeys(item.service for item in found):
        ports = [entry for given in services[name]["ports"] for entry in _normalised(given)]
        for item in found:
            if item.service == name and not item.is_open:
                if _long(item.port) not in ports:
                    text = f"its port {item.entry} cannot be kept off the network"
                    raise ComposeError(f"service {name}: {text}; take it out of `ports`.")
                ports.remove(_long(item.port))
                withheld.setdefault(name, []).append(item.entry)
        body = {key: value for key, value in services[name].items() if key != "ports"}
        services[name] = {**body, "ports": ports} if ports else body
    return {**document, "services": services, **({WITHHELD: withheld} if withheld else {})}


def _normalised(entry: Any) -> list[Any]:
    """Return a loopback entry as Docker's client prints it, and any other entry unchanged."""
    ports = _ports("", {"ports": [entry]})
    return [_long(port) for port in ports if port.is_loopback] or [entry]


def _long(port: Port) -> dict[str, Any]:
    published = {"published": port.published} if port.published else {}
    return {"mode": port.mode, "target": port.target, **published, "protocol": port.protocol}


def remaining_warnings(warnings: Sequence[str], found: Sequence[LoopbackPort]) -> list[str]:
    """Drop the client's warnings that a port opens on all addresses, unless it really does."""
    still_open = tuple(f"({item.entry})" for item in found if item.is_open)
    return [
        text
        for text in warnings
        if not MENTION.search(text) or any(entry in text for entry in still_open)
    ]


def plan_lines(found: Sequence[LoopbackPort]) -> list[str]:
    return [f"{item.service}: {item.problem}. {item.remedy}" for item in found]
