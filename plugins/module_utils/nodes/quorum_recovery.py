# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the recovery of a lost quorum from one surviving manager, and which hosts rejoin."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .expired import expiry_error, has_expired
from .plan import second_leader
from .plan_types import Host


@dataclass
class Recovery:
    """A recovery plan, by inventory name. No change is allowed while there are `errors`.

    `force` means that the survivor must still become a cluster of its own. Otherwise an earlier run
    did that, and only the hosts in `rejoin` must leave and join again in their roles.
    """

    survivor: str
    cluster_id: str = ""
    force: bool = False
    rejoin: list[str] = field(default_factory=list)
    answering: list[str] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    notices: list[str] = field(default_factory=list)


def plan_recovery(hosts: Sequence[Host], survivor: str) -> Recovery:
    """Plan the recovery of a swarm from the manager `survivor` alone.

    `docker swarm init --force-new-cluster` makes a quorum of one from a manager's Raft log. With a
    locked log, the engine was seen to reject that and to forget its swarm until a restart. The
    other managers keep their own logs, and two of three that return would elect a second leader. So
    every other manager that responds has to leave.
    """
    plan = Recovery(survivor, answering=[host.name for host in hosts if host.answers])
    managers = [host for host in hosts if host.group == "managers"]
    chosen = next((host for host in managers if host.name == survivor), None)
    problem = _survivor_error(chosen, survivor, managers)
    if chosen is None or problem:
        plan.errors.append(problem)
        return plan
    plan.cluster_id = chosen.cluster_id
    mine = [
        host
        for host in hosts
        if host.member and host.cluster_id == chosen.cluster_id and host.name != survivor
    ]
    if _leader(chosen) is None:
        # A manager whose engine is only stopped or hung still has a Raft log, perhaps a newer one.
        plan.errors += [
            f"{host.name} is not lost: by its certificate it is a manager of the swarm "
            f"{plan.cluster_id}, and {host.engine.get('problem')}. {host.engine.get('remedy')} A "
            "quorum may be back then."
            for host in hosts
            if host.asleep
            and host.cluster_id == chosen.cluster_id
            and host.swarm.get("role") == "manager"
            and host.engine.get("state") in ("stopped", "starting", "hung", "silent")
        ]
        # So has a manager whose certificate has expired.
        plan.errors += [
            expiry_error(host)
            for host in (chosen, *mine)
            if host.swarm.get("role") == "manager" and has_expired(host)
        ]
        if plan.errors:
            return plan
        plan.force = True
        # Without a quorum, only a node's certificate shows its role.
        stale = [host for host in mine if host.swarm.get("role") == "manager"]
        for other in mine:
            if _leader(other) is not None:
                plan.errors.append(
                    f"the swarm {plan.cluster_id} has a quorum: {other.name} reports a leader. It "
                    f"is {survivor} that is partitioned: repair its connection to the others, or "
                    f"run 'docker swarm leave --force' on {survivor} and then site.yml."
                )
                return plan
        # A manager that does not report a missing leader may be in the quorum, and merely slow.
        unheard = [h for h in stale if h.swarm.get("control_available") and not h.leaderless]
        if unheard:
            name, said = unheard[0].name, unheard[0].swarm.get("error") or "it lists no nodes"
            plan.errors.append(
                f"{name} does not report whether the swarm {plan.cluster_id} has a leader "
                f"({said}), so the quorum may be intact. Run this again in a minute; if that "
                f"persists, read 'journalctl -u docker' on {name}."
            )
            return plan
        if chosen.swarm.get("autolock"):
            plan.errors.append(
                f"the managers of the swarm {plan.cluster_id} are locked (autolock), and Docker "
                "cannot make a cluster of one out of a locked manager (moby/moby#36852): start one "
                "more of the lost managers and run site.yml, which unlocks it; or restore a backup "
                "onto machines that are in no swarm: restore.yml."
            )
            return plan
        if not chosen.leaderless:
            said = chosen.swarm.get("error") or "it lists no nodes"
            plan.errors.append(
                f"{survivor} does not report that its swarm has no leader ({said}), so the quorum "
                "may be intact. Run this again in a minute; if that persists, read 'journalctl "
                "-u docker' on that node."
            )
            return plan
    else:
        raft = {
            node["id"]
            for node in _nodes(chosen)
            if node["role"] == "manager" and node.get("reachability")
        }
        others = [node for node in _nodes(chosen) if node["role"] == "manager"]
        ready = {node["hostname"] for node in _nodes(chosen) if node["status"] == "ready"}
        twins = [n for n in others if n["id"] not in raft and n["hostname"] in ready]
        alone = raft == {chosen.swarm.get("node_id")}
        stale = [
            host
            for host in mine
            if host.swarm.get("role") == "manager" and host.swarm.get("node_id") not in raft
        ]
        # A host that rejoined before the run was interrupted has left a stale node behind.
        if not twins and not (alone and (stale or len(others) > 1)):
            strays = [host.name for host in mine if second_leader(chosen, host)]
            if strays:
                plan.errors.append(
                    f"{', '.join(strays)} and {survivor} follow two leaders. If the quorum of "
                    f"{survivor} is to stay, run 'docker swarm leave --force' on "
                    f"{', '.join(strays)} and then site.yml: what was decided there is lost."
                )
                return plan
            plan.errors.append(
                f"the swarm {plan.cluster_id} has a quorum: {survivor} reports a leader. There is "
                "nothing to recover: run site.yml."
            )
            return plan
        if stale and not alone and chosen.swarm.get("autolock"):
            plan.errors.append(
                f"the swarm {plan.cluster_id} has a quorum: {survivor} reports a leader. Its "
                "managers are locked (autolock), so this playbook cannot go on. Run 'docker swarm "
                f"leave --force' on {', '.join(host.name for host in stale)} and then site.yml."
            )
            return plan
        # After a manager leaves, the survivor becomes a cluster of one again. A manager that stayed
        # in its Raft group was seen in the state "error" afterwards, so all of them leave.
        if stale:
            stale = [host for host in mine if host.swarm.get("role") == "manager"]
    plan.rejoin = [host.name for host in stale]
    before = "" if plan.force else "done before: "
    plan.steps = [
        f"{before}{survivor} makes a quorum of its own for the swarm {plan.cluster_id}",
        *(f"{name} leaves and joins again" for name in plan.rejoin),
    ]
    if bare := [host.name for host in hosts if host.usable and not host.answers]:
        plan.notices.append(
            f"{', '.join(bare)}: no engine runs there yet. Run site.yml afterwards: it installs "
            "what is missing, and lets them join."
        )
    silent = [host.name for host in managers if not host.usable]
    if silent:
        plan.notices.append(
            f"{', '.join(silent)} {'do' if len(silent) > 1 else 'does'} not respond. A manager "
            "that comes back still believes in the old quorum: run this playbook again at once, "
            "and keep it off the network until then."
        )
    return plan


def _leader(host: Host) -> Mapping[str, Any] | None:
    return next((node for node in _nodes(host) if node["leader"]), None)


def _nodes(host: Host) -> Sequence[Mapping[str, Any]]:
    return host.swarm.get("nodes") or []


def _survivor_error(chosen: Host | None, survivor: str, managers: Sequence[Host]) -> str:
    """Return why this host cannot be the survivor, or "" if it can."""
    able = [h.name for h in managers if h.member and h.swarm.get("role") == "manager"]
    others = [name for name in able if name != survivor]
    instead = f" Of the managers, {', '.join(others)} can." if others else ""
    if chosen is None:
        names = ", ".join(host.name for host in managers)
        if not survivor:
            example = f"-e survivor={(able or [host.name for host in managers] or ['m1'])[0]}"
            return f"name the manager that survived, one of {names}: {example}"
        return f"survivor={survivor} is none of the group managers ({names}).{instead}"
    if chosen.info is None:
        return f"{survivor} cannot be reached, so nothing can be recovered from it.{instead}"
    if not chosen.answers:
        problem, remedy = chosen.engine.get("problem"), chosen.engine.get("remedy")
        return f"{survivor} cannot be the survivor: {problem}. {remedy}{instead}"
    if not chosen.member or chosen.swarm.get("role") != "manager":
        return (
            f"{survivor} is not a manager of a swarm, so nothing can be recovered from it.{instead}"
        )
    return ""
