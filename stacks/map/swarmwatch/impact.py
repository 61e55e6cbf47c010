"""What lies on a node, and what becomes of its services if it dies.

An estimate by constraints, reservations and the quorum. Each service is judged alone; ports and
image platforms are not considered.
"""

from __future__ import annotations

import ipaddress
import re
from collections import Counter
from dataclasses import dataclass

from .model import Cluster, Node, Service

# Worst first.
OUTCOMES = ("stops", "restarts_empty", "restarts", "continues")
_CONSTRAINT = re.compile(r"\s*([^=!\s]+)\s*(==|!=)\s*(.*?)\s*")


@dataclass(frozen=True)
class Effect:
    """`outcome` is one of OUTCOMES."""

    service: str
    outcome: str
    text: str


def allows(node: Node, constraint: str) -> bool:
    """As swarmkit's manager/constraint: values ignore case, and a missing label is empty."""
    if not (found := _CONSTRAINT.fullmatch(constraint)):
        return False
    key, operator, wanted = found.groups()
    values = {
        "node.id": node.id,
        "node.hostname": node.name,
        "node.role": node.role,
        "node.platform.os": node.os,
        "node.platform.arch": node.arch,
    }
    for prefix, labels in (("node.labels.", node.labels), ("engine.labels.", node.engine_labels)):
        if key.lower().startswith(prefix):
            values[key.lower()] = labels.get(key[len(prefix) :], "")
    if key.lower() == "node.ip":
        try:
            same = ipaddress.ip_address(node.address) in ipaddress.ip_network(wanted, strict=False)
        except ValueError:
            return False
    elif key.lower() in values:
        same = values[key.lower()].lower() == wanted.lower()
    else:
        return False
    return same == (operator == "==")


class Impact:
    """The answers for all nodes of one picture."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._reserved = {node.id: cluster.reserved(node) for node in cluster.nodes.values()}
        self._allowed: dict[tuple[str, ...], list[Node]] = {}

    def loses_quorum(self, node: Node) -> bool:
        return bool(node.reachable) and self._cluster.margin < 1

    def data(self, node: Node) -> list[dict[str, str]]:
        """Volumes and folders of services that run or ran on a node, or can run nowhere else.

        A manager's API lists no volumes of other nodes, so those of removed services are missing.
        """
        return [
            {"kind": mount.kind, "name": mount.name, "service": service.name}
            for service in sorted(self._cluster.services.values(), key=lambda one: one.name)
            if service.mounts and self._was_on(service, node)
            for mount in service.mounts
        ]

    def effects(self, node: Node) -> list[Effect]:
        """For each service with a running task on the node, worst first."""
        here = Counter(task.service for task in self._cluster.running_on[node.id])
        found = [self._effect(self._cluster.services[one], node, n) for one, n in here.items()]
        return sorted(found, key=lambda effect: (OUTCOMES.index(effect.outcome), effect.service))

    def _was_on(self, service: Service, node: Node) -> bool:
        tasks = self._cluster.tasks_of[service.id]
        ran = any(task.node == node.id and task.state != "rejected" for task in tasks)
        return ran or self._nodes_for(service) == [node]

    def _nodes_for(self, service: Service) -> list[Node]:
        rules = service.constraints
        if rules not in self._allowed:
            nodes = self._cluster.nodes.values()
            self._allowed[rules] = [n for n in nodes if all(allows(n, rule) for rule in rules)]
        return self._allowed[rules]

    def _effect(self, service: Service, node: Node, here: int) -> Effect:
        running = self._cluster.running(service)
        if running > here:
            return Effect(service.name, "continues", f"{running - here} of {running} tasks remain")
        if why := self._why_not_moved(service, node):
            return Effect(service.name, "stops", why)
        if any(mount.kind != "shared" for mount in service.mounts):
            return Effect(service.name, "restarts_empty", "its data stays on this node")
        return Effect(service.name, "restarts", "down until another node has started it")

    def _why_not_moved(self, service: Service, node: Node) -> str:
        others = [
            one
            for one in self._nodes_for(service)
            if one.id != node.id and one.up and one.availability == "active"
        ]
        if not others or service.mode.startswith("global"):
            return "no other node may run it"
        if self.loses_quorum(node):
            return "without a quorum nothing is rescheduled"
        if not service.restarts:
            return "its restart policy is none"
        if not any(self._has_room(one, service) for one in others):
            return "no other node has room for its reservation"
        return ""

    def _has_room(self, node: Node, service: Service) -> bool:
        cpus, memory = self._reserved[node.id]
        return (
            round(cpus + service.reserved_cpus, 3) <= node.cpus
            and memory + service.reserved_memory <= node.memory
        )
