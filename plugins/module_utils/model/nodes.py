# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Labels and availability of a swarm's nodes: which node is meant, and what is to change."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

# On a node while it is being worked on: the availability that it goes back to. So whoever takes up
# an interrupted run knows it.
MAINTENANCE = "monsterstack.swarm.maintenance"
# Before a pin's name, on a node that stays: the operator has given the pin's data up, and no node
# has the pin yet.
GIVEN_UP = "monsterstack.swarm.given-up."


@dataclass(frozen=True)
class Desired:
    """What one node is to look like; `node_id` wins over `hostname`; None leaves a thing alone."""

    hostname: str | None
    node_id: str | None
    labels: Mapping[str, str]
    availability: str | None
    pins: Sequence[str] = ()  # labels of which one node has each, and this one may
    inherits: str | None = None  # id of the node whose labels it takes over
    forgets: Collection[str] = ()  # labels that have done their work

    @property
    def name(self) -> str:
        return self.hostname or self.node_id or "?"


def node_name(node: Mapping[str, Any]) -> str:
    """What people call a node of Docker's list: its host name, or its id.

    A node that has not joined to the end has no name (moby#39411)."""
    return str((node.get("Description") or {}).get("Hostname") or node["ID"])


def label_text(value: Any) -> str:
    """A label's value as Swarm compares it: text, and YAML's booleans in lower case."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def read_desired(given: Mapping[str, Any]) -> Desired:
    """One entry of what swarm_nodes takes, in which whatever is optional may be missing."""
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
    """The ready node that is meant as (node, None), or (None or the node, why it will not do yet).

    A reinstalled machine leaves a Down twin of the same host name: among several, the one that is
    ready counts (moby#24106).
    """
    if desired.node_id:
        found = [node for node in nodes if node["ID"] == desired.node_id]
    else:
        found = [
            node
            for node in nodes
            if (node.get("Description") or {}).get("Hostname") == desired.hostname
            # For a quarter of a minute the managers list a node that has left as ready.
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
    """A node's Spec as it is to be; equal to the given one when nothing is to change.

    A protected label stands for data on the node's disk: no purge takes it away.
    """
    there = dict(spec.get("Labels") or {})
    kept = {
        name: value
        for name, value in there.items()
        if name in {MAINTENANCE, *protected} or name.startswith(GIVEN_UP)
    }
    labels = kept if purge_labels else there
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
    """The same with the labels and availability of the earlier nodes that some take over.

    What the inventory says wins, then what the node itself has (`found`). An earlier node that is
    gone has nothing to give any more.
    """
    specs = {node["ID"]: node.get("Spec") or {} for node in nodes}
    result: list[Desired] = []
    for one, node in zip(desired, found):
        spec = specs.get(one.inherits or "")
        if spec:
            own = left_to((node or {}).get("Spec") or {}, spec)
            inherited = set(spec.get("Labels") or {}) - {MAINTENANCE}
            labels = {name: own["Labels"][name] for name in inherited}
            one = replace(
                one,
                labels={**labels, **one.labels},
                availability=one.availability or own["Availability"],
            )
        result.append(one)
    return result


def left_to(own: Mapping[str, Any], earlier: Mapping[str, Any]) -> dict[str, Any]:
    """A node's Spec with the labels and the availability of the earlier one whose place it takes.

    What it says itself counts more. Of an earlier one in maintenance the label says what it was
    before that.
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
    """The same with each pin's label on one node: where it is, else on the first that may have it.

    A pin stays on a node that carries it even when that node is Down or no longer named: what is
    stored there must not be parted from its task by an edit of an inventory. Before any node has
    it, labels that the inventory gives a node come first.

    Pins whose data are `given_up` and that no node may have yet are noted on the first node, until
    one has them.
    """
    holders = {
        label: node["ID"]
        for node in nodes
        for label, value in ((node.get("Spec") or {}).get("Labels") or {}).items()
        if value == "true"
    }
    for one, node in zip(desired, found):
        for label, value in one.labels.items():
            if value == "true":
                holders.setdefault(label, node["ID"] if node else one.name)
    placed: list[Desired] = []
    for one, node in zip(desired, found):
        own = node["ID"] if node else one.name
        labels = {pin: "true" for pin in one.pins if holders.setdefault(pin, own) == own}
        placed.append(replace(one, labels={**one.labels, **labels}))
    done = [GIVEN_UP + label for label in holders]
    notes = {GIVEN_UP + label: "true" for label in given_up if label not in holders}
    return [
        replace(one, forgets=done, labels={**one.labels, **({} if number else notes)})
        for number, one in enumerate(placed)
    ]


def visible(spec: Mapping[str, Any]) -> dict[str, Any]:
    """The part of a node's Spec that is shown before and after."""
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
    """Whether swarm_nodes would find nothing to do; `listed` are nodes as host_info lists them.

    Who takes over the labels of an earlier node has them to get, whatever the list says.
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
    there = [node for node, _problem in found if node]
    placed = place_pins(inherit(desired, there, nodes), there, nodes)
    return all(
        visible(wanted_spec(node["Spec"], one, purge_labels, protected)) == visible(node["Spec"])
        for one, node in zip(placed, there)
    )


@dataclass(frozen=True)
class Heir:
    """A ready node, what its Down twins leave to it, and the twins with their roles."""

    node: Mapping[str, Any]
    spec: Mapping[str, Any]
    twins: tuple[Mapping[str, Any], ...]


def undecided(nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Host names of which one node is ready and another is neither up nor down yet.

    A new leader lists what it has not heard of as "unknown" for up to a minute, then as down.
    """
    names = {
        state: {(n.get("Description") or {}).get("Hostname") for n in nodes if _state(n) == state}
        for state in ("ready", "unknown")
    }
    return sorted(name for name in names["ready"] & names["unknown"] if name)


def heirs(nodes: Sequence[Mapping[str, Any]]) -> list[Heir]:
    """Nodes that took the place of others of the same host name.

    A machine that left or was reinstalled joins under a new id, and its old entry stays behind
    with the labels that placements rely on (moby#24106). What the ready one says itself counts
    more; of several twins the youngest. One that was drained by hand stays so.
    """
    found: list[Heir] = []
    for node in nodes:
        name = (node.get("Description") or {}).get("Hostname")
        same = [one for one in nodes if (one.get("Description") or {}).get("Hostname") == name]
        twins = sorted(
            (one for one in same if _state(one) == "down"), key=lambda one: one.get("CreatedAt", "")
        )
        ready = [one for one in same if _state(one) == "ready"]
        if _state(node) != "ready" or not twins or len(ready) > 1:
            continue
        labels: dict[str, str] = {}
        for one in twins:
            labels.update((one.get("Spec") or {}).get("Labels") or {})
        last = {**(twins[-1].get("Spec") or {}), "Labels": labels}
        found.append(Heir(node, left_to(node["Spec"], last), tuple(twins)))
    return found
