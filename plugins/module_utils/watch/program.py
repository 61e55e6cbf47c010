# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program that the timer starts once a minute on each node that has receivers.

Each node reports its own backups, disks and certificate, and a manager that it finds no leader. The
leader reports nodes, routes, services, scheduled jobs and the other certificates, and sends the
heartbeat. Its incidents are in the swarm, so the next leader repeats no message.
"""

from __future__ import annotations

import base64
import json
import logging
import socket
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from functools import cached_property, partial
from pathlib import Path

from ..backup import node_program
from ..diagnostics import disks, expiry
from ..edge import served_certificates
from ..edge.route_requests import Client
from ..edge.route_site import Site
from ..engine import background, commands, lock, private_files
from ..engine.client import REHEARSAL_LABEL, Engine
from ..engine.specs import update
from ..hosts.system import read
from ..jobs.state import find_jobs, image_of
from ..model.api import Api
from ..model.run_labels import labels_of
from ..results.delivery import deliver_to
from ..results.notifications import HEARTBEAT, NODE_FILE, Receiver, request
from ..stackfile import route_labels
from ..stackfile.postgres_proxy import MEMBER
from . import job_runs, problems, running_out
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
CERTIFICATE_MINUTES = 10  # each name costs two handshakes with each proxy
NODE_CERTIFICATE = "swarm/certificates/swarm-node.crt"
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
            self._watch_node(info, leader)
        if leader and leader == info["Swarm"]["NodeID"]:
            with self._step("The report of the cluster's problems"):
                self._lead(info["Swarm"], nodes)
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

    def _watch_node(self, info: Api, leader: str) -> None:
        name = info.get("Name") or socket.gethostname()
        seen = self._check("backups", node_program.JOBS, lambda: self._backups(name))
        seen |= self._check("PostgreSQL", problems.POSTGRES_RULES, lambda: self._postgres(name))
        seen |= self._check("disks", ["disk/"], lambda: self._disks(name, info))
        seen |= self._check(
            "its certificate", ["node-certificate/"], lambda: self._own_certificate(name, info)
        )
        seen |= self._check("work after releases", ["background/"], lambda: self._background(name))
        seen |= problems.of_leader(name, info.get("Swarm"), leader)
        stored = EMPTY
        with self._step("Reading the node's incidents"), suppress(FileNotFoundError):
            stored = NODE_INCIDENTS.read_text("utf-8")
        self._report(seen, Store(stored, partial(private_files.write, NODE_INCIDENTS), NODE_SPARE))

    def _backups(self, node: str) -> Observation:
        names = node_program.JOBS if node_program.makes_backups() else ()
        return problems.of_backups(
            node, {job: node_program.status(job) for job in names}, self._now
        )

    def _background(self, node: str) -> Observation:
        return problems.of_background(node, background.failed_subjects())

    def _postgres(self, node: str) -> Observation:
        is_due = self._now // 60 % POSTGRES_MINUTES == 0
        if not (is_due and (container := commands.container_of(MEMBER, must_be_healthy=True))):
            return problems.of_postgres(node, None)
        code, output, _errors = commands.run(
            ["timeout", "60", "docker", "exec", container, "pgcluster", "status"]
        )
        return problems.of_postgres(node, None if code else json.loads(output))

    def _disks(self, node: str, info: Api) -> Observation:
        # The system's paths come first, so a disk keeps its name while the engine does not respond.
        measured = disks.measure(*disks.SYSTEM, *(disks.engine_folders(info) if info else ()))
        return running_out.of_disks(node, measured) | Observation(failed=() if info else ("disk/",))

    def _own_certificate(self, node: str, info: Api) -> Observation:
        if not info:
            return Observation(failed=("node-certificate/",))
        pem = read(Path(info["DockerRootDir"], NODE_CERTIFICATE)) or ""
        return running_out.of_node_certificate(node, pem, self._now)

    def _lead(self, swarm: Api, nodes: Sequence[Api]) -> None:
        configs = self._engine.get("/configs")
        # A rehearsal's heartbeat would hide the death of production.
        if any(REHEARSAL_LABEL in labels_of(config) for config in configs):
            return
        for receiver in self._heartbeats:
            self._deliver(receiver, {}, None)
        if self._receivers:
            self._watch_cluster(swarm, nodes, configs)

    def _watch_cluster(self, swarm: Api, nodes: Sequence[Api], configs: Sequence[Api]) -> None:
        seen = self._check("nodes", ["node/"], lambda: problems.of_nodes(nodes))
        seen |= self._check("routes", ["route/"], self._routes)
        seen |= self._check("services", ["service/"], lambda: self._services(nodes))
        seen |= self._check("releases", ["release/"], lambda: problems.of_releases(configs))
        seen |= self._check("scheduled jobs", ["job/"], lambda: self._jobs(configs))
        seen |= self._check("the swarm's CA", ["swarm-ca"], lambda: self._swarm_ca(swarm))
        # These stay out of PostgreSQL's minute.
        is_due = self._now // 60 % CERTIFICATE_MINUTES == CERTIFICATE_MINUTES // 2
        for subject, prefix, look in (
            ("the edge's certificates", "certificate/", self._edge_certificates),
            ("the registries' certificates", "registry-", self._registry_certificates),
        ):
            seen |= (
                self._check(subject, [prefix], look) if is_due else Observation(failed=(prefix,))
            )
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

    @cached_property
    def _all_services(self) -> list[Api]:
        return list(self._engine.get("/services"))

    @cached_property
    def _locks(self) -> list[lock.Lock]:
        return list(lock.find_all(self._engine))

    @cached_property
    def _site(self) -> Site:
        return Site.read(self._engine)

    def _routes(self) -> Observation:
        off = {one["Spec"]["Name"] for one in self._all_services if problems.is_off(one)}
        site = self._site
        routes = [route for route in site.routes if f"{route.stack}_{route.service}" not in off]
        with closing(Client(self._engine, None, ROUTE_SECONDS)) as client:
            return problems.of_routes(client.request_all(site, routes))

    def _services(self, nodes: Sequence[Api]) -> Observation:
        services, tasks = self._all_services, self._engine.get("/tasks")
        locked = [held.stack or "" for held in self._locks if held.end > self._now]
        return problems.of_services(services, tasks, nodes, locked, self._now)

    def _jobs(self, configs: Sequence[Api]) -> Observation:
        jobs = find_jobs(self._all_services, configs, self._locks, self._now)
        return job_runs.of_jobs(jobs, self._now)

    def _swarm_ca(self, swarm: Api) -> Observation:
        trust = (swarm.get("Cluster") or {}).get("TLSInfo") or {}
        return running_out.of_swarm_ca(trust.get("TrustRoot", ""), self._now)

    def _edge_certificates(self) -> Observation:
        if not self._site.has_edge:
            return Observation()
        rules = [
            rule
            for service in self._all_services
            for rule in route_labels.rules_of(labels_of(service)).values()
        ]
        hosts = route_labels.hosts_of(rules) + route_labels.wildcards_of(rules)
        served = served_certificates.read_all(hosts, {at: at for at, _port in self._site.proxies})
        return running_out.of_edge(hosts, served, self._now)

    def _registry_certificates(self) -> Observation:
        specs = [service["Spec"] for service in self._all_services]
        images = [image_of(spec) for spec in specs if "ContainerSpec" in spec["TaskTemplate"]]
        used = {
            name: found
            for name, found in expiry.read_registry_certificates().items()
            if any(expiry.is_in_registry(image, name) for image in images)
        }
        return running_out.of_registries(used, self._now)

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
