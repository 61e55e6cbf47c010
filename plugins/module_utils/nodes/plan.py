# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a cluster from its hosts' facts: which host creates it, joins it or changes its role."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..engine import swarm_spec
from ..engine.replacement_record import Replacement
from ..model import quorum
from ..model.addresses import with_port
from ..model.nodes import DISK_MIN, MAINTENANCE
from ..model.ports import CLUSTER_PORT
from ..release import pins
from ..stackfile.mounts import PIN
from .expired import expiry_error, has_expired, may_return
from .plan_types import Host, Nodes, Plan, Wishes, hidden_data, hidden_data_errors
from .removals import plan_removals, plan_replacements

NO_WISHES = Wishes()


def make_plan(hosts: Sequence[Host], wishes: Wishes = NO_WISHES) -> Plan:
    """Return the plan for hosts in inventory order. It lists every problem, not just the first."""
    plan = Plan(unlocks=wishes.unlocks, silent=[host.name for host in hosts if not host.usable])
    for host in hosts:
        if not host.usable:
            if host.info is None:
                plan.notices.append(f"{host.name} cannot be reached and is left out.")
            else:
                why, remedy = host.engine.get("problem"), host.engine.get("remedy")
                plan.notices.append(f"{host.name} is left out: {why}. {remedy}")
    managers = [host for host in hosts if host.group == "managers"]
    clusters = {host.cluster_id: host for host in reversed(managers) if host.member}
    if len(clusters) > 1:
        parts = [
            f"{', '.join(h.name for h in managers if h.member and h.cluster_id == cluster)} "
            f"in {cluster}"
            for cluster in dict.fromkeys(h.cluster_id for h in managers if h.member)
        ]
        plan.errors.append(
            f"the managers are in different swarms ({'; '.join(parts)}). Give each swarm an "
            "inventory of its own. A machine that should move is first taken out of its swarm "
            "gracefully, with that swarm's inventory: playbooks/node_remove.yml -e node=NAME."
        )
    elif clusters:
        _plan_existing(plan, hosts, next(iter(clusters)), wishes)
    elif hosts and all(host.info is None for host in hosts):
        plan.errors.append(
            "no node can be reached. Check the network, and the addresses, user and SSH key in "
            "the inventory."
        )
    elif wishes.remove or wishes.replace:
        plan.errors.append("there is no swarm yet, so no node can be removed or replaced.")
    else:
        _plan_new(plan, hosts, managers)
    if not plan.errors:
        plan.errors += _missing_node_errors(plan, hosts, wishes)
    return plan


def _missing_node_errors(plan: Plan, hosts: Sequence[Host], wishes: Wishes) -> list[str]:
    """Return an error if the run needs a cluster or a node that is not there."""
    if wishes.needs_cluster and not plan.exists:
        return ["There is no cluster yet: run site.yml first."]
    if wishes.works_on is None:
        return []
    left_out = {*plan.silent, *plan.outside}
    present = [host.name for host in hosts if host.name not in left_out]
    absent = [name for name in wishes.works_on or present if name not in plan.already]
    return absent and [
        f"{', '.join(absent)}: does not respond, or is not in the swarm in the role that the "
        "inventory gives it. Run site.yml first, or name the others with -e node=."
    ]


def _plan_new(plan: Plan, hosts: Sequence[Host], managers: Sequence[Host]) -> None:
    silent = [host for host in managers if not host.usable]
    # An unreachable manager may belong to these workers' swarm, so they are not orphans yet.
    orphans = [] if silent else [host.cluster_id for host in hosts if host.member]
    for cluster in dict.fromkeys(orphans):
        members = [host for host in hosts if host.member and host.cluster_id == cluster]
        names = ", ".join(host.name for host in members)
        where = ", ".join(sorted({addr for h in members for addr in h.swarm.get("managers") or []}))
        plan.errors.append(
            f"the swarm {cluster} exists only on workers of the inventory ({names}). Add its "
            f"managers{f' ({where})' if where else ''} to the group managers. If they are "
            "permanently lost, playbooks/restore.yml makes the swarm again from a backup. If it "
            "was torn down: docs/troubleshooting.md."
        )
    asleep = [host for host in silent if host.asleep]
    for host in asleep:
        plan.errors.append(
            f"{host.name} is a {host.swarm.get('role') or 'node'} of the swarm {host.cluster_id}, "
            f"by its certificate, but {host.engine.get('problem')}. {host.engine.get('remedy')}"
        )
    unknown = [host.name for host in silent if not host.asleep]
    if unknown and not asleep:
        plan.errors.append(
            "it is unknown whether a swarm exists already, because there is no response from "
            f"{', '.join(unknown)}. Start it and its Docker Engine, or take it out of the group "
            "managers."
        )
    plan.errors += hidden_data_errors(managers)
    if len(managers) % 2 == 0 and managers:
        plan.errors.append(
            f"{len(managers)} managers keep no better quorum than {len(managers) - 1}: make the "
            "swarm with 1, 3, 5 or 7."
        )
    if plan.errors or not managers:
        return
    first = managers[0]
    plan.init = plan.primary = first.name
    plan.primary_address = with_port(first.address, CLUSTER_PORT)
    plan.join_managers = [host.name for host in managers[1:]]
    plan.join_workers = [host.name for host in hosts if host.group == "workers" and host.usable]


def _plan_existing(plan: Plan, hosts: Sequence[Host], cluster_id: str, wishes: Wishes) -> None:
    plan.exists, plan.cluster_id = True, cluster_id
    count = sum(host.group == "managers" for host in hosts)
    if count % 2 == 0:
        # This is no error, because a cluster that has lost a manager must stay manageable.
        plan.notices.append(
            f"{count} managers in the inventory keep no better quorum than {count - 1}. If one "
            "was lost, replace it."
        )
    primary, nodes = _find_primary(plan, hosts, cluster_id, wishes)
    if primary:
        plan.primary = primary.name
        plan.autolock = primary.swarm.get("autolock")
        plan.heartbeat = primary.swarm.get("heartbeat") or 0
        plan.zeros = list(primary.swarm.get("zeros") or [])
        if plan.zeros:
            plan.notices.append(swarm_spec.complaint(plan.zeros))
        plan.primary_address = with_port(
            primary.swarm.get("node_addr") or primary.address, CLUSTER_PORT
        )
    for host in hosts:
        if host.usable and host.name not in wishes.remove:
            _plan_host(plan, host, cluster_id, nodes)
    if wishes.joins and primary and primary.has_moved and plan.join_managers + plan.join_workers:
        plan.errors.append(
            f"no node can join, because Swarm keeps {primary.name}'s former address. Give it that "
            "address again, or see 'A new address for the only manager' in docs/nodes.md."
        )
    if not wishes.joins:
        plan.outside = plan.join_managers + plan.join_workers
        plan.notices += [
            f"{name} is in no swarm and is left out. Run site.yml to join it. If it was removed "
            "on purpose, delete it from the inventory."
            for name in plan.outside
        ]
    if not nodes:
        return
    facts = (primary.info if primary else None) or {}
    bound = facts.get("bound_labels") or {}
    wishes = replace(
        wishes, replacement=Replacement.in_facts(facts), tied=facts.get("tied_data", {})
    )
    wishes = _plan_pins(plan, hosts, bound, nodes, wishes)
    # These include nodes that were removed, whose machines may still hold pinned data.
    former = {node_id for entry in bound.values() for node_id in entry.get("nodes", ())}
    plan_removals(plan, hosts, nodes, former, wishes)
    plan_replacements(plan, hosts, nodes, wishes)
    if not wishes.guest:
        _check_roles(plan, nodes)
    _notice_nodes(plan, hosts, nodes, wishes.guest)


def _plan_pins(
    plan: Plan, hosts: Sequence[Host], bound: pins.Bound, nodes: Nodes, wishes: Wishes
) -> Wishes:
    """Report lost and duplicate pins, and return `wishes` with the pins of all stacks.

    A pin that no node has goes to another node only once its data is given up.
    """
    listed = list(nodes.values())
    plan.data_labels = pins.data_labels([*wishes.pins, *wishes.other_pins], bound, listed)
    gone = [name for name in wishes.remove if wishes.dead]
    names = [host.name for host in hosts]
    machines = [
        *(_machine(host, host.name in gone) for host in hosts),
        *(pins.Machine(name, lost=True) for name in gone if name not in names),
    ]
    named = [*wishes.pins, *(label for label in bound if label.startswith(PIN))]
    for lost in pins.lost_pins(named, bound, listed, machines):
        confirmed = wishes.lose_data and lost.proven
        if lost.label in wishes.replacement.pins and not wishes.replacement.is_back:
            plan.notices.append(f"{lost.label} waits for its data: {wishes.replacement.command}")
        elif wishes.labels and (confirmed or lost.remembered):
            plan.given_up.append(lost.label)
            plan.notices.append(f"{lost.label} goes to another node, where its data starts empty.")
        else:
            (plan.errors if wishes.labels else plan.notices).append(lost.why)
    plan.errors += pins.doubled_pins(named, bound, listed, machines)
    others = set(wishes.other_pins) - set(wishes.pins)
    plan.notices += pins.doubled_pins(others, bound, listed, machines)
    plan.notices += pins.older_copies(bound, listed, machines)
    stored = {label: entry["volumes"] for label, entry in bound.items()}
    return replace(wishes, pins=plan.data_labels, volumes={**stored, **wishes.volumes})


def _machine(host: Host, lost: bool) -> pins.Machine:
    """Return the facts about a host's disk, which are known even if its engine is down."""
    info = host.info or {}
    volumes, (hidden, _remedy) = info.get("volumes"), hidden_data(host)
    why = "it cannot be reached" if host.info is None else "this user may not list its volumes"
    if hidden:
        volumes, why = None, hidden
    return pins.Machine(
        name=host.name,
        address=host.address,
        node_id=host.swarm.get("node_id") or "",
        volumes=volumes,
        why="" if volumes is not None else why,
        lost=lost and host.info is None,
        answers=host.info is not None,
        chosen=[label for label, value in host.labels.items() if value == "true"],
    )


def _has_full_disk(host: Host) -> bool:
    disks = ("disk_free_bytes", "containerd_free_bytes")
    return any((host.info or {}).get(disk, DISK_MIN) < DISK_MIN for disk in disks)


def _find_primary(
    plan: Plan, hosts: Sequence[Host], cluster_id: str, wishes: Wishes
) -> tuple[Host | None, dict[str, Mapping[str, Any]]]:
    """Return the manager to work through, and its list of nodes by id.

    The first responding manager is chosen, not the leader, so that the next run finds the files
    that this run leaves there. One with a full disk comes last, because it cannot build.
    """
    with_leader = [
        host
        for host in hosts
        if host.member
        and host.cluster_id == cluster_id
        and any(node["leader"] for node in host.swarm.get("nodes") or [])
    ]
    if with_leader:
        nodes = {node["id"]: node for node in with_leader[0].swarm["nodes"]}
        leader = next(node_id for node_id, node in nodes.items() if node["leader"])
        plan.leader = next((h.name for h in hosts if h.swarm.get("node_id") == leader), None)
        listed = [host for host in with_leader if host.swarm.get("node_id") in nodes]
        if other := next((host for host in listed if second_leader(with_leader[0], host)), None):
            plan.errors.append(
                f"{with_leader[0].name} and {other.name} follow two leaders of the swarm "
                f"{cluster_id}, and neither reaches the other: there are two quorums. "
                "If it is still so in a minute, run "
                "ansible-playbook playbooks/recover_quorum.yml -e survivor=NAME with "
                "the manager whose quorum should stay."
            )
        staying = [host for host in with_leader if host.name not in wishes.remove] or with_leader
        ours = [host for host in staying if host.group == "managers"] or staying
        return min(ours, key=_has_full_disk), nodes
    members = [
        h for h in hosts if h.group == "managers" and h.member and h.cluster_id == cluster_id
    ]
    # _plan_host reports a locked manager and an expired certificate.
    expired = any(has_expired(host) for host in members if host.name not in wishes.remove)
    if not expired and not any(host.swarm.get("state") == "locked" for host in members):
        errors = "; ".join(f"{h.name}: {h.swarm['error']}" for h in members if h.swarm.get("error"))
        # Managers with a stopped engine are not lost: they keep their certificate and Raft log.
        asleep = [h for h in hosts if h.asleep and h.cluster_id == cluster_id]
        asleep = [host for host in asleep if host.swarm.get("role") == "manager"]
        remedy = " ".join(f"{h.name}: {h.engine['problem']}. {h.engine['remedy']}" for h in asleep)
        names, details = ", ".join(h.name for h in members), f" ({errors})" if errors else ""
        managers = [host for host in members if host.swarm.get("role") == "manager"]
        if managers and all(host.leaderless for host in managers):
            lost = (
                "Start the other managers; if they are permanently lost: ansible-playbook "
                f"playbooks/recover_quorum.yml -e survivor={managers[0].name}"
            )
            plan.errors.append(
                f"the swarm {cluster_id} has no quorum: {names} belong to it, but none of them "
                f"reports a leader{details}. {remedy or lost}"
            )
        else:
            again = (
                "Run this again in a minute; if that persists, read 'journalctl -u docker' on "
                "that node."
            )
            plan.errors.append(
                f"whether the swarm {cluster_id} has a quorum is not known: {names} belong to it, "
                f"but none of them responds to every request{details}. {remedy or again}"
            )
    return None, {}


def second_leader(first: Host, other: Host) -> bool:
    """Return whether two managers follow different leaders that cannot reach each other.

    This happens when managers of the old quorum return after recover_quorum.yml. A normal election
    looks the same only until both managers know its result.
    """
    lists = [
        {node["id"]: node for node in host.swarm.get("nodes") or []} for host in (first, other)
    ]
    leaders = [next((n["id"] for n in nodes.values() if n["leader"]), None) for nodes in lists]
    if None in leaders or leaders[0] == leaders[1]:
        return False
    return all(
        (nodes.get(str(leader)) or {}).get("reachability") != "reachable"
        for nodes, leader in zip(lists, reversed(leaders))
    )


def _plan_host(
    plan: Plan, host: Host, cluster_id: str, nodes: Mapping[str, Mapping[str, Any]]
) -> None:
    name, swarm = host.name, host.swarm
    if not host.member:
        (plan.join_managers if host.group == "managers" else plan.join_workers).append(name)
        return
    if host.cluster_id != cluster_id:
        plan.errors.append(
            f"{name} is in another swarm ({host.cluster_id}) than the managers ({cluster_id}). "
            "Delete it from the inventory. To move it here, first remove it from its swarm, with "
            f"that swarm's inventory: playbooks/node_remove.yml -e node={name}."
        )
        return
    # A running node keeps its connections when its certificate expires.
    is_out = not nodes or swarm.get("state") in ("error", "locked")
    if is_out and has_expired(host) and may_return(host, list(nodes.values())):
        plan.errors.append(expiry_error(host))
        return
    if swarm.get("state") == "locked":
        if plan.unlocks and plan.primary:
            plan.notices.append(f"{name} is locked and would be unlocked.")
        elif plan.unlocks:
            plan.errors.append(
                f"{name} is locked and would be unlocked, but a dry run cannot see what is behind "
                "the lock, and no other manager responds. Run it without --check."
            )
        else:
            plan.errors.append(
                f"{name} is a locked manager of the swarm {cluster_id}. Run site.yml, which "
                "unlocks it with the stored key, or names the missing key file."
            )
        return
    node_id: str = swarm.get("node_id") or ""
    if nodes and node_id not in nodes:
        if any(node["leader"] for node in swarm.get("nodes") or []):
            # Do not advise leaving: the other quorum's changes exist nowhere else.
            plan.errors.append(
                f"{name} reports a leader of the swarm {cluster_id}, and {plan.primary} does too, "
                "but neither lists the other: there are two quorums. Run ansible-playbook "
                "playbooks/recover_quorum.yml -e survivor=NAME with the manager whose quorum "
                "should stay: the managers of the other one leave and join again."
            )
            return
        plan.errors.append(
            f"{name} still thinks that it is in the swarm {cluster_id}, but the swarm does not "
            f"list its node {node_id}. Run 'docker swarm leave --force' on {name}."
        )
        return
    if swarm.get("state") == "error":
        # If no manager responds, this host may have the last copy of the swarm's state.
        leave = (
            f", run 'docker swarm leave --force' on {name} and then site.yml: it joins again."
            if nodes
            else ", bring a quorum of the managers back first."
        )
        why = swarm.get("error") or "its engine gives no reason"
        plan.errors.append(
            f"{name} cannot take part in the swarm {cluster_id}: {why}. If it does "
            f"not recover when its engine is restarted{leave}"
        )
        return
    if swarm.get("state") == "pending":
        plan.notices.append(f"{name} is still connecting to the swarm {cluster_id}.")
    if node_id:
        plan.node_ids[name] = node_id
    role = nodes[node_id]["role"] if node_id in nodes else swarm.get("role")
    wanted = host.group.removesuffix("s")
    if role == wanted:
        plan.already.append(name)
    elif role == "manager":
        plan.demote.append(name)
    else:
        plan.promote.append(name)


def _check_roles(plan: Plan, nodes: Nodes) -> None:
    """Check that the quorum survives each role change, in the order of the role `swarm`."""
    every, count = list(nodes.values()), quorum.managers(list(nodes.values()))
    if plan.primary in plan.demote:
        plan.errors.append(
            f"no manager of the swarm ({plan.primary}) is in the group managers. Leave one of "
            "them there until the others have become managers."
        )
        return
    for name in plan.promote:
        node = nodes[plan.node_ids[name]]
        if node["status"] != "ready":
            plan.errors.append(
                f"{name} is not made a manager: the swarm lists it as {node['status']}."
            )
    steps = [entry["id"] for entry in plan.replace]
    more = len(plan.promote) + len(plan.join_managers)
    after = [plan.node_ids[name] for name in plan.demote] + [e["id"] for e in plan.remove]
    for node_id in [*steps, "", *after]:
        if not node_id:
            count = quorum.with_more(count, more)
            continue
        node = nodes[node_id]
        refusal = quorum.refuse_demotion(every, node, count)
        if refusal:
            plan.errors.append(refusal)
            return
        if node["role"] == "manager":
            count = quorum.without(count, node)


def _notice_nodes(plan: Plan, hosts: Sequence[Host], nodes: Nodes, is_guest: bool) -> None:
    ours = {host.swarm.get("node_id"): host.name for host in hosts if not host.fresh}
    known = [entry["id"] for entry in plan.replace + plan.remove]
    unlisted: list[str] = []
    for node_id, node in nodes.items():
        name = ours.get(node_id, node["hostname"])
        if MAINTENANCE in (node.get("labels") or {}):
            plan.notices.append(
                f"{name} is in maintenance ({node['availability']}). If locks.yml shows no lock, "
                "that run did not end: repeat its command, or reactivate the node: "
                f"ansible-playbook playbooks/maintenance.yml -e do=nothing -e node={name}"
            )
        if node_id in ours:
            if node.get("reachability") == "unreachable":
                plan.notices.append(f"the other managers do not reach {name}.")
        elif is_guest and not plan.silent:
            unlisted.append(str(name))
        elif node_id not in known and not plan.silent:
            state = "down" if node["status"] == "down" else node["status"]
            plan.notices.append(
                f"the swarm has a {node['role']} {name} (node {node_id}, {state}) that is not "
                "in the inventory."
            )
    if unlisted:
        plan.notices.append(
            f"this project's inventory lacks {', '.join(sorted(unlisted))}. Releases work, but "
            "other commands miss the containers there, and changed backup commands arrive only "
            "with the owner's next site.yml. To renew it, run in the owner's directory, "
            "with this one as DIR: ansible-playbook playbooks/add.yml -e dir=DIR"
        )
