# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check pins: labels that mark the one node whose disk has a service's data.

A stack's definition.yml names its pins. If its folder is not on the controller, they are inferred
from services that are constrained to a label and write to a local volume.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..model.nodes import GIVEN_UP

Bound = Mapping[str, Mapping[str, Sequence[str]]]


@dataclass(frozen=True)
class Machine:
    """A machine that may have a pin's data: an inventory host, or a current or former node.

    `node_id` is "" without a node. `volumes` are those on its disk, or None if it was not
    inspected, for the reason `why`. `lost` means that the operator declared it dead, which is
    impossible if it `answers`. `unlisted` means that only its former node is known, and it may have
    a new one. `chosen` are the labels that the inventory gives it.
    """

    name: str
    address: str = ""
    node_id: str = ""
    volumes: Collection[str] | None = None
    why: str = ""
    lost: bool = False
    answers: bool = False
    unlisted: bool = False
    chosen: Collection[str] = ()


@dataclass(frozen=True)
class LostPin:
    """A pin that no node carries any more, and why it cannot just go to another node.

    `proven`: every candidate machine was inspected or declared dead, and none has the data.
    `remembered`: the operator gave the data up in an earlier run, and no machine has it.
    """

    label: str
    why: str
    proven: bool = False
    remembered: bool = False


def given_up(nodes: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the pins whose data an earlier run gave up, and that no node has got since."""
    names = {name for node in nodes for name in node.get("labels") or {}}
    return {name.removeprefix(GIVEN_UP) for name in names if name.startswith(GIVEN_UP)}


def older_copies(
    bound: Bound, nodes: Sequence[Mapping[str, Any]], machines: Sequence[Machine]
) -> list[str]:
    """Return notices about machines that have a pin's volume while another node has the pin."""
    found: list[str] = []
    for label, entry in sorted(bound.items()):
        having = holders(label, nodes)
        # A node that is down may be this same machine, which has rejoined. So may a node that has
        # just left, because the managers list it as ready for 15 seconds.
        if len(having) != 1 or having[0]["status"] != "ready":
            continue
        for volume in entry["volumes"]:
            names = [
                machine.name
                for machine in machines
                if volume in (machine.volumes or ())
                and machine.node_id not in ("", having[0]["id"])
                and machine.address != having[0].get("addr")
            ]
            if names:
                found.append(
                    f"{', '.join(names)} has another copy of {volume}, which nothing uses: the "
                    f"label {label} is on {having[0]['hostname']}, and the data there is in use. "
                    "If you do not need the other copy, remove that volume."
                )
    return found


def doubled_pins(
    named: Iterable[str],
    bound: Bound,
    nodes: Sequence[Mapping[str, Any]],
    machines: Sequence[Machine],
) -> list[str]:
    """Describe the pins that several machines carry: the next task may start without data."""
    found: list[str] = []
    for label in sorted(set(named) & set(bound)):
        # A machine that has joined again is listed twice, both ready for a quarter of a minute.
        ready = [node for node in holders(label, nodes) if node["status"] == "ready"]
        if len({(node["hostname"], node.get("addr")) for node in ready}) < 2:
            continue
        entry, names = bound[label], {node["id"]: node["hostname"] for node in ready}
        seen = [one for one in machines if one.node_id in names and one.volumes is not None]
        have = _with_data(entry, seen)
        take = f"docker node update --label-rm {label}"
        if len(have) == 1 and len(seen) == len(ready):
            others = "; ".join(f"{take} {one}" for one in names if one != have[0].node_id)
            remedy = f"Only {have[0].name} has the data, so run '{others}' on a manager."
        else:
            remedy = (
                "Check which of them has the right data, and take the label from the others with "
                f"'{take} NODE' on a manager."
            )
        found.append(
            f"the label {label} is on {', '.join(sorted(names.values()))}, but marks data on one "
            f"disk: {', '.join(entry['services'])} may move and start empty. {remedy}"
        )
    return found


def guessed(stack: str, bound: Bound, text: str) -> list[str]:
    """Guess the pins of a stack whose definition cannot be used: labels that its services are bound
    to, and that the definition's `text` mentions. Without a text all of them count."""
    return [
        label
        for label, entry in bound.items()
        if any(name.startswith(f"{stack}_") for name in entry["services"])
        and (label in text or not text)
    ]


def holders(label: str, nodes: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the nodes, as host_info lists them, that carry a pin's label, up or down."""
    return [node for node in nodes if (node.get("labels") or {}).get(label) == "true"]


def data_labels(
    named: Iterable[str], bound: Collection[str], nodes: Sequence[Mapping[str, Any]]
) -> list[str]:
    """Return the pins of all stacks: named labels, and bound labels that exactly one node has.

    A label on several nodes (`ssd: true`) only selects nodes, and does not locate data.
    """
    return sorted({*named, *(label for label in bound if len(holders(label, nodes)) == 1)})


def lost_pins(
    named: Iterable[str],
    bound: Bound,
    nodes: Sequence[Mapping[str, Any]],
    machines: Sequence[Machine],
) -> list[LostPin]:
    """Return the pins that no node carries any more.

    A label that no service is constrained to is new and may go anywhere. Nor is a label lost if the
    inventory gives it to the machine that has the data.
    """
    listed, words = {node["id"] for node in nodes}, given_up(nodes)
    return [
        replace(
            _lost_pin(label, bound[label], _with_nodes(machines, nodes, bound[label]), listed),
            remembered=label in words and not _with_data(bound[label], machines),
        )
        for label in sorted(set(named) & set(bound))
        if not holders(label, nodes) and not _returns(label, bound[label], machines)
    ]


def _with_data(entry: Mapping[str, Sequence[str]], machines: Iterable[Machine]) -> list[Machine]:
    return [one for one in machines if set(one.volumes or ()) & set(entry["volumes"])]


def _returns(label: str, entry: Mapping[str, Sequence[str]], machines: Sequence[Machine]) -> bool:
    """Whether the inventory gives the label to a machine that has the pinned data."""
    return any(
        label in machine.chosen
        and (not entry["volumes"] or set(machine.volumes or ()) & set(entry["volumes"]))
        for machine in machines
    )


def _with_nodes(
    machines: Sequence[Machine],
    nodes: Sequence[Mapping[str, Any]],
    entry: Mapping[str, Sequence[str]],
) -> list[Machine]:
    """Return `machines` plus Swarm's other nodes, and the nodes where the services ran."""
    found = list(machines)
    listed = {node["id"]: node for node in nodes}
    for node_id in [*listed, *entry.get("nodes", ())]:
        if any(one.node_id == node_id for one in found):
            continue
        name = listed[node_id]["hostname"] if node_id in listed else node_id
        address = listed[node_id].get("addr") if node_id in listed else None
        # A machine that is off or was reinstalled can be matched only by name or address.
        for at, machine in enumerate(found):
            same = machine.name == name or (address and machine.address == address)
            if same and not machine.node_id:
                found[at] = replace(machine, node_id=node_id)
                break
        else:
            why = "it is not in the inventory" if node_id in listed else "Swarm no longer lists it"
            unlisted = node_id not in listed
            found.append(Machine(name, node_id=node_id, why=why, unlisted=unlisted))
    return found


def _lost_pin(
    label: str,
    entry: Mapping[str, Sequence[str]],
    machines: list[Machine],
    listed: Collection[str],
) -> LostPin:
    stored = " or ".join(entry["volumes"])
    why, proven = _why_lost(label, stored, entry, machines, listed)
    services = ", ".join(entry["services"])
    text = f"no node carries the label {label} any more, and {services} may run only where it is"
    return LostPin(label, f"{text}, where the data are. {why}", proven)


def _relabel_advice(label: str, machine: Machine | None, listed: Collection[str]) -> str:
    """Return the advice for restoring a label on `machine`, or on a node of the user's choice.
    Swarm can label only the nodes that it lists."""
    if machine and machine.node_id not in listed:
        return (
            f"the entry node_labels: {{{label}: 'true'}} for {machine.name} in the inventory, and "
            "run this again"
        )
    node = machine.node_id if machine else "NODE"
    return f"'docker node update --label-add {label}=true {node}' on a manager"


def _why_lost(
    label: str,
    stored: str,
    entry: Mapping[str, Sequence[str]],
    machines: list[Machine],
    listed: Collection[str],
) -> tuple[str, bool]:
    """Return (the facts about the data with a remedy, whether the data is proven to be gone).

    Every node that ever ran the service may have an outdated volume, so the last node counts.
    """
    back = _relabel_advice(label, None, listed)
    by_id = {one.node_id: one for one in machines if one.node_id}
    last = by_id[entry["nodes"][0]] if entry.get("nodes") else None
    ran = f"It ran last on {last.name}. " if last else ""
    if not entry["volumes"]:
        return (
            f"{ran}The data is in a folder of the node, which this run does not inspect. Give the "
            f"label back to the node that has it with {back}."
        ), False
    have = _with_data(entry, machines)
    names = ", ".join(sorted(one.name for one in have))
    unseen = [one for one in machines if one.volumes is None and not one.lost]
    if last in have or (len(have) == 1 and not last and not unseen):
        holder = last if last in have and last else have[0]
        back = _relabel_advice(label, holder, listed)
        return f"{holder.name} has {stored}: give the label back with {back}.", False
    if unseen and (last in unseen or not have):
        why = "; ".join(f"{one.name}: {one.why}" for one in unseen)
        older = f"{names} may have older data. " if have else ""
        if have and last and last.unlisted:
            again = _relabel_advice(label, have[0], listed) if len(have) == 1 else back
            older = (
                f"{stored} is on {names}: a machine that joined again has a new id, so if that "
                f"is where the service ran last, give the label back with {again}. If not: "
            )
        return (
            f"{ran}Not all machines could be searched for {stored} ({why}). "
            f"{older}{_uninspected_remedy(unseen, machines)}"
        ), False
    if have:
        return (
            f"{ran}{stored} is on {names}: check which data is right, and give the label back to "
            f"that node with {back}."
        ), False
    looked = ", ".join(sorted(one.name for one in machines if one.volumes is not None))
    if not last:
        return (
            f"{looked} were inspected and do not have {stored}, and Swarm does not remember where "
            "it was. Put the machine that has it into the inventory, or choose a node for the "
            f"service, which starts empty unless that node has the volume: {back}."
        ), False
    # dead=true applies to this command only, so any other command would ask for it again.
    say = (
        "Run the same command again with -e data=lost added"
        if any(one.lost for one in machines)
        else "Confirm it to site.yml or node_remove.yml with -e data=lost"
    )
    return (
        f"{ran}No machine has {stored} any more (inspected: {looked}). {say}: the service starts "
        "empty on another node."
    ), True


def _uninspected_remedy(unseen: Sequence[Machine], machines: Sequence[Machine]) -> str:
    """Return the remedy for machines that could not be inspected. Its command names all machines
    that may be dead, because the next run would ask again about any that it left out."""
    look = "Start them or put them into the inventory, and run this again."
    if all(one.answers for one in unseen):
        return "Fix that, and run this again."
    gone = [one.name for one in machines if one.lost or (one in unseen and not one.answers)]
    return (
        f"{look} Only if {'it' if len(gone) == 1 else 'none of them'} will "
        f"{'never' if len(gone) == 1 else 'ever'} come back: "
        f"ansible-playbook playbooks/node_remove.yml -e node={','.join(gone)} -e dead=true."
    )
