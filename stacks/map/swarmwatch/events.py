"""Recent events: what the Swarm remembers, and what differs between two polls."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from .model import Cluster, image_parts

VERDICT_LEVELS = {"converged": "good", "rolled_back": "warn", "pending": "warn"}
UPDATE_LEVELS = {"paused": "bad", "rollback_paused": "bad", "completed": "good"}


@dataclass(frozen=True)
class Event:
    """`level` is good, warn or bad; `when` is in seconds since 1970."""

    when: float
    level: str
    subject: str
    what: str
    detail: str = ""


def remembered(cluster: Cluster) -> Iterator[Event]:
    """Releases, and for each service its last update and its last failure."""
    for one in cluster.releases:
        level, verdict = VERDICT_LEVELS.get(one.verdict, "bad"), one.verdict.replace("_", " ")
        yield Event(one.when, level, f"{one.stack} {one.tag}", verdict, f"release {one.number}")
    for service in cluster.services.values():
        if (state := service.update_state) != "none":
            when = max(service.update_started, service.update_completed)
            what = (
                f"update {state}" if state in ("paused", "completed") else state.replace("_", " ")
            )
            tag = f"to {image_parts(service.image)[1]}"
            yield Event(when, UPDATE_LEVELS.get(state, "warn"), service.name, what, tag)
        if failed := list(filter(cluster.has_failed, cluster.tasks_of[service.id])):
            task = max(failed, key=lambda one: one.since)
            node = cluster.nodes[task.node].name if task.node in cluster.nodes else "a removed node"
            more = f"; {len(failed) - 1} more before it" if len(failed) > 1 else ""
            detail = f"on {node}: {task.reason or 'it exited by itself'}{more}"
            yield Event(task.since, "bad", service.name, "task failed", detail)


def changes(before: Cluster, now: Cluster) -> Iterator[Event]:
    """What Swarm keeps no record of."""
    for node in now.nodes.values():
        if not (old := before.nodes.get(node.id)):
            yield Event(now.at, "good", node.name, "joined")
            continue
        if node.up != old.up:
            yield Event(
                now.at, "good" if node.up else "bad", node.name, "up" if node.up else "down"
            )
        if node.availability != old.availability:
            level = "good" if node.availability == "active" else "warn"
            detail = "maintenance" if node.maintenance else ""
            yield Event(now.at, level, node.name, node.availability, detail)
        if node.leader and not old.leader:
            yield Event(now.at, "warn", node.name, "elected leader")
    for gone in before.nodes.keys() - now.nodes.keys():
        yield Event(now.at, "warn", before.nodes[gone].name, "removed")
    for service in now.services.values():
        if not (was := before.services.get(service.id)):
            yield Event(now.at, "good", service.name, "created")
        elif service.stopped != was.stopped:
            yield Event(now.at, "good", service.name, "stopped" if service.stopped else "started")
        elif service.replicas != was.replicas:
            detail = f"from {was.replicas} to {service.replicas}"
            yield Event(now.at, "good", service.name, "scaled", detail)
    for gone in before.services.keys() - now.services.keys():
        yield Event(now.at, "warn", before.services[gone].name, "removed")
