"""`ps`: a stack's tasks as a manager knows them, or else the nodes' running containers."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import containers
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_session import (
    target,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import epoch
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.node_names import (
    KnownHost,
    inventory_names,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.units import duration_text

from ..collection import table_lines
from .cluster import Api, Cluster
from .ssh import Host, LateError, NodeError, Session
from .terminal import note
from .views import Poll, View

HEAD = ("TASK", "NODE", "STATE", "AGE", "IMAGE", "ERROR")


@dataclass(frozen=True)
class Task:
    """A task. A global service has no `slot`, and `created` is in seconds since 1970."""

    id: str
    service: str
    slot: int | None
    node: str
    state: str
    created: int
    image: str
    error: str = ""


class Tasks:
    def __init__(self, cluster: Cluster, service: str, with_ended: bool) -> None:
        self._cluster, self._service, self._with_ended = cluster, service, with_ended
        self._manager: Session | None = None
        self._poll = Poll(cluster.hosts(), self._containers)

    def read(self) -> View:
        try:
            return self._from_manager()
        except NodeError as problem:
            note(problem)
            quorum = None if isinstance(problem, LateError) else False
            if self._manager:
                self._manager.close()
            self._manager = None
        results = self._poll.results()
        tasks = [task for own in results.values() for task in own or ()]
        return _view(tasks, [node for node, own in results.items() if own is None], quorum)

    def _from_manager(self) -> View:
        if self._manager:
            services = self._manager.get("/services")
        else:
            self._manager, services = self._cluster.manager()
        own = self._cluster.select(services, self._service)
        targets = [
            target("/tasks", filters=containers.filters(self._cluster.stack)),
            "/nodes",
            "/info",
        ]
        tasks, nodes, info = self._manager.call("get", targets=targets)
        ids = {self._manager.host.name: info["Swarm"]["NodeID"]}
        shown = _node_names(nodes, self._cluster.hosts(), ids)
        names = {service["ID"]: name for name, service in own.items()}
        down = [shown[node["ID"]] for node in nodes if node["Status"]["State"] != "ready"]
        return _view(listed_tasks(tasks, names, shown, self._with_ended), down, quorum=True)

    def _containers(self, session: Session) -> list[Task]:
        filters, tasks = containers.filters(self._cluster.stack, self._service), []
        for container in session.get("/containers/json", all=self._with_ended, filters=filters):
            labels = container["Labels"]
            if containers.SERVICE_LABEL not in labels:
                continue
            service, slot, task = labels["com.docker.swarm.task.name"].rsplit(".", 2)
            tasks.append(
                Task(
                    id=task,
                    service=service.removeprefix(f"{self._cluster.stack}_"),
                    slot=int(slot) if slot.isdecimal() else None,
                    node=session.host.name,
                    state=container["State"],
                    created=container["Created"],
                    image=container["Image"],
                )
            )
        return tasks


def _node_names(
    nodes: Sequence[Api], hosts: Sequence[Host], ids: Mapping[str, str]
) -> dict[str, str]:
    """Return each node's inventory name by ID, or else its host name. `ids` has the known IDs."""
    listed = [
        {
            "id": node["ID"],
            "hostname": node["Description"].get("Hostname", ""),
            "addr": node["Status"].get("Addr"),
            "status": node["Status"]["State"],
        }
        for node in nodes
    ]
    known = [
        KnownHost(
            host.name, ids.get(host.name, ""), addresses=[host.ssh.get("host", ""), host.advertised]
        )
        for host in hosts
    ]
    names = inventory_names(listed, known)
    return {node["id"]: names.get(node["hostname"], node["hostname"]) for node in listed}


def listed_tasks(
    tasks: Sequence[Api], services: Mapping[str, str], nodes: Mapping[str, str], with_ended: bool
) -> list[Task]:
    """Return each slot's tasks back to the newest that runs, or that explains why none does."""
    listed, explained = [], set()
    for task in sorted(tasks, key=lambda task: task["CreatedAt"], reverse=True):
        slot, status = (task["ServiceID"], task.get("Slot") or task.get("NodeID")), task["Status"]
        is_shown = with_ended or slot not in explained or task["DesiredState"] == "running"
        if status["State"] in ("running", "complete", "shutdown") or status.get("Err"):
            explained.add(slot)
        if is_shown and task["ServiceID"] in services:
            is_stopping = (status["State"], task["DesiredState"]) == ("running", "shutdown")
            listed.append(
                Task(
                    id=task["ID"],
                    service=services[task["ServiceID"]],
                    slot=task.get("Slot"),
                    node=nodes.get(task.get("NodeID", ""), ""),
                    state="stopping" if is_stopping else status["State"],
                    created=int(epoch(task["CreatedAt"])),
                    image=task["Spec"]["ContainerSpec"]["Image"],
                    error=status.get("Err", ""),
                )
            )
    return listed


def _view(tasks: list[Task], missing: list[str], quorum: bool | None) -> View:
    """`quorum` is None if no manager has responded in time, which says nothing about it."""
    tasks = sorted(tasks, key=lambda task: (task.service, task.slot or 0, -task.created))
    lines = table_lines([HEAD, *map(_row, tasks)])
    lines += [f"! {node} does not respond." for node in missing]
    if not quorum:
        cause = "has responded in time" if quorum is None else "with a quorum responds"
        lines.append(f"! No manager {cause}, so these are the nodes' containers.")
    return View({"tasks": list(map(asdict, tasks)), "missing": missing, "quorum": quorum}, lines)


def _row(task: Task) -> tuple[str, ...]:
    name = f"{task.service}.{task.slot}" if task.slot else task.service
    age = duration_text(time.time() - task.created)
    return name, task.node, task.state, age, task.image.partition("@")[0], task.error
