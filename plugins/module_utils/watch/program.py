# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program that the timer starts once a minute on each node that has receivers.

Each node reports its own backups. The leader reports routes and services, and sends the heartbeat.
Its incidents are in the swarm, so the next leader repeats no message.
"""

from __future__ import annotations

import base64
import json
import logging
import time
from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import asdict
from pathlib import Path

from ..backup import node_program
from ..edge.route_requests import Client
from ..edge.route_site import Site
from ..engine import commands, lock, private_files
from ..engine.client import REHEARSAL_LABEL, Engine, EngineError
from ..engine.specs import update
from ..model.api import Api
from ..model.run_labels import labels_of
from ..results.delivery import deliver_to
from ..results.notifications import HEARTBEAT, NODE_FILE, Receiver, request
from ..stackfile.postgres_proxy import MEMBER
from . import problems
from .incidents import Incident, Observation, advanced

NODE_INCIDENTS = Path("/var/lib/swarm-watch/incidents.json")
CONFIG = "monsterstack-incidents"
LABEL = "monsterstack.swarm.incidents"
SECONDS = 10.0  # for a receiver
ROUTE_SECONDS = 15.0
POSTGRES_MINUTES = 10  # its status costs a second of processor time
LOG = logging.getLogger(__name__)


class Watch:
    """One look at the node and the cluster. Its methods raise EngineError."""

    def __init__(self, engine: Engine, receivers: Sequence[Receiver], now: float) -> None:
        self._engine, self._now = engine, int(now)
        self._heartbeats = [one for one in receivers if one.kind == HEARTBEAT]
        self._receivers = [one for one in receivers if one.kind != HEARTBEAT]
        self._failed: set[Receiver] = set()

    def run(self) -> None:
        info = self._engine.get("/info")
        self._watch_node(info["Name"])
        if not info["Swarm"]["ControlAvailable"]:
            return
        nodes = self._engine.get("/nodes")
        leaders = [node["ID"] for node in nodes if (node.get("ManagerStatus") or {}).get("Leader")]
        if info["Swarm"]["NodeID"] not in leaders:
            return
        configs = self._engine.get("/configs")
        # A rehearsal's heartbeat would hide the death of production.
        if any(REHEARSAL_LABEL in labels_of(config) for config in configs):
            return
        for receiver in self._heartbeats:
            self._deliver(receiver, {}, None)
        if self._receivers:
            self._watch_cluster(nodes, configs)

    def _watch_node(self, name: str) -> None:
        names = node_program.JOBS if node_program.makes_backups() else ()
        jobs = {job: node_program.status(job) for job in names}
        seen = problems.of_backups(name, jobs, self._now) | self._postgres(name)
        before = NODE_INCIDENTS.read_text("utf-8") if NODE_INCIDENTS.exists() else "{}"
        if (after := self._advanced(before, seen)) != before:
            private_files.write(NODE_INCIDENTS, after)

    def _postgres(self, node: str) -> Observation:
        is_due = self._now // 60 % POSTGRES_MINUTES == 0
        if not (is_due and (container := commands.container_of(MEMBER, must_be_healthy=True))):
            return problems.of_postgres(node, None)
        code, output, _errors = commands.run(
            ["timeout", "60", "docker", "exec", container, "pgcluster", "status"]
        )
        return problems.of_postgres(node, None if code else json.loads(output))

    def _watch_cluster(self, nodes: Sequence[Api], configs: Sequence[Api]) -> None:
        seen = self._cluster(nodes)
        stored = next((config for config in configs if LABEL in labels_of(config)), None)
        before = labels_of(stored)[LABEL] if stored else "{}"
        if (after := self._advanced(before, seen)) == before:
            return
        labels = {"Labels": {LABEL: after}}
        if stored:
            update(self._engine, f"/configs/{stored['ID']}", lambda spec: spec | labels)
        else:
            data = base64.b64encode(CONFIG.encode()).decode()
            self._engine.post("/configs/create", {"Name": CONFIG, "Data": data, **labels})

    def _cluster(self, nodes: Sequence[Api]) -> Observation:
        engine = self._engine
        services, tasks = engine.get("/services"), engine.get("/tasks")
        locked = [held.stack or "" for held in lock.find_all(engine) if held.end > self._now]
        off = {service["Spec"]["Name"] for service in services if problems.is_off(service)}
        site = Site.read(engine)
        routes = [route for route in site.routes if f"{route.stack}_{route.service}" not in off]
        with closing(Client(engine, None, ROUTE_SECONDS)) as client:
            responses = problems.of_routes(client.request_all(site, routes))
        return responses | problems.of_services(services, tasks, nodes, locked, self._now)

    def _advanced(self, stored: str, seen: Observation) -> str:
        incidents = {key: Incident(**fields) for key, fields in json.loads(stored).items()}
        result = advanced(incidents, seen, self._receivers, self._send, self._now)
        return json.dumps({key: asdict(one) for key, one in result.items()}, sort_keys=True)

    def _send(self, receiver: Receiver, event: Api) -> bool:
        LOG.info("%s, to the %s", event["title"], receiver)
        message = request(receiver, event)
        return message is None or self._deliver(receiver, *message)

    def _deliver(self, receiver: Receiver, headers: Mapping[str, str], body: bytes | None) -> bool:
        """A receiver that has failed gets its other messages in the next minute."""
        if receiver in self._failed:
            return False
        if problem := deliver_to(receiver.url, headers, body, SECONDS):
            LOG.error("The %s was not notified: %s.", receiver, problem)
            self._failed.add(receiver)
        return not problem


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    lists = json.loads(Path(NODE_FILE).read_text("utf-8")).values()
    receivers = [Receiver(**fields) for entries in lists for fields in entries]
    try:
        Watch(Engine(), receivers, time.time()).run()
    except EngineError as error:
        raise SystemExit(f"The cluster cannot be checked: {error}") from None


if __name__ == "__main__":
    main()
