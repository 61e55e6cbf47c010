"""The map as plain data: all that /api/cluster serves. docs/map.md describes its shape."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from . import events
from .impact import Impact
from .model import ENDED, WANTED, Cluster, Node, Service, Task, image_parts

Data = dict[str, Any]

EVENTS = 20
ROLLING = ("updating", "rollback_started")
PAUSED = ("paused", "rollback_paused")


def picture(cluster: Cluster, journal: Iterable[events.Event] = ()) -> Data:
    """`journal` has the events that only this process has seen."""
    impact = Impact(cluster)
    services = sorted(cluster.services.values(), key=lambda one: (one.stack, one.name))
    on: dict[str, list[Data]] = {}
    for service in services:
        for task in sorted(cluster.tasks_of[service.id], key=lambda t: (t.slot, t.created)):
            if state := _state(cluster, task):
                place = task.node if task.node in cluster.nodes else ""
                on.setdefault(place, []).append(_task(service, task, state))
    nodes = sorted(cluster.nodes.values(), key=lambda n: (n.zone, n.role, n.name, n.id))
    recent = sorted([*events.remembered(cluster), *journal], key=lambda event: -event.when)
    problems = sorted(_problems(cluster, nodes, services), key=lambda one: one[0] != "bad")
    return {
        "level": problems[0][0] if problems else "good",
        "problems": [{"level": level, "text": text} for level, text in problems],
        "quorum": {
            "managers": cluster.managers,
            "reachable": cluster.reachable,
            "margin": cluster.margin,
        },
        "nodes": [_node(cluster, impact, node) | {"tasks": on.get(node.id, [])} for node in nodes],
        "unplaced": on.get("", []),
        "stacks": _stacks(cluster),
        "services": [_service(cluster, service) for service in services],
        "events": [vars(event) for event in recent[:EVENTS]],
    }


def _state(cluster: Cluster, task: Task) -> str:
    """running, starting, pending, stopping or lost; empty for a task that is not shown."""
    if task.state in ENDED:
        return ""
    if task.node and not cluster.is_up(task.node):
        return "lost" if task.state == "running" and task.node in cluster.nodes else ""
    if task.desired not in WANTED:
        return "stopping" if task.state == "running" else ""
    return task.state if task.state in ("running", "pending") else "starting"


def _task(service: Service, task: Task, state: str) -> Data:
    replaced = service.update_state == "updating" and task.created < service.update_started
    return {
        "id": task.id,
        "service": service.name,
        "slot": task.slot,
        "state": state,
        "tag": image_parts(task.image)[1],
        "old": replaced or task.image != service.image,
        "reason": task.reason,
    }


def _node_level(node: Node) -> str:
    if not node.up or node.reachable is False:
        return "bad"
    return "good" if (node.state, node.availability) == ("ready", "active") else "warn"


def _node(cluster: Cluster, impact: Impact, node: Node) -> Data:
    cpus, memory = cluster.reserved(node)
    return {
        "id": node.id,
        "name": node.name,
        "zone": node.zone,
        "role": "leader" if node.leader else node.role,
        "state": "unreachable" if node.up and node.reachable is False else node.state,
        "availability": node.availability,
        "maintenance": node.maintenance,
        "level": _node_level(node),
        "address": node.address,
        "engine": node.engine,
        "cpus": node.cpus,
        "memory": node.memory,
        "reserved_cpus": cpus,
        "reserved_memory": memory,
        "loses_quorum": impact.loses_quorum(node),
        "data": impact.data(node),
        "impact": [vars(effect) for effect in impact.effects(node)],
    }


def _trouble(cluster: Cluster, service: Service) -> tuple[str, str]:
    """(level, what is wrong or under way)."""
    running, desired = cluster.running(service), cluster.desired(service)
    if service.update_state in PAUSED:
        return "bad", "rollback paused" if "rollback" in service.update_state else "update paused"
    if service.mode == "global" and not desired and not service.stopped:
        return "bad", "no node may run it"
    if service.update_state in ROLLING:
        return "warn", "rolling back" if "rollback" in service.update_state else "updating"
    if running < desired and not service.is_job:
        return "warn" if running else "bad", f"{running} of {desired} tasks run"
    return "good", ""


def _service(cluster: Cluster, service: Service) -> Data:
    image, tag = image_parts(service.image)
    level, note = _trouble(cluster, service)
    return {
        "name": service.name,
        "stack": service.stack,
        "mode": service.mode,
        "image": image,
        "tag": tag,
        "running": cluster.running(service),
        "desired": cluster.desired(service),
        "stopped": service.stopped,
        "update": service.update_state,
        "level": level,
        "note": note,
    }


def _stacks(cluster: Cluster) -> list[Data]:
    current, last = cluster.current_releases, cluster.last_releases
    locked = cluster.locked(cluster.at)
    return [
        {
            "name": name,
            "release": current[name].number if name in current else None,
            "tag": current[name].tag if name in current else None,
            "last_verdict": last[name].verdict if name in last else None,
            "locked": bool(name) and name in locked,
        }
        for name in sorted({service.stack for service in cluster.services.values()})
    ]


def _problems(
    cluster: Cluster, nodes: Iterable[Node], services: Iterable[Service]
) -> Iterator[tuple[str, str]]:
    for node in nodes:
        if not node.up:
            yield "bad", f"{node.name} is down"
        elif node.reachable is False:
            yield "bad", f"the other managers cannot reach {node.name}"
        elif node.maintenance:
            yield "warn", f"{node.name} is in maintenance"
        elif node.availability != "active":
            yield "warn", f"{node.name} takes no new tasks ({node.availability})"
    for service in services:
        level, note = _trouble(cluster, service)
        if note:
            yield level, f"{service.name}: {note}"
