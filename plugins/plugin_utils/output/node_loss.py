# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report what stops if a node dies. diagnostics/impact.py finds the causes; this adds remedies."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum

from ...module_utils.diagnostics.impact import Cause, Impact
from ...module_utils.model import bundled
from ...module_utils.model.api import Api
from ...module_utils.stackfile.relay import RELAY


class Outcome(Enum):
    """What becomes of a service, worst first. doctor.json has the values."""

    STOPS = "stops"
    RESTARTS_EMPTY = "restarts_empty"
    RESTARTS = "restarts"


MORE_MANAGERS = "Keep three managers running: docs/three-servers.md."
REMEDIES = {
    Cause.NO_NODE: "Let a second node meet its constraints.",
    Cause.NO_QUORUM: MORE_MANAGERS,
    Cause.NO_RESTART: "Set deploy.restart_policy.condition to any.",
    Cause.NO_CAPACITY: "Add a node, or lower the reservations.",
    Cause.LOCAL_DATA: "Pin its volume, or use shared storage: docs/storage.md.",
    Cause.ONE_NODE: "Run it on two nodes, with two or more replicas.",
    Cause.NO_MAJORITY: "Get three members into service: docs/postgres.md.",
}
PINNED_REMEDY = (
    "Its data is only there, so do not move or copy its node's labels. For files, give the volume "
    "`shared: true` in definition.yml, and run `monsterstack volume move VOLUME shared` "
    "(docs/storage.md). A database needs replicas instead (docs/postgres.md)."
)
REGISTRY_REMEDY = "Only new images need it. To avoid that, use registry_mode: external."
_RESTARTS = {Cause.LOCAL_DATA: Outcome.RESTARTS_EMPTY, Cause.ONE_NODE: Outcome.RESTARTS}
_VERBS = {
    Outcome.STOPS: "stops",
    Outcome.RESTARTS_EMPTY: "restarts without data",
    Outcome.RESTARTS: "restarts",
}


@dataclass(frozen=True)
class Outage:
    """A service that a node's failure interrupts, as doctor.json has it."""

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


def estimate(
    topology: Api, name_of: Callable[[str], str], voters: Mapping[str, bool] | None = None
) -> list[NodeLoss]:
    """Return the effects for each live node, from swarm_info's `topology` and etcd's `voters`."""
    impact, losses = Impact(topology, voters), []
    for node_id in impact.nodes:
        causes = dict(impact.find_outages(node_id))
        outages = [
            Outage(service, outcome.value, cause.value, _remedy(service, cause, impact))
            for outcome in Outcome
            for service, cause in sorted(causes.items())
            if _RESTARTS.get(cause, Outcome.STOPS) is outcome
        ]
        losses.append(NodeLoss(name_of(node_id), impact.loses_quorum(node_id), outages))
    return sorted(losses, key=lambda loss: loss.node)


def _remedy(service: str, cause: Cause, impact: Impact) -> str:
    stack, _underscore, name = service.rpartition("_")
    if service == "registry":
        return REGISTRY_REMEDY
    if name == RELAY:
        return bundled.EDGE_REMEDY
    if cause is Cause.NO_MAJORITY:
        return REMEDIES[cause]
    is_pinned = cause is Cause.NO_NODE and impact.has_local_data(service)
    usual = PINNED_REMEDY if is_pinned else REMEDIES[cause]
    return bundled.describe(stack).outage_remedies.get(name, usual)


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
            effect = f"{_VERBS[Outcome(outage.outcome)]} ({outage.cause}). {outage.remedy}"
            services.setdefault(effect, []).append(outage.service)
        output += [f"    {', '.join(names)}: {effect}" for effect, names in services.items()]
    if harmless:
        output.append(f"If {' or '.join(harmless)} dies, every service keeps running.")
    return output
