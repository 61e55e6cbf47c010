# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell a port that a firewall filters for the controller from a service that is down.

A target is a node's address (the routing mesh) or `https://ADDRESS` (the edge).
Only the TCP connection counts here: a bad certificate or a wrong response proves an open port.
"""

from __future__ import annotations

import itertools
import socket
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any

from ..engine.secure import SCHEME, Ways

CONNECT_TIMEOUT = 2.5  # seconds: enough for one retransmitted SYN
MAX_PARALLEL = 64
# What a connection attempt found. OWN is an open port of the host that connects.
OPEN, OWN, DROPPED, REFUSED = "open", "own", "dropped", "refused"


@dataclass(frozen=True)
class Filtered:
    """Targets that the controller cannot reach although nothing is wrong with them.

    `inside` maps each target that accepts a node's connections to its address there. `unchecked`
    are filtered between the nodes as well.
    """

    inside: Mapping[str, str] = field(default_factory=dict)
    unchecked: Sequence[str] = ()

    @property
    def targets(self) -> list[str]:
        """All filtered targets, by the addresses that the controller uses."""
        return [*self.inside, *self.unchecked]


def scan(ways: Ways, targets: Sequence[str]) -> dict[str, str]:
    """Connect to each target once, in parallel, and return each target's state."""

    def state(target: str) -> str:
        place = ways.connect(target, CONNECT_TIMEOUT)
        try:
            with socket.create_connection((place.host, place.port), CONNECT_TIMEOUT) as made:
                return OWN if made.getsockname()[0] == made.getpeername()[0] else OPEN
        except (TimeoutError, socket.timeout):  # one class from Python 3.10 on
            return DROPPED
        except OSError:
            return REFUSED

    with ThreadPoolExecutor(max_workers=MAX_PARALLEL) as pool:
        return dict(zip(targets, pool.map(state, targets)))


def closed(states: Mapping[str, str]) -> list[str]:
    """Return the targets that accepted no connection."""
    return [target for target, state in states.items() if state in (DROPPED, REFUSED)]


def inside_targets(
    outside: Mapping[str, str], addresses: Sequence[str], inside: Sequence[str]
) -> dict[str, str]:
    """Map each target of `outside` that is closed to the controller to its inside address.

    `inside` lists the same nodes as `addresses`, in the same order. A list of another length stands
    for the routing mesh as a whole. An address of no node, a virtual IP, is the same inside.
    """
    shut = closed(outside)
    if len(addresses) == len(inside):
        own = dict(zip(addresses, inside))
    else:
        whole = all(target in shut for target in _mesh(outside))
        own = dict(zip(addresses, itertools.cycle(inside))) if whole else {}
    found = {}
    for target in shut:
        address = target.removeprefix(SCHEME)
        if address != target:
            found[target] = SCHEME + own.get(address, address)
        elif address in own:
            found[target] = own[address]
    return found


def classify(
    outside: Mapping[str, str], pairs: Mapping[str, str], inside: Mapping[str, str]
) -> Filtered:
    """Find the filtered targets from the controller's scan, `inside_targets` and a node's scan.

    A cloud firewall often opens only Swarm's own ports between the nodes. Then the controller
    reaches no node, and the node that connects reaches itself and no other.
    """
    shut = closed(outside)
    seen = {target: inside[pairs[target]] for target in shut if target in pairs}
    reached = {target: pairs[target] for target, state in seen.items() if state in (OPEN, OWN)}
    if {seen.get(target) for target in _mesh(outside)} == {OWN, DROPPED}:
        return Filtered(reached, [target for target in _mesh(outside) if target not in reached])
    return Filtered(reached)


def narrowed(options: Mapping[str, Any], targets: Iterable[str]) -> dict[str, Any]:
    """Return the options of a smoke test or a probe with these targets in place of its own."""
    wanted = list(dict.fromkeys(targets))
    secure = [target.removeprefix(SCHEME) for target in wanted if target.startswith(SCHEME)]
    edge = {**options["edge"], "addresses": secure} if secure else None
    return {**options, "addresses": _mesh(wanted), "inside": [], "edge": edge}


def notices(filtered: Filtered, port: int, host: str) -> dict[str, str]:
    """Return a notice for each filtered port, by name; `host` connected from inside."""
    mesh = _mesh(filtered.targets)
    edge = [target.removeprefix(SCHEME) for target in filtered.targets if target not in mesh]
    found = {
        name: f"{name} is filtered for this controller at {', '.join(addresses)} and open from "
        f"{host}, so this is no failure. Open it in the firewall if clients need it."
        for name, addresses in ((f"Port {port}", mesh), ("The edge's HTTPS port", edge))
        if addresses
    }
    if filtered.unchecked:
        found[f"Port {port}"] += f" It is filtered between the nodes too: only {host} was checked."
    return found


def _mesh(targets: Iterable[str]) -> list[str]:
    return [target for target in targets if not target.startswith(SCHEME)]
