"""Swarm's own metrics for Prometheus. docs/map.md lists them."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Sequence

from flask import Flask, Response
from prometheus_client import CONTENT_TYPE_PLAIN_0_0_4, CollectorRegistry, generate_latest
from prometheus_client.core import Metric
from prometheus_client.registry import Collector

from . import certificates
from .model import Cluster, image_parts
from .poller import Poller, State

# Without an answer the last picture is exported this long: it bridges an election.
STALE_SECONDS = 30.0
# Maintenance of the only manager takes the API away; alerts must stay silent through it.
PLANNED_SECONDS = 600.0
PROBE_SECONDS = 60.0

NODE_STATES = ("ready", "down", "unknown", "disconnected")
AVAILABILITIES = ("active", "pause", "drain")
UPDATE_STATES = (
    *("none", "updating", "paused", "completed"),
    *("rollback_started", "rollback_paused", "rollback_completed"),
)
# Names without the prefix swarm_.
HELP = {
    "api_up": "Whether the last poll of Docker's API succeeded.",
    "quorum_lost": "Whether a manager's engine answers but its Swarm does not.",
    "last_success_timestamp_seconds": "Time of the last successful poll.",
    "planned_work": "Whether a node is in maintenance or the cluster is locked.",
    "lock_held": "A playbook holds this lock.",
    "managers": "Members of the Raft.",
    "managers_reachable": "Managers that the leader reaches.",
    "quorum_margin": "How many more managers may fail.",
    "node_info": "Role, zone, address and engine version of a node.",
    "node_up": "0 if Swarm says that the node is down.",
    "node_state": "1 for the node's state.",
    "node_availability": "1 for the node's availability.",
    "node_maintenance": "Whether a playbook has the node in maintenance.",
    "node_leader": "Whether the manager is the leader.",
    "node_manager_reachable": "Whether the leader reaches the manager.",
    "node_tasks_running": "Running tasks on the node.",
    "node_cpus": "CPUs of the node.",
    "node_memory_bytes": "Memory of the node.",
    "node_reserved_cpus": "CPUs that running tasks reserve.",
    "node_reserved_memory_bytes": "Memory that running tasks reserve.",
    "service_info": "Mode, image and tag of a service.",
    "service_replicas_desired": "Tasks that should run.",
    "service_replicas_running": "Tasks that run on a node that is not down.",
    "service_tasks_pending": "Tasks for which no node is found.",
    "service_stopped": "Whether stop.yml stopped the service.",
    "service_update_state": "1 for the state of the service's last update.",
    "service_task_failures_total": "Tasks that failed, were rejected or exited by themselves.",
    "service_limit_cpus": "CPU limit of one task.",
    "service_limit_memory_bytes": "Memory limit of one task.",
    "release_info": "The newest release that converged.",
    "release_timestamp_seconds": "When the current release was recorded.",
    "last_release_info": "The newest release, whatever its verdict.",
    "last_release_timestamp_seconds": "When the newest release was recorded.",
    "ca_expiry_timestamp_seconds": "When the Swarm's root CA expires.",
    "certificate_expiry_timestamp_seconds": "When the certificate that the edge shows expires.",
    "certificate_start_timestamp_seconds": "Since when that certificate is valid.",
    "certificate_probe_success": "Whether the TLS handshake with the edge succeeded.",
}

Sample = tuple[str, dict[str, str], float]


def samples(state: State, shown: Sequence[certificates.Shown], now: float) -> Iterator[Sample]:
    """All that is exported, as (name without prefix, labels, value)."""
    cluster = state.cluster
    yield "api_up", {}, bool(cluster and not state.error)
    yield "quorum_lost", {}, state.no_quorum
    yield "last_success_timestamp_seconds", {}, cluster.at if cluster else 0
    if cluster and now - cluster.at < PLANNED_SECONDS:
        yield from _planned(cluster)
    else:
        yield "planned_work", {}, 0
    if cluster and now - cluster.at < STALE_SECONDS:
        yield from _nodes(cluster)
        yield from _services(cluster, state)
        yield from _releases(cluster)
    for one in shown:
        labels = {"host": one.host, "node": one.node}
        yield "certificate_probe_success", labels, one.validity is not None
        if one.validity:
            yield "certificate_start_timestamp_seconds", labels, one.validity[0]
            yield "certificate_expiry_timestamp_seconds", labels, one.validity[1]


def _planned(cluster: Cluster) -> Iterator[Sample]:
    locked, nodes = cluster.locked(cluster.at), cluster.nodes.values()
    yield "planned_work", {}, "" in locked or any(node.maintenance for node in nodes)
    for stack in sorted(locked):
        yield "lock_held", {"scope": "stack" if stack else "cluster", "stack": stack}, 1
    for node in nodes:
        yield "node_maintenance", {"node": node.name, "node_id": node.id}, node.maintenance


def _nodes(cluster: Cluster) -> Iterator[Sample]:
    yield "managers", {}, cluster.managers
    yield "managers_reachable", {}, cluster.reachable
    yield "quorum_margin", {}, cluster.margin
    if expiry := certificates.ca_expiry(cluster):
        yield "ca_expiry_timestamp_seconds", {}, expiry
    for node in cluster.nodes.values():
        own = {"node": node.name, "node_id": node.id}
        about = {"role": node.role, "zone": node.zone, "address": node.address}
        yield "node_info", {**own, **about, "engine_version": node.engine}, 1
        yield "node_up", own, node.up
        for one in NODE_STATES:
            yield "node_state", {**own, "state": one}, node.state == one
        for one in AVAILABILITIES:
            yield "node_availability", {**own, "availability": one}, node.availability == one
        if node.reachable is not None:
            yield "node_leader", own, node.leader
            yield "node_manager_reachable", own, node.reachable
        cpus, memory = cluster.reserved(node)
        yield "node_tasks_running", own, len(cluster.running_on[node.id])
        yield "node_cpus", own, node.cpus
        yield "node_memory_bytes", own, node.memory
        yield "node_reserved_cpus", own, cpus
        yield "node_reserved_memory_bytes", own, memory


def _services(cluster: Cluster, state: State) -> Iterator[Sample]:
    for service in cluster.services.values():
        own = {"stack": service.stack, "service": service.name}
        image, tag = image_parts(service.image)
        yield "service_info", {**own, "mode": service.mode, "image": image, "tag": tag}, 1
        if not service.is_job:
            yield "service_replicas_desired", own, cluster.desired(service)
            yield "service_replicas_running", own, cluster.running(service)
        yield "service_tasks_pending", own, len(cluster.pending(service))
        yield "service_stopped", own, service.stopped
        for one in UPDATE_STATES:
            yield "service_update_state", {**own, "state": one}, service.update_state == one
        yield "service_task_failures_total", own, state.failures.get(service.id, 0)
        if service.limit_cpus:
            yield "service_limit_cpus", own, service.limit_cpus
        if service.limit_memory:
            yield "service_limit_memory_bytes", own, service.limit_memory


def _releases(cluster: Cluster) -> Iterator[Sample]:
    for stack, one in cluster.current_releases.items():
        yield "release_info", {"stack": stack, "number": str(one.number), "tag": one.tag}, 1
        yield "release_timestamp_seconds", {"stack": stack}, one.when
    for stack, one in cluster.last_releases.items():
        about = {"number": str(one.number), "tag": one.tag, "verdict": one.verdict}
        yield "last_release_info", {"stack": stack, **about}, 1
        yield "last_release_timestamp_seconds", {"stack": stack}, one.when


class Exporter(Collector):
    """Exports what the poller has; a scrape never waits for Docker."""

    def __init__(self, poller: Poller) -> None:
        self._poller = poller
        self._shown: list[certificates.Shown] = []

    def collect(self) -> Iterable[Metric]:
        families: dict[str, Metric] = {}
        for name, labels, value in samples(self._poller.state, self._shown, time.time()):
            if name not in families:
                kind = "counter" if name.endswith("_total") else "gauge"
                families[name] = Metric(f"swarm_{name.removesuffix('_total')}", HELP[name], kind)
            families[name].add_sample(f"swarm_{name}", labels, float(value))
        return families.values()

    def watch_certificates(self, port: int, seconds: float) -> None:
        """Probe the edge for ever: when names or nodes change, and once a minute."""
        known, due = None, 0.0
        while True:
            cluster = self._poller.state.cluster
            wanted = certificates.targets(cluster) if cluster else []
            if wanted != known or time.monotonic() > due:
                self._shown = certificates.probe(wanted, port)
                known, due = wanted, time.monotonic() + PROBE_SECONDS
            time.sleep(seconds)


def create_app(exporter: Exporter) -> Flask:
    """/metrics and /healthz."""
    app = Flask(__name__, static_folder=None)
    registry = CollectorRegistry()
    registry.register(exporter)

    @app.get("/metrics")
    def metrics() -> Response:
        return Response(generate_latest(registry), content_type=CONTENT_TYPE_PLAIN_0_0_4)

    @app.get("/healthz")
    def healthz() -> str:
        # Healthy without a quorum too: Swarm could not replace the task that has to report it.
        return "ok\n"

    return app
