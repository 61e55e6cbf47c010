# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the removal and replacement of nodes, without losing pinned data."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..model import quorum
from .plan_types import Host, Nodes, Plan, Wishes, hidden_data


def _nodes_of(
    host: Host, hosts: Sequence[Host], nodes: Nodes, unclaimed: Sequence[Mapping[str, Any]]
) -> list[Mapping[str, Any]]:
    """Return the nodes that a host is or was, matched by id, else host name, else address.

    Name and address match only `unclaimed` nodes, whose id no host reports as its own.
    """
    own: str = host.swarm.get("node_id") or ""
    if not host.fresh and own in nodes:
        return [nodes[own]]
    if _ambiguity_error(host, hosts, unclaimed):
        return []
    # The host name of an unreachable machine is unknown, so its inventory name stands in.
    hostname = (host.info or {}).get("hostname", host.name)
    return [node for node in unclaimed if node["hostname"] == hostname] or [
        node for node in unclaimed if node.get("addr") == host.address
    ]


def _ambiguity_error(
    host: Host, hosts: Sequence[Host], unclaimed: Sequence[Mapping[str, Any]]
) -> str:
    """Return an error if an unreachable host's name and address point to different machines.

    Matching by name would then remove the wrong node.
    """
    named = [node for node in unclaimed if node["hostname"] == host.name]
    at_address = [node for node in unclaimed if node.get("addr") == host.address]
    if host.info is not None or not named or any(node in at_address for node in named):
        return ""
    at = str(named[0].get("addr"))
    others = [other.name for other in hosts if other.address == at]
    if not at_address and not others:
        return ""
    whose = f", which the inventory calls {others[0]}" if others else ""
    own = f", where the swarm has {at_address[0]['hostname']}" if at_address else ""
    return (
        f"{host.name} does not respond, and its node is not known: the swarm's node {host.name} "
        f"is at {at}{whose}, and the inventory has {host.name} at {host.address}{own}. Give the "
        "hosts in the inventory the names that the swarm has for these addresses ('docker node "
        "ls' and 'docker node inspect' on a manager), and run this again."
    )


def plan_removals(
    plan: Plan, hosts: Sequence[Host], nodes: Nodes, former: Collection[str], wishes: Wishes
) -> None:
    by_name = {host.name: host for host in hosts}
    taken = {host.swarm.get("node_id") for host in hosts if not host.fresh}
    unclaimed = [node for node_id, node in nodes.items() if node_id not in taken]
    nodes_by_host = {host.name: _nodes_of(host, hosts, nodes, unclaimed) for host in hosts}
    for name in wishes.remove:
        host = by_name.get(name)
        if host:
            found = nodes_by_host[name]
        else:
            found = [n for n in nodes.values() if name in (n["id"], n["hostname"], n.get("addr"))]
            called = [
                other.name
                for other in hosts
                if name in (other.address, (other.info or {}).get("hostname"))
                or any(node in found for node in nodes_by_host[other.name])
            ]
            if problem := _name_error(name, called, found):
                plan.errors.append(problem)
                continue
        if host and (why := _ambiguity_error(host, hosts, unclaimed)):
            plan.errors.append(why)
            continue
        if not found and not (name in former and wishes.dead):
            unknown = [
                node["hostname"]
                for node in nodes.values()
                if node["status"] == "down"
                and not any(node in theirs for theirs in nodes_by_host.values())
            ]
            if host and host.info is None and unknown:
                plan.errors.append(
                    f"{name} does not respond, and the swarm lists no node of that name or at its "
                    f"address ({host.address}). If it was one of {', '.join(sorted(unknown))}, "
                    "which are down and which the inventory does not know, name that one: -e "
                    f"node={sorted(unknown)[0]} -e dead=true."
                )
            elif host or wishes.was_dead(name):
                plan.notices.append(f"{name} is not in the swarm any more.")
            else:
                known = ", ".join(sorted({node["hostname"] for node in nodes.values()}))
                plan.errors.append(f"neither the inventory nor the swarm ({known}) has a {name}.")
        for node in found:
            alive = node["status"] != "down"
            problem = _removal_error(name, host, node, wishes) or _data_loss_error(
                name, host or _machine_at(node, hosts), node, wishes
            )
            if problem:
                plan.errors.append(problem)
            elif wishes.does_without(node):
                plan.given_up += _pins_of(node, wishes)
            entry = {"name": name, "id": node["id"], "role": node["role"], "alive": alive}
            place = f"{node['hostname']} at {node.get('addr') or 'no address'}"
            plan.remove.append({**entry, "called": place})
    if plan.primary in wishes.remove:
        plan.errors.append(
            f"{plan.primary} is the only manager that responds, and nothing can be done without "
            "one."
        )


def _name_error(name: str, called: Sequence[str], found: Sequence[Mapping[str, Any]]) -> str | None:
    """Return an error if a node is not named as in the inventory, where plays look it up."""
    if called:
        return (
            f"the inventory calls {name} {' or '.join(called)}. Pass -e node={called[0]}: its "
            "machine is contacted only by that name."
        )
    named = [node["hostname"] for node in found if node["hostname"] != name]
    if named:
        return f"{name} is the node {named[0]} of the swarm: pass -e node={named[0]}."
    return None


def _machine_at(node: Mapping[str, Any], hosts: Sequence[Host]) -> Host | None:
    """Return the reachable host at a node's address, which still has that node's disk."""
    return next((host for host in hosts if host.info and host.address == node.get("addr")), None)


def _removal_error(
    name: str, host: Host | None, node: Mapping[str, Any], wishes: Wishes
) -> str | None:
    if wishes.dead:
        reached = host is not None and host.info is not None
        if node["status"] == "down" and not reached:
            return None
        if node["status"] != "ready" and not reached:
            # A node's status is unknown for a minute after an election or a recovery.
            return (
                f"{name}: the managers do not know yet whether it is dead (they list it as "
                f"{node['status']}). Run this again in a minute."
            )
        why = "the machine itself responds" if reached else "the swarm lists it as ready"
        return f"{name} is not dead: {why}. Remove it without -e dead=true, or switch it off first."
    if host is None:
        return (
            f"{name} is not in the inventory, so nothing can be done on the machine itself. Add "
            "it to the inventory again for the removal or, if it is permanently gone, pass -e "
            "dead=true."
        )
    if host.asleep:
        return (
            f"{name} is reached, but {host.engine.get('problem')}, so it cannot be drained. "
            f"{host.engine.get('remedy')}"
        )
    if not host.usable and node["role"] == "manager" and not quorum.votes(node):
        return (
            f"{name} does not respond, and the recovered quorum will not include it. Pass -e "
            "dead=true. If that manager returns, it still has the old quorum's state: run "
            "recover_quorum.yml to join it again."
        )
    if not host.usable:
        return (
            f"{name} does not respond. Start it or, if it is permanently gone, pass -e dead=true."
        )
    return None


def _pins_of(node: Mapping[str, Any], wishes: Wishes) -> list[str]:
    labels = node.get("labels") or {}
    return [label for label in wishes.pins if labels.get(label) == "true"]


def _data_loss_error(
    name: str, host: Host | None, node: Mapping[str, Any], wishes: Wishes
) -> str | None:
    """Return an error if removing a node would lose pinned data.

    The loss is accepted only if the machine was inspected and has no such data, or if it is
    unreachable and declared dead.
    """
    held = _pins_of(node, wishes)
    if not held:
        return None
    text = (
        f"{name} (node {node['id']}) holds {', '.join(held)}: only its disk has the data of that "
        "label"
    )
    if host is None or host.info is None:
        if wishes.does_without(node) and wishes.dead:
            return None
        return (
            f"{text}, and it cannot be inspected while it is off. Start it if it can be started; "
            "if its disk is lost: docs/nodes.md, A dead server."
        )
    wanted, on_disk = _volumes_of(held, wishes), host.info.get("volumes")
    if wanted and on_disk is not None and not hidden_data(host)[0]:
        found = [volume for volume in wanted if volume in on_disk]
        is_down = node["status"] == "down"
        if not found and (wishes.lose_data or (is_down and wishes.does_without(node))):
            return None
        what = f"{', '.join(found)} is there" if found else "there is no such volume any more"
    else:
        what = "it is not known whether they are still there"
    return (
        f"{text} ({what}), and a removal separates it from its service. Keep the node, or move "
        "the data first: docs/nodes.md, Data."
    )


def _volumes_of(held: Sequence[str], wishes: Wishes) -> list[str]:
    """Return the volumes of these pins; none if a pin has no known volume, as for a folder."""
    if not all(wishes.volumes.get(label) for label in held):
        return []
    return sorted({name for label in held for name in wishes.volumes[label]})


def _check_replaced_data(
    host: Host, node: Mapping[str, Any], wishes: Wishes
) -> tuple[str | None, str | None]:
    """Return (error, notice) about the pinned data of the node that a host replaces.

    Data counts as lost only if the host was inspected, has all disks mounted, and lacks the
    volumes. The loss is accepted then, and also if the volumes' names are unknown: the label
    stays on the same machine.
    """
    held = _pins_of(node, wishes)
    if not held:
        return None, None
    info = host.info or {}
    on_disk, (where, remedy) = info.get("volumes"), hidden_data(host)
    earlier = f"the earlier {host.name} (node {node['id']}) holds {', '.join(held)}"
    if where:
        return f"{earlier}, and on {host.name} {where}: the data may be there. {remedy}", None
    if on_disk is None:
        return (
            f"{earlier}, and this user may not list its volumes on {host.name}. Run it with "
            "become: true."
        ), None
    wanted = _volumes_of(held, wishes)
    lost = [name for name in wanted if name not in on_disk]
    if wanted and not lost:
        return None, (
            f"{host.name} left the swarm and comes back with its data: {', '.join(wanted)} is on "
            "its disk."
        )
    if wishes.does_without(node):
        return None, None
    remedy = _restore_advice(host)
    in_folders = any(label in wishes.volumes and not wishes.volumes[label] for label in held)
    if in_folders or (on_disk and not wanted):
        has = f"has {', '.join(on_disk)}" if on_disk else "has no named volume"
        return (
            f"{earlier}. It is not known which volume or folder that is for; {host.name} {has}. "
            f"{remedy}"
        ), None
    gone = f"volume {', '.join(lost)}" if lost else "named volume"
    return (
        f"{earlier}: only its disk had the data of that label, and on {host.name} there is no "
        f"{gone} any more. {remedy}"
    ), None


def _tied_data_error(host: Host, node: Mapping[str, Any], wishes: Wishes) -> str | None:
    """Return an error if a service that names the host would start there without its data.

    No fact shows a folder, so it counts as lost only if the engine is gone too.
    """
    on_disk = (host.info or {}).get("volumes") or ()
    lost = [
        name
        for name in wishes.tied.get(node["id"], ())
        if name not in on_disk and not (name.startswith("/") and host.engine.get("installed"))
    ]
    if not lost or wishes.does_without(node):
        return None
    return (
        f"only the earlier {host.name} (node {node['id']}) had {', '.join(lost)}. "
        f"{_restore_advice(host)}"
    )


def _restore_advice(host: Host) -> str:
    return (
        "To restore what is missing from the backup: ansible-playbook playbooks/node_replace.yml "
        f"-e node={host.name}"
    )


def _replacing_run(name: str, node_id: str, wishes: Wishes) -> str:
    """Return the playbook that removes a host's earlier node."""
    has_begun = any(dead.node_id == node_id for dead in wishes.replacement.nodes)
    return "node_replace.yml" if has_begun or name in wishes.replace else "site.yml"


def plan_replacements(plan: Plan, hosts: Sequence[Host], nodes: Nodes, wishes: Wishes) -> None:
    for host in hosts:
        if not host.usable or host.name in wishes.remove:
            continue
        hostname = (host.info or {}).get("hostname")
        for node_id, node in nodes.items():
            # A node with a stopped engine is down too, so the host must confirm that it is not that
            # node. A fresh host at the node's address replaces it even before it is down.
            here = host.fresh and node.get("addr") == host.address
            gone = host.is_not(node) and (node["status"] == "down" or here)
            if node["hostname"] != hostname or not gone:
                continue
            problem, notice = _check_replaced_data(host, node, wishes)
            if problem := problem or _tied_data_error(host, node, wishes):
                # A run that joins no hosts leaves this one out, and can continue.
                (plan.errors if wishes.joins else plan.notices).append(problem)
            if notice:
                plan.notices.append(notice)
            plan.replace.append({"name": host.name, "id": node_id, "role": node["role"]})
            run = _replacing_run(host.name, node_id, wishes)
            plan.notices.append(
                f"{host.name} was reinstalled: {run} removes its earlier node ({node_id}), and "
                "the new one takes over its labels."
                if not notice
                else f"{run} removes the earlier node of {host.name} ({node_id}), and the new "
                "one takes over its labels."
            )
    for name in wishes.replace:
        if name in plan.already and wishes.was_dead(name):
            continue  # the same command again
        if name not in [entry["name"] for entry in plan.replace]:
            plan.errors.append(
                f"the swarm lists no earlier {name} that is down: there is nothing to replace. "
                "Has the machine been reinstalled, and does it respond?"
            )
