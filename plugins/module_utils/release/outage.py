# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans a release for which capacity is missing while a node is down.

Swarm's updater waits without a timeout until each new task runs (swarmkit,
manager/orchestrator/update). A slot without capacity therefore blocks an update and a rollback, and
so does a start-first task. Pending tasks also take the capacity that an old task frees. So the
release runs with as many replicas as Swarm can replace, and adds the others at its end.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..engine.client import Engine
from ..model.api import Api
from ..model.held import Hold, held_document
from ..model.placement import Demand, Node, eligible, node_from_api, read_constraints
from ..model.task_presence import GONE
from ..rollout.replicas import demand_of, down_nodes
from ..rollout.snapshot import state_of
from ..stackfile import compose
from ..stackfile.schedule import is_cronjob
from . import deployable
from .comparison import Comparison


@dataclass(frozen=True)
class OutagePlan:
    """`holds` are by short service name. `errors` say why no temporary settings are enough."""

    holds: dict[str, Hold] = field(default_factory=dict)
    lines: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class _Task:
    node: str  # an ID, or "" while the task waits for a node
    demand: Demand


@dataclass(frozen=True)
class _Workload:
    """A service of the stack file, with its present tasks."""

    service: compose.Service
    demand: Demand
    nodes: int  # how many are eligible
    tasks: Sequence[_Task]  # those that have a node
    waiting: int
    changes: bool
    rolls: bool

    @property
    def wanted(self) -> int:
        return self.nodes if self.service.mode.startswith("global") else self.service.replicas

    @property
    def scales(self) -> bool:
        return self.service.mode == "replicated"

    @property
    def is_job(self) -> bool:
        return self.service.mode.endswith("-job")

    @property
    def starts_first(self) -> bool:
        return "start-first" in (self.service.update.order, self.service.rollback.order)

    @property
    def present(self) -> int:
        """Return the replicas that have a node. One task must prove a changed service."""
        if not self.scales:
            return self.wanted
        return min(self.wanted, max(len(self.tasks), int(self.changes)))


@dataclass(frozen=True)
class _Cluster:
    nodes: Sequence[Node]
    workloads: Mapping[str, _Workload]
    others: Sequence[_Task]  # the tasks of services that the release does not deploy

    def blocked(self, holds: Mapping[str, Hold]) -> _Workload | None:
        """Simulate the release, and return the first service whose task finds no node."""
        placed = [task for task in self.others if task.node]
        kept = {n: _scaled_down(one.tasks, holds[n].replicas) for n, one in self.workloads.items()}
        placed += [task for tasks in kept.values() for task in tasks]
        for task in self.others:
            if not task.node:
                self._place(task.demand, placed)
        for name, one in self.workloads.items():
            if one.is_job:
                fits = self._place(one.demand, list(placed))
            else:
                demand = one.demand if one.scales else replace(one.demand, max_per_node=1)
                missing = range(holds[name].replicas - len(kept[name]))
                fits = all(self._place(demand, placed) for _task in missing)
            if not fits:
                return one
        for name, one in self.workloads.items():
            for old in kept[name] if one.rolls else ():
                rest = list(placed)
                rest.remove(old)
                beside = placed if one.starts_first and not holds[name].stop_first else list(rest)
                if not self._place(one.demand, beside, "" if one.scales else old.node):
                    return one
                placed = [*rest, beside[-1]]
        return None

    def _place(self, demand: Demand, placed: list[_Task], only: str = "") -> bool:
        """Append a task to `placed` if it fits on a node, or on the node `only`."""
        choices = []
        for node in eligible(self.nodes, demand.constraints):
            there = [demand, *(task.demand for task in placed if task.node == node.node_id)]
            own = sum(other.service == demand.service for other in there)
            if (
                only in ("", node.node_id)
                and own <= (demand.max_per_node or own)
                and sum(other.cpus for other in there) <= node.cpus + 1e-9
                and sum(other.memory for other in there) <= node.memory
            ):
                choices.append((own, len(there), node.node_id))
        if choices:
            placed.append(_Task(min(choices)[2], demand))
        return bool(choices)

    def holds(self) -> dict[str, Hold]:
        """Return the mildest settings that let the release pass, or else the last ones tried."""
        present = {name: Hold(one.present) for name, one in self.workloads.items()}
        holds = dict(present)
        while stuck := self.blocked(holds):
            name = stuck.service.name
            if donor := self._donor(stuck, holds):
                holds[donor] = replace(holds[donor], replicas=holds[donor].replicas - 1)
            elif stuck.starts_first and not holds[name].stop_first:
                present[name] = replace(present[name], stop_first=True)
                holds = dict(present)
            else:
                return holds
        # A later donor may have made an earlier one's replica unnecessary.
        for name in present:
            while holds[name] != present[name]:
                more = {**holds, name: replace(holds[name], replicas=holds[name].replicas + 1)}
                if self.blocked(more):
                    break
                holds = more
        return holds

    def _donor(self, stuck: _Workload, holds: Mapping[str, Hold]) -> str:
        """Return the service that gives up a replica. A stop-first one may need its quorum."""
        ranked = [
            (one is stuck, one.rolls, holds[name].replicas, name)
            for name, one in self.workloads.items()
            if one.scales and one.starts_first and holds[name].replicas > 1
        ]
        return max(ranked)[-1] if ranked else ""


def _scaled_down(tasks: Sequence[_Task], replicas: int) -> list[_Task]:
    """Return the tasks that stay. Swarm removes those of the nodes with the most tasks first."""
    rank = [sum(other.node == task.node for other in tasks[:n]) for n, task in enumerate(tasks)]
    return [tasks[n] for n in sorted(range(len(tasks)), key=rank.__getitem__)[:replicas]]


def read(engine: Engine, stack: str, compared: Comparison) -> OutagePlan:
    """Return the plan, which is empty while every node is up. Raises EngineError."""
    if not compared.deploy_needed or not down_nodes(nodes := engine.get("/nodes")):
        return OutagePlan()
    return plan(stack, compared, nodes, engine.get("/services"), engine.get("/tasks"))


def plan(
    stack: str,
    compared: Comparison,
    nodes: Sequence[Api],
    services: Sequence[Api],
    tasks: Sequence[Api],
) -> OutagePlan:
    """Return the plan for a swarm with a node that is down, from all of the engine's entries."""
    cluster = _cluster(stack, compared, nodes, services, tasks)
    usual = {name: Hold(one.wanted) for name, one in cluster.workloads.items()}
    if not cluster.blocked(usual):
        return OutagePlan()
    down = " and ".join(node.name for node in down_nodes(nodes))
    holds = cluster.holds()
    if stuck := cluster.blocked(holds):
        text = (
            f"service {stuck.service.name}: without {down}, no node can start a task of this "
            "release. Restore the nodes that are down (doctor.yml shows the cause), free "
            "capacity, or leave this service unchanged."
        )
        return OutagePlan(errors=[text])
    holds = {n: one for n, one in holds.items() if one != usual[n] or cluster.workloads[n].waiting}
    lines = [
        f"{name}: without {down}, runs {hold.replicas} of {usual[name].replicas} replicas during "
        f"the release{', and stops each task before its successor starts' * hold.stop_first}"
        for name, hold in holds.items()
    ]
    return OutagePlan(holds, lines)


def _cluster(
    stack: str,
    compared: Comparison,
    entries: Sequence[Api],
    services: Sequence[Api],
    tasks: Sequence[Api],
) -> _Cluster:
    nodes, down = [node_from_api(entry) for entry in entries], down_nodes(entries)
    names = {service["ID"]: service["Spec"]["Name"] for service in services}
    lost = {node.node_id for node in nodes if node.down}
    present: dict[str, list[_Task]] = {}
    for task in sorted(tasks, key=lambda task: task.get("Slot") or 0):
        is_wanted = task.get("DesiredState") in ("ready", "running") and state_of(task) not in GONE
        if is_wanted and task.get("NodeID") not in lost:
            full = names.get(task.get("ServiceID"), "")
            node = "" if state_of(task) == "pending" else task.get("NodeID") or ""
            present.setdefault(full, []).append(_Task(node, demand_of(full, task["Spec"])))
    jobs = {name for step in compared.steps if step["job"] for name in step["services"]}
    bodies = {**compared.compose["services"], **compared.jobs}
    workloads = {}
    for name, service in compose.parse({**compared.compose, "services": bodies}).services.items():
        demand, change = _demand(stack, service), compared.plan.get(name)
        changes = name in jobs or bool(change and change["action"] != "unchanged")
        own = present.get(demand.service, [])
        is_job = name in compared.jobs or service.mode.endswith("-job")
        one = _Workload(
            service=replace(service, mode="replicated-job") if is_job else service,
            demand=demand,
            nodes=len(eligible(nodes, demand.constraints)),
            tasks=[task for task in own if task.node],
            waiting=sum(not task.node for task in own),
            changes=changes,
            rolls=bool(changes and change and change["reasons"] != ["replicas"]),
        )
        if changes:  # no node is eligible for a volume that the release has yet to pin
            counts = bool(one.nodes or eligible(down, demand.constraints))
        else:
            counts = bool(one.nodes and one.scales and own)
        if counts and not is_cronjob(service.labels):
            workloads[name] = one
            present.pop(demand.service, None)
    return _Cluster(nodes, workloads, [task for rest in present.values() for task in rest])


def _demand(stack: str, service: compose.Service) -> Demand:
    has_host_port = any(port.mode == "host" and port.published for port in service.ports)
    return Demand(
        service=f"{stack}_{service.name}",
        cpus=service.cpus,
        memory=service.memory,
        constraints=tuple(read_constraints(service.constraints)[0]),
        max_per_node=1 if has_host_port else service.max_replicas_per_node,
    )


def held_text(text: str, holds: Mapping[str, Hold]) -> str:
    """Return the text of a normalised stack file with the temporary settings."""
    return compose.dump(held_document(compose.load(text), holds)) if text and holds else text


def applied(compared: Comparison, outage: OutagePlan) -> Comparison:
    """Return the comparison with the temporary settings in each file that Swarm gets."""
    if not (holds := outage.holds):
        return compared
    text = compared.handed_over or deployable.handed_over(compared.compose)
    return replace(
        compared,
        handed_over=held_text(text, holds),
        lasting=compared.lasting and held_text(compared.lasting, holds),
        steps=[{**step, "text": held_text(step["text"], holds)} for step in compared.steps],
        spread={name: before for name, before in compared.spread.items() if name not in holds},
    )
