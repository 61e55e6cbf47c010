# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match hosts to a swarm's nodes, and compute the changes to their labels and availability."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

# During maintenance, this node label holds the availability to restore, so that a later run can
# finish an interrupted one.
MAINTENANCE = "monsterstack.swarm.maintenance"
# This prefix and a pin's name label a remaining node when the operator has given up the pin's data
# and no node has the pin yet.
GIVEN_UP = "monsterstack.swarm.given-up."
DISK_MIN = 200 * 2**20  # a disk with fewer free bytes counts as full


@dataclass(frozen=True)
class Desired:
    """A node's desired state. `node_id` overrides `hostname`; None means no change."""

    hostname: str | None
    node_id: str | None
    labels: Mapping[str, str]
    availability: str | None
    pins: Sequence[str] = ()  # pin labels for which this node is a candidate
    inherits: str | None = None  # id of the node whose labels it takes over
    forgets: Collection[str] = ()  # obsolete labels to remove

    @property
    def name(self) -> str:
        return self.hostname or self.node_id or "?"


def label_text(value: Any) -> str:
    """A label's value as Swarm compares it: text, and YAML's booleans in lower case."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def read_desired(given: Mapping[str, Any]) -> Desired:
    """Parse one entry of the variable `swarm_nodes`; optional keys may be missing."""
    return Desired(
        hostname=given.get("hostname"),
        node_id=given.get("id"),
        labels={key: label_text(value) for key, value in (given.get("labels") or {}).items()},
        availability=given.get("availability"),
        pins=given.get("pins") or (),
        inherits=given.get("inherits"),
    )


def find_node(
    desired: Desired, nodes: Sequence[Mapping[str, Any]]
) -> tuple[Mapping[str, Any] | None, str | None]:
    """Return (the matching ready node, None), or (the node or None, why it is not usable).

    A reinstalled machine leaves a stale Down node with the same host name, so the ready node is
    chosen among several (moby#24106).
    """
    if desired.node_id:
        found = [node for node in nodes if node["ID"] == desired.node_id]
    else:
        found = [
            node
            for node in nodes
            if (node.get("Description") or {}).get("Hostname") == desired.hostname
            # The managers list a node as ready for about 15 s after it has left.
            and node["ID"] != desired.inherits
        ]
    ready = [node for node in found if _state(node) == "ready"]
    if len(ready) == 1:
        return ready[0], None
    if len(ready) > 1:
        ids = ", ".join(node["ID"] for node in ready)
        return None, (
            f"{len(ready)} ready nodes are called {desired.name} ({ids}). Give the hosts different "
            "names, or pass the node's id."
        )
    if len(found) == 1:
        return found[0], f"{desired.name} is listed as {_state(found[0])}, not as ready."
    if found:
        return None, f"none of the {len(found)} nodes called {desired.name} is ready."
    return None, f"{desired.name} is not listed in the swarm."


def _state(node: Mapping[str, Any]) -> str:
    return str((node.get("Status") or {}).get("State", "unknown"))


def wanted_spec(
    spec: Mapping[str, Any],
    desired: Desired,
    purge_labels: bool = False,
    protected: Collection[str] = (),
) -> dict[str, Any]:
    """Return a node's desired Spec, which equals `spec` if nothing needs to change.

    A protected label stands for data on the node's disk, so it is never purged.
    """
    current = dict(spec.get("Labels") or {})
    kept = {
        name: value
        for name, value in current.items()
        if name in {MAINTENANCE, *protected} or name.startswith(GIVEN_UP)
    }
    labels = kept if purge_labels else current
    labels.update(desired.labels)
    labels = {name: value for name, value in labels.items() if name not in desired.forgets}
    return {
        **spec,
        "Labels": labels,
        "Availability": desired.availability or spec.get("Availability", "active"),
    }


def inherit(
    desired: Sequence[Desired],
    found: Sequence[Mapping[str, Any] | None],
    nodes: Sequence[Mapping[str, Any]],
) -> list[Desired]:
    """Return `desired` with the labels and availability inherited from replaced nodes.

    The inventory takes precedence, then the node's own values (`found`). Nothing is inherited from
    a node that was already removed.
    """
    specs = {node["ID"]: node.get("Spec") or {} for node in nodes}
    result: list[Desired] = []
    for wanted, node in zip(desired, found):
        spec = specs.get(wanted.inherits or "")
        if spec:
            own = left_to((node or {}).get("Spec") or {}, spec)
            inherited = set(spec.get("Labels") or {}) - {MAINTENANCE}
            labels = {name: own["Labels"][name] for name in inherited}
            wanted = replace(
                wanted,
                labels={**labels, **wanted.labels},
                availability=wanted.availability or own["Availability"],
            )
        result.append(wanted)
    return result


def left_to(own: Mapping[str, Any], earlier: Mapping[str, Any]) -> dict[str, Any]:
    """Return a node's Spec with the labels and availability of the node that it replaces.

    The node's own values take precedence. If the replaced node was in maintenance, its MAINTENANCE
    label supplies the availability.
    """
    labels = dict(earlier.get("Labels") or {})
    was = labels.pop(MAINTENANCE, None) or earlier.get("Availability") or "active"
    now = own.get("Availability") or "active"
    return {
        **own,
        "Labels": {**labels, **(own.get("Labels") or {})},
        "Availability": was if now == "active" else now,
    }


def place_pins(
    desired: Sequence[Desired],
    found: Sequence[Mapping[str, Any] | None],
    nodes: Sequence[Mapping[str, Any]],
    given_up: Sequence[str] = (),
) -> list[Desired]:
    """Return `desired` with each pin's label on its current node, else on the first candidate.

    A pin stays on its node even if that node is Down or no longer listed: editing the inventory
    must not separate a task from its data. For a pin that no node has yet, the inventory's own
    labels take precedence.

    A `given_up` pin without a candidate is noted on the first node until a node has the pin.
    """
    holders = {
        label: node["ID"]
        for node in nodes
        for label, value in ((node.get("Spec") or {}).get("Labels") or {}).items()
        if value == "true"
    }
    for wanted, node in zip(desired, found):
        for label, value in wanted.labels.items():
            if value == "true":
                holders.setdefault(label, node["ID"] if node else wanted.name)
    placed: list[Desired] = []
    for wanted, node in zip(desired, found):
        own = node["ID"] if node else wanted.name
        labels = {pin: "true" for pin in wanted.pins if holders.setdefault(pin, own) == own}
        placed.append(replace(wanted, labels={**wanted.labels, **labels}))
    done = [GIVEN_UP + label for label in holders]
    notes = {GIVEN_UP + label: "true" for label in given_up if label not in holders}
    return [
        replace(wanted, forgets=done, labels={**wanted.labels, **({} if number else notes)})
        for number, wanted in enumerate(placed)
    ]


def visible(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return the part of a node's Spec that the diff shows."""
    return {
        "labels": dict(sorted((spec.get("Labels") or {}).items())),
        "availability": spec.get("Availability", "active"),
    }


def as_wanted(
    given: Sequence[Mapping[str, Any]],
    listed: Sequence[Mapping[str, Any]],
    purge_labels: bool = False,
    protected: Collection[str] = (),
) -> bool:
    """Return whether update_nodes would change nothing; `listed` are host_info's nodes.

    A node that inherits from a replaced node always counts as a change.
    """
    if any(one.get("inherits") for one in given):
        return False
    nodes = [
        {
            "ID": node["id"],
            "Description": {"Hostname": node["hostname"]},
            "Status": {"State": node["status"]},
            "Spec": {"Labels": node["labels"], "Availability": node["availability"]},
        }
        for node in listed
    ]
    desired = [read_desired(one) for one in given]
    found = [find_node(one, nodes) for one in desired]
    if any(problem for _node, problem in found):
        return False
    matched = [node for node, _problem in found if node]
    placed = place_pins(inherit(desired, matched, nodes), matched, nodes)
    return all(
        visible(wanted_spec(node["Spec"], one, purge_labels, protected)) == visible(node["Spec"])
        for one, node in zip(placed, matched)
    )


@dataclass(frozen=True)
class Heir:
    """A ready node, its Spec after inheriting, and the stale nodes that it replaces."""

    node: Mapping[str, Any]
    spec: Mapping[str, Any]
    twins: tuple[Mapping[str, Any], ...]


def undecided(nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the host names that have both a ready node and a node in the state "unknown".

    A new leader lists an unresponsive node as "unknown" for up to a minute, then as down.
    """
    names = {
        state: {(n.get("Description") or {}).get("Hostname") for n in nodes if _state(n) == state}
        for state in ("ready", "unknown")
    }
    return sorted(name for name in names["ready"] & names["unknown"] if name)


def heirs(nodes: Sequence[Mapping[str, Any]]) -> list[Heir]:
    """Return the nodes that replaced stale nodes with the same host name.

    A machine that left or was reinstalled joins under a new id, and its stale entry keeps the
    labels that placement relies on (moby#24106). The ready node's values take precedence, then the
    newest stale node's. A manually drained node stays drained.
    """
    found: list[Heir] = []
    for node in nodes:
        name = (node.get("Description") or {}).get("Hostname")
        same = [one for one in nodes if (one.get("Description") or {}).get("Hostname") == name]
        stale = sorted(
            (one for one in same if _state(one) == "down"), key=lambda one: one.get("CreatedAt", "")
        )
        ready = [one for one in same if _state(one) == "ready"]
        if _state(node) != "ready" or not stale or len(ready) > 1:
            continue
        labels: dict[str, str] = {}
        for one in stale:
            labels.update((one.get("Spec") or {}).get("Labels") or {})
        last = {**(stale[-1].get("Spec") or {}), "Labels": labels}
        found.append(Heir(node, left_to(node["Spec"], last), tuple(stale)))
    return found
