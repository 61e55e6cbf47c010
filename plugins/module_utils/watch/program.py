# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program that the timer starts once a minute on each node that has receivers.

Each node reports its own backups, and a manager that it finds no leader. The leader reports nodes,
routes and services, and sends the heartbeat. Its incidents are in the swarm, so the next leader
repeats no message.
"""

from __future__ import annotations

import base64
import json
import logging
import socket
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from functools import partial
from pathlib import Path

from ..backup import node_program
from ..edge.route_requests import Client
from ..edge.route_site import Site
from ..engine import commands, lock, private_files
from ..engine.client import REHEARSAL_LABEL, Engine
from ..engine.specs import update
from ..model.api import Api
from ..model.run_labels import labels_of
from ..results.delivery import deliver_to
from ..results.notifications import HEARTBEAT, NODE_FILE, Receiver, request
from ..stackfile.postgres_proxy import MEMBER
from . import problems
from .incidents import Observation, advanced
from .store import EMPTY, Store

NODE_INCIDENTS = Path("/var/lib/swarm-watch/incidents.json")
NODE_SPARE = Path("/run/swarm-watch-node.json")
CLUSTER_SPARE = Path("/run/swarm-watch-cluster.json")
CONFIG = "monsterstack-incidents"
LABEL = "monsterstack.swarm.incidents"
SECONDS = 10.0  # for a receiver
ROUTE_SECONDS = 15.0
POSTGRES_MINUTES = 10  # its status costs a second of processor time
LOG = logging.getLogger(__name__)


class Watch:
    """One look at the node and the cluster. A step that fails is logged, and ends no other."""

    def __init__(self, engine: Engine, receivers: Sequence[Receiver], now: float) -> None:
        self._engine, self._now = engine, int(now)
        self._heartbeats = [one for one in receivers if one.kind == HEARTBEAT]
        self._receivers = [one for one in receivers if one.kind != HEARTBEAT]
        self._failed: set[Receiver] = set()
        self._is_complete = True

    def run(self) -> bool:
        """Return whether every step has worked."""
        info: Api = {}
        nodes: Sequence[Api] = ()
        with self._step("The request to the engine"):
            info = self._engine.get("/info")
            if info["Swarm"]["ControlAvailable"]:
                nodes = self._engine.get("/nodes")
        leaders = (node["ID"] for node in nodes if (node.get("ManagerStatus") or {}).get("Leader"))
        leader = next(leaders, "")
        with self._step("The report of the node's problems"):
            self._watch_node(info.get("Name") or socket.gethostname(), info.get("Swarm"), leader)
        if leader and leader == info["Swarm"]["NodeID"]:
            with self._step("The report of the cluster's problems"):
                self._lead(nodes)
        return self._is_complete

    @contextmanager
    def _step(self, name: str) -> Iterator[None]:
        try:
            yield
        except Exception as error:
            LOG.error("%s has failed: %s: %s", name, type(error).__name__, error)
            self._is_complete = False

    def _check(
        self, subject: str, keys: Iterable[str], look: Callable[[], Observation]
    ) -> Observation:
        """Run a check whose keys begin with one of `keys`. If it fails, their incidents stay."""
        with self._step(f"The check of {subject}"):
            return look()
        return Observation(failed=tuple(keys))

    def _watch_node(self, name: str, swarm: Api | None, leader: str) -> None:
        seen = self._check("backups", node_program.JOBS, lambda: self._backups(name))
        seen |= self._check("PostgreSQL", problems.POSTGRES_RULES, lambda: self._postgres(name))
        seen |= problems.of_leader(name, swarm, leader)
        stored = EMPTY
        with self._step("Reading the node's incidents"), suppress(FileNotFoundError):
            stored = NODE_INCIDENTS.read_text("utf-8")
        self._report(seen, Store(stored, partial(private_files.write, NODE_INCIDENTS), NODE_SPARE))

    def _backups(self, node: str) -> Observation:
        names = node_program.JOBS if node_program.makes_backups() else ()
        return problems.of_backups(
            node, {job: node_program.status(job) for job in names}, self._now
        )

    def _postgres(self, node: str) -> Observation:
        is_due = self._now // 60 % POSTGRES_MINUTES == 0
        if not (is_due and (container := commands.container_of(MEMBER, must_be_healthy=True))):
            return problems.of_postgres(node, None)
        code, output, _errors = commands.run(
            ["timeout", "60", "docker", "exec", container, "pgcluster", "status"]
        )
        return problems.of_postgres(node, None if code else json.loads(output))

    def _lead(self, nodes: Sequence[Api]) -> None:
        configs = self._engine.get("/configs")
        # A rehearsal's heartbeat would hide the death of production.
        if any(REHEARSAL_LABEL in labels_of(config) for config in configs):
            return
        for receiver in self._heartbeats:
            self._deliver(receiver, {}, None)
        if self._receivers:
            self._watch_cluster(nodes, configs)

    def _watch_cluster(self, nodes: Sequence[Api], configs: Sequence[Api]) -> None:
        seen = self._check("nodes", ["node/"], lambda: problems.of_nodes(nodes))
        seen |= self._check("routes", ["route/"], self._routes)
        seen |= self._check("services", ["service/"], lambda: self._services(nodes))
        config = next((one for one in configs if LABEL in labels_of(one)), None)
        stored = labels_of(config)[LABEL] if config else EMPTY
        self._report(seen, Store(stored, partial(self._write_config, config), CLUSTER_SPARE))

    def _write_config(self, config: Api | None, text: str) -> None:
        labels = {"Labels": {LABEL: text}}
        if config:
            update(self._engine, f"/configs/{config['ID']}", lambda spec: spec | labels)
        else:
            data = base64.b64encode(CONFIG.encode()).decode()
            self._engine.post("/configs/create", {"Name": CONFIG, "Data": data, **labels})

    def _routes(self) -> Observation:
        services = self._engine.get("/services")
        off = {service["Spec"]["Name"] for service in services if problems.is_off(service)}
        site = Site.read(self._engine)
        routes = [route for route in site.routes if f"{route.stack}_{route.service}" not in off]
        with closing(Client(self._engine, None, ROUTE_SECONDS)) as client:
            return problems.of_routes(client.request_all(site, routes))

    def _services(self, nodes: Sequence[Api]) -> Observation:
        engine = self._engine
        services, tasks = engine.get("/services"), engine.get("/tasks")
        locked = [held.stack or "" for held in lock.find_all(engine) if held.end > self._now]
        return problems.of_services(services, tasks, nodes, locked, self._now)

    def _report(self, seen: Observation, store: Store) -> None:
        store.save(advanced(store.load(), seen, self._receivers, self._send, self._now))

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
    if not Watch(Engine(), receivers, time.time()).run():
        raise SystemExit(1)


if __name__ == "__main__":
    main()
