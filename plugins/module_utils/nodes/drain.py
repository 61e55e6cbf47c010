# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan how a node's tasks move to other nodes, and find unevenly spread services.

Draining a node stops its tasks first and starts others afterwards (moby#34139). That loses nothing
as long as enough of the service runs elsewhere. A service that would be left with less than half is
therefore rolled over to other nodes first, in the order start-first that its updates have.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from ..engine.specs import same_node
from ..model import stopped
from ..model.api import Api
from ..model.modes import mode_name
from ..model.networks import parse_services, task_ids
from ..model.nodes import MAINTENANCE
from ..model.placement import (
    Constraint,
    Demand,
    Node,
    eligible,
    fit,
    node_from_api,
    read_constraints,
    satisfies,
)
from ..model.task_presence import is_there
from ..rollout.convergence import evaluate_strength
from ..rollout.snapshot import Snapshot
from ..stackfile import mounts
from ..stackfile.schedule import is_run

SPREAD = "node.labels."


@dataclass(frozen=True)
class Move:
    """The effect of a node's drain on one service.

    `how`: roll (to other nodes, start-first, before the drain), drain (stopped here, then started
    elsewhere), stays (no other node may have it: it is down as long as this one), ends (one task
    per node: the one here ends), job (a job's task ends and starts again elsewhere), run (a
    scheduled job's run ends for good).
    """

    service: str
    service_id: str
    how: str
    here: int
    elsewhere: int
    forgotten: int = 0  # further tasks that run elsewhere but get no traffic

    def __str__(self) -> str:
        tasks = f"{self.here} task{'' if self.here == 1 else 's'}"
        beside = f" (without {self.forgotten} that Swarm's network has forgotten)"
        return {
            "roll": f"{self.service}: {tasks} of {self.here + self.elsewhere} here, moved to other "
            "nodes, new tasks first",
            "drain": f"{self.service}: {tasks} here, {self.elsewhere} elsewhere, moved by draining",
            "stays": f"{self.service}: can run only on this node, and is down meanwhile",
            "ends": f"{self.service}: one task per node, the one here ends",
            "job": f"{self.service}: a job, which is stopped and started again elsewhere",
            "run": f"{self.service}: a run of a scheduled job, which is stopped and not repeated",
        }[self.how] + (beside if self.forgotten else "")


def constraints_of(service: Api) -> list[Constraint]:
    """Return a service's valid constraints; `unread` reports the invalid ones."""
    return read_constraints(stopped.constraints(service["Spec"]))[0]


def unread(service: Api) -> list[str]:
    """Return an error for each invalid constraint, which makes the placement unknown."""
    problems = read_constraints(stopped.constraints(service["Spec"]))[1]
    return [f"{name_of(service)}: the constraint {one.rstrip('.')}" for one in problems]


def mode_of(service: Api) -> str:
    """Return a service's mode: Replicated, Global, ReplicatedJob or GlobalJob."""
    return mode_name(service["Spec"])


def replicas_of(service: Api) -> int:
    """Return the desired number of tasks of a replicated service."""
    body = (service["Spec"].get("Mode") or {}).get("Replicated") or {}
    count = body.get("Replicas")
    return 1 if count is None else int(count)


def starts_first(service: Api) -> bool:
    """Whether an update starts the new task before it stops the old one."""
    return (service["Spec"].get("UpdateConfig") or {}).get("Order") == "start-first"


def name_of(service: Api) -> str:
    """A service's full name."""
    return str(service["Spec"]["Name"])


def stays_on(task: Api, node_id: str) -> bool:
    """Whether a task is on a node and meant to stay there."""
    return (
        task.get("NodeID") == node_id and task.get("DesiredState") == "running" and is_there(task)
    )


def places(service: Api, nodes: Sequence[Api]) -> list[Node]:
    """Return the nodes that may run a service's tasks."""
    return eligible(map(node_from_api, nodes), constraints_of(service))


def only_here(service: Api, node: Api, nodes: Sequence[Api]) -> bool:
    """Whether a service may run on this node, drained or not, and on no other."""
    others = [other for other in nodes if other["ID"] != node["ID"]]
    here = node_from_api(node)
    fits = all(satisfies(here, constraint) for constraint in constraints_of(service))
    return fits and not places(service, others)


def away(
    service: Api, node: Api, nodes: Sequence[Api], resting: Collection[str] = ()
) -> list[Node]:
    """Return the other nodes that could run a service, but are down, in maintenance, or manually
    drained or paused.

    Nodes that the inventory drains or pauses (`resting`: IDs or host names) do not count as manual.
    """
    back = [
        replace(node_from_api(other), available=True)
        for other in nodes
        if other["ID"] != node["ID"]
        and (
            other["Status"]["State"] != "ready"
            or MAINTENANCE in (other["Spec"].get("Labels") or {})
            or by_hand(other, resting)
        )
    ]
    return eligible(back, constraints_of(service))


def by_hand(node: Api, resting: Collection[str]) -> bool:
    """Return whether a node was drained or paused manually, not by a run or the inventory."""
    spec = node["Spec"]
    return (
        spec.get("Availability") in ("drain", "pause")
        and MAINTENANCE not in (spec.get("Labels") or {})
        and not any(same_node(node, name) for name in resting)
    )


def without_place(
    moves: Sequence[Move], snapshot: Snapshot, node: Api, resting: Collection[str] = ()
) -> list[str]:
    """Describe the services that the drain stops only because other nodes are unavailable."""
    found: list[str] = []
    stay = {move.service_id for move in moves if move.how == "stays"}
    hands = {one["ID"] for one in snapshot.nodes if by_hand(one, resting)}
    for service in snapshot.services:
        others = away(service, node, snapshot.nodes, resting) if service["ID"] in stay else []
        if not others:
            continue
        text = (
            f"{name_of(service)} would be down as long as this node: "
            f"{', '.join(one.name for one in others)} may have it, too, and takes no tasks now"
        )
        if names := ", ".join(one.name for one in others if one.node_id in hands):
            text += (
                f" ({names}: drained or paused by hand; if that is intended, write "
                "node_availability into the inventory)"
            )
        found.append(text)
    return found


def without_data(moves: Sequence[Move], snapshot: Snapshot) -> list[str]:
    """Describe the services that would leave their only copy of some data on the node."""
    leaving = {
        one.service_id for one in moves if one.how in ("roll", "drain") and not one.elsewhere
    }
    found: list[str] = []
    for service in snapshot.services:
        free = mounts.movable(service["Spec"].get("Labels"))
        left = [
            mount.place
            for mount in mounts.of_spec(service["Spec"])
            if mount.is_data and not (mount.is_remote or mount.read_only or mount.name in free)
        ]
        if left and service["ID"] in leaving:
            found.append(
                f"{name_of(service)} would start on another node without its data in {left[0]} "
                "(site.yml pins it to a plain volume; for other mounts see docs/storage.md)"
            )
    return found


def forgotten(tasks: Sequence[Api], networks: Sequence[Api]) -> set[str]:
    """Return the IDs of tasks that get no traffic, because one of their networks omits them.

    `networks` are from `docker network inspect --verbose`. A network without services is skipped: a
    node knows only the services of `ingress` and of networks in which it has a task.
    """
    listed = {
        network["Id"]: {
            task for service in parse_services(network).values() for task in task_ids(service)
        }
        for network in networks
        if network.get("Services")
    }
    return {
        task["ID"]
        for task in tasks
        for joined in task.get("NetworksAttachments") or []
        if task["ID"] not in listed.get(joined["Network"]["ID"], [task["ID"]])
    }


def plan_moves(snapshot: Snapshot, node: Api, unreached: Collection[str] = ()) -> list[Move]:
    """Return the Move of each service that this node's drain affects, sorted by name.

    Tasks with the IDs `unreached` do not count as running elsewhere. Seen after a partition: two of
    three healthy tasks got no request, and the drain of the third caused an outage of 38 s.
    """
    moves: list[Move] = []
    for service in snapshot.services:
        tasks = [task for task in snapshot.tasks if task["ServiceID"] == service["ID"]]
        here = sum(stays_on(task, node["ID"]) for task in tasks)
        others = [
            task["ID"]
            for task in tasks
            if task.get("NodeID") not in (None, node["ID"])
            and task.get("DesiredState") == "running"
            and task["Status"]["State"] == "running"
        ]
        lost = sum(task in unreached for task in others)
        elsewhere = len(others) - lost
        how = _kind(service, node, snapshot.nodes, here, elsewhere)
        if how:
            moves.append(Move(name_of(service), service["ID"], how, here, elsewhere, lost))
    return sorted(moves, key=lambda move: move.service)


def _kind(service: Api, node: Api, nodes: Sequence[Api], here: int, elsewhere: int) -> str | None:
    mode = mode_of(service)
    if is_run(service):
        return "run" if here else None
    if mode.endswith("Job"):
        return "job" if here else None
    if mode == "Global":
        return "ends" if here else None
    if only_here(service, node, nodes):
        return "stays" if replicas_of(service) else None
    if not here:
        return None
    return "roll" if starts_first(service) and 2 * elsewhere < here + elsewhere else "drain"


def without_room(services: Sequence[Api], nodes: Sequence[Api], node: Api) -> list[str]:
    """Describe the services that have enough capacity with this node, but not without it."""
    wanted = [
        demand_of(service)
        for service in services
        if not mode_of(service).endswith("Job") and not only_here(service, node, nodes)
    ]
    free = [node_from_api(entry) for entry in nodes]
    before = {short.service: short.placed for short in fit(wanted, free)}
    found: list[str] = []
    for short in fit(wanted, [one for one in free if one.node_id != node["ID"]]):
        # A global service just has one node less.
        if short.placed < before.get(short.service, short.wanted):
            why = "; ".join(short.reasons) or "no other node may have them"
            found.append(
                f"{short.service}: of {short.wanted} tasks only {short.placed} fit on the other "
                f"nodes ({why})"
            )
    return found


def demand_of(service: Api) -> Demand:
    """Return a running service's scheduling requirements."""
    template = service["Spec"]["TaskTemplate"]
    reserved = (template.get("Resources") or {}).get("Reservations") or {}
    return Demand(
        service=name_of(service),
        replicas=None if mode_of(service) == "Global" else replicas_of(service),
        cpus=reserved.get("NanoCPUs", 0) / 1e9,
        memory=reserved.get("MemoryBytes", 0),
        constraints=tuple(constraints_of(service)),
        max_per_node=int((template.get("Placement") or {}).get("MaxReplicas") or 0),
    )


def left_on(node_id: str, tasks: Sequence[Api]) -> list[Api]:
    """Return the tasks that still have a container on a node, or may get one."""
    return [task for task in tasks if task.get("NodeID") == node_id and is_there(task)]


def not_whole(names: Sequence[str], snapshot: Snapshot, settle: float = 3.0) -> list[str]:
    """Return the named services whose tasks are not all healthy, each with the reason.

    Tasks of any spec count, so an update need not be complete.
    """
    found: list[str] = []
    for service in snapshot.services:
        if name_of(service) not in names:
            continue
        result = evaluate_strength(service, snapshot, settle)
        if result.verdict != "converged":
            error = f" ({result.last_error})" if result.last_error else ""
            found.append(
                f"{name_of(service)}: {result.running}/{result.desired}, {result.message}{error}"
            )
    return found


def is_uneven(service: Api, snapshot: Snapshot) -> bool:
    """Whether a replicated service's tasks could be spread better over the nodes that may have it.

    Like Swarm's scheduler, compare first the values of its spread label, then the nodes.
    """
    nodes = places(service, snapshot.nodes)
    if mode_of(service) != "Replicated" or len(nodes) < 2:
        return False
    counts = Counter(
        task.get("NodeID")
        for task in snapshot.tasks
        if task["ServiceID"] == service["ID"]
        and task.get("DesiredState") == "running"
        and is_there(task)
    )
    # Tasks on unavailable nodes do not count towards the spread.
    groups: dict[str, list[int]] = {}
    for node in nodes:
        groups.setdefault(_spread_value(service, node), []).append(counts[node.node_id])
    totals = [sum(group) for group in groups.values()]
    return _differ(totals) or any(_differ(group) for group in groups.values())


def _differ(counts: Sequence[int]) -> bool:
    return max(counts) - min(counts) > 1


def _spread_value(service: Api, node: Node) -> str:
    placement = service["Spec"]["TaskTemplate"].get("Placement") or {}
    for preference in placement.get("Preferences") or []:
        key = (preference.get("Spread") or {}).get("SpreadDescriptor", "")
        if key.startswith(SPREAD):
            return node.labels.get(key.removeprefix(SPREAD), "")
    return ""


def places_line(service: Api, snapshot: Snapshot) -> str:
    """Return the nodes of a service's running tasks, as in `w1 x2, w3`."""
    counts = Counter(
        snapshot.shown_names.get(task.get("NodeID", ""), "?")
        for task in snapshot.tasks
        if task["ServiceID"] == service["ID"]
        and task.get("DesiredState") == "running"
        and task["Status"]["State"] == "running"
    )
    return ", ".join(
        name if count == 1 else f"{name} x{count}" for name, count in sorted(counts.items())
    )
