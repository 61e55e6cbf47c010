# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A node's part in the repair of lost endpoints: report its networks, or stop one of its tasks.

The leader calls `respond` for its own node. On other nodes this file is the program of a task.
"""

from __future__ import annotations

import json
import re
import sys
import time
from dataclasses import asdict, dataclass, field

from ..engine.client import Engine, EngineError, epoch
from ..model.networks import parse_services, task_ids
from ..postgres import quorum as postgres_quorum

TASK_LABEL = "com.docker.swarm.task.id"
# A node that has joined a network exchanges all endpoints with a peer every 30 s.
JOINED_SECONDS = 45
# The engine names an anonymous volume so. A service's spec lacks those of the image's VOLUME.
_ANONYMOUS = re.compile("[0-9a-f]{64}")


@dataclass(frozen=True)
class Stop:
    """An order to stop a task. It expires, because a node may receive it late."""

    service: str
    container: str
    expires: float
    grace_seconds: int  # Swarm does not store the grace period in the container.


@dataclass
class View:
    """A node's response. Networks and tasks are IDs, and peers are addresses."""

    node: str
    address: str
    healthy: list[str] = field(default_factory=list)  # its own tasks
    endpoints: dict[str, list[str]] = field(default_factory=dict)  # the tasks in each network
    peers: dict[str, list[str]] = field(default_factory=dict)
    refusal: str = ""  # why it did not stop a task
    with_anonymous_volume: list[str] = field(default_factory=list)  # of its own tasks


def respond(engine: Engine, order: Stop | None = None) -> View:
    """Carry out an order, or report the node's networks if there is none. Raises EngineError."""
    info = engine.get("/info")
    view = View(info["Swarm"]["NodeID"], info["Swarm"]["NodeAddr"])
    if order:
        view.refusal = _stop(engine, order, info["Name"])
        return view
    # Health is read first, because Docker adds an endpoint after its task has turned healthy.
    wanted = {"label": [TASK_LABEL], "health": ["healthy", "none"], "status": ["running"]}
    containers = engine.get("/containers/json", filters=wanted)
    view.healthy = [container["Labels"][TASK_LABEL] for container in containers]
    view.with_anonymous_volume = [
        container["Labels"][TASK_LABEL]
        for container in containers
        if any(_ANONYMOUS.fullmatch(one.get("Name") or "") for one in container.get("Mounts") or ())
    ]
    for listed in engine.get("/networks", filters={"driver": ["overlay"]}):
        network = engine.find(f"/networks/{listed['Id']}", verbose="true") or {}
        # A manager also lists the networks that it has not joined. Those have no peers.
        if network.get("Peers") and epoch(network["Created"]) < time.time() - JOINED_SECONDS:
            services = parse_services(network).values()
            view.endpoints[listed["Id"]] = [task for one in services for task in task_ids(one)]
            view.peers[listed["Id"]] = [peer["IP"] for peer in network["Peers"]]
    return view


def _stop(engine: Engine, order: Stop, hostname: str) -> str:
    if refusal := postgres_quorum.refuse_stop(engine, order.service, hostname):
        return refusal
    if time.time() > order.expires:
        return "its node responded too late"
    try:
        path = f"/containers/{order.container}/stop"
        engine.raw("POST", path, query={"t": str(order.grace_seconds)}, timeout=5)
    except EngineError as error:
        # The engine sees the task's grace period through, also after the request has timed out.
        if error.status:
            raise
    return ""


if __name__ == "__main__":
    given = Stop(**json.loads(sys.argv[1])) if sys.argv[1:] else None
    # Docker's logs split long lines, so each value gets a line of its own.
    json.dump(asdict(respond(Engine(), given)), sys.stdout, indent=0)
    sys.stdout.write("\n")
