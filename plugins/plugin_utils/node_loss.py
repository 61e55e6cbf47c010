# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reports what stops if a node dies. The map's code makes the estimate, and this adds remedies."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

MORE_MANAGERS = "Keep three managers running: docs/nodes.md."
# The keys are the causes in stacks/map/swarmwatch/impact.py.
REMEDIES = {
    "no other node may run it": (
        "Let a second node meet its constraints. Files then need shared storage "
        "(docs/storage.md), and a database needs replicas (docs/postgres.md)."
    ),
    "without a quorum nothing is rescheduled": MORE_MANAGERS,
    "its restart policy is none": "Set deploy.restart_policy.condition to any.",
    "no other node has room for its reservation": "Add a node, or lower the reservations.",
    "its data stays on this node": "Pin its volume, or use shared storage: docs/storage.md.",
    "down until another node has started it": "Run it on two nodes, with two or more replicas.",
}
SERVICE_REMEDIES = {
    "registry": "Only new images need it. To avoid that, use registry_mode: external.",
    **dict.fromkeys(("postgres_member", "postgres_etcd"), "Run three members: docs/postgres.md."),
    **dict.fromkeys(
        ("monitoring_watchdog", "monitoring_watchdog-alertmanager"),
        "Prometheus itself reports this failure.",
    ),
    **dict.fromkeys(
        (f"monitoring_{name}" for name in ("prometheus", "alertmanager", "swarm", "grafana")),
        "With WATCHDOG: true in monitoring_env, another node reports this failure.",
    ),
}
EDGE_SERVICES = ("proxy", "socket", "files", "pages")
_VERBS = {"stops": "stops", "restarts_empty": "restarts without data", "restarts": "restarts"}


@dataclass(frozen=True)
class Outage:
    """A service that a node's failure interrupts. `outcome` is one of the map's."""

    service: str
    outcome: str
    cause: str
    remedy: str


@dataclass(frozen=True)
class NodeLoss:
    """The effects of one node's failure, worst first."""

    node: str
    loses_quorum: bool
    outages: list[Outage]


def estimate(topology: Mapping[str, Any], name_of: Callable[[str], str]) -> list[NodeLoss]:
    """Return the effects for each live node, from swarm_info's `topology`."""
    # The import is local, because ansible-test loads the plugins without the stacks.
    from ...stacks.map.swarmwatch import impact, model

    cluster = model.Cluster(
        at=0,
        nodes={node["ID"]: model.read_node(node) for node in topology["nodes"]},
        services={service["ID"]: model.read_service(service) for service in topology["services"]},
        tasks=tuple(map(model.read_task, topology["tasks"])),
    )
    estimator, losses = impact.Impact(cluster), []
    for node in (node for node in cluster.nodes.values() if node.up):
        outages = [
            Outage(
                effect.service,
                effect.outcome,
                effect.text,
                _remedy(effect.service, effect.text),
            )
            for effect in estimator.effects(node)
            if effect.outcome != "continues"
        ]
        losses.append(NodeLoss(name_of(node.id), estimator.loses_quorum(node), outages))
    return sorted(losses, key=lambda loss: loss.node)


def _remedy(service: str, cause: str) -> str:
    stack, _underscore, name = service.rpartition("_")
    if name == "edge-relay" or (stack == "edge" and name in EDGE_SERVICES):
        return "The sites behind the edge need them. Add managers and a virtual IP: docs/edge.md."
    return SERVICE_REMEDIES.get(service) or REMEDIES[cause]


def lines(losses: Sequence[NodeLoss]) -> list[str]:
    """Return the estimate as text. Services with the same cause and remedy share a line."""
    if len(losses) == 1:
        return [f"If {losses[0].node} dies, everything stops. {MORE_MANAGERS}"]
    output, harmless = [], []
    for loss in losses:
        if not (loss.outages or loss.loses_quorum):
            harmless.append(loss.node)
            continue
        output.append(f"If {loss.node} dies:")
        if loss.loses_quorum:
            output.append(f"    The quorum is lost, so Swarm replaces no task. {MORE_MANAGERS}")
        services: dict[str, list[str]] = {}
        for outage in loss.outages:
            effect = f"{_VERBS[outage.outcome]} ({outage.cause}). {outage.remedy}"
            services.setdefault(effect, []).append(outage.service)
        output += [f"    {', '.join(names)}: {effect}" for effect, names in services.items()]
    if harmless:
        output.append(f"If {' or '.join(harmless)} dies, every service keeps running.")
    return output
