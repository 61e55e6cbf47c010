"""For the suite `cluster`: its stack `shop`, clients of it, and steps that its tests share."""

from __future__ import annotations

import json
import math
import shutil
import threading
import time
import uuid
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from tests.machines import health
from tests.machines.cluster import PROJECT, Cluster, Node, Run, cluster, extra, until
from tests.machines.life import leader, listed, node_of

SUITE = "cluster"
STACKS = PROJECT / "molecule/cluster/stacks"
WEB, STORE = "shop_web", "shop_store"
PORT, REPLICAS = 5100, 3
PIN = "monsterstack.shop"
DATA = "/var/lib/docker/volumes/shop_data/_data"
REGISTRY_DATA = "/var/lib/docker/volumes/registry_data/_data"
AUTOLOCK = "swarm/EncryptionConfig/AutoLockManagers"

# Each takes one to four minutes.
rare = pytest.mark.sampled(2, "rare")


class Clients:
    """Requests for the page through these nodes, while the block runs.

    Times are seconds since the block began.
    """

    RATE = 10

    def __init__(self, nodes: Iterable[Node]) -> None:
        addresses = [node.address for node in nodes]
        self._shots = probe.schedule(self.RATE, 1800, addresses)
        self._samples: list[probe.Sample] = []
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._ask, daemon=True)

    def __enter__(self) -> Clients:
        self._started = time.monotonic()
        self._thread.start()
        self.go_on(2)
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _ask(self) -> None:
        people = probe.Visitors(Ways(PORT, None), {"contains": "hello"}, timeout=5)
        probe.run(self._shots, people.shoot, self._samples.append, self._over.is_set)
        people.close()

    def now(self) -> float:
        return time.monotonic() - self._started

    def go_on(self, seconds: float = 5) -> None:
        """Waits until the requests of so many further seconds have ended."""
        since, count = self.now(), seconds * self.RATE
        until(lambda: sum(one.at >= since for one in self._samples) >= count, seconds + 60)

    def lost(self, since: float = 0, before: float = math.inf) -> list[probe.Sample]:
        """The failed requests that were sent in this time; fails the test if none was sent."""
        sent = [one for one in self._samples if since <= one.at < before]
        assert sent
        return [one for one in sent if one.kind != "ok"]

    def figures(self) -> dict[str, int]:
        return {"requests": len(self._samples), "failed": len(self.lost())}


# Nodes


def data_worker() -> Node:
    return cluster().node("w1")


def spare_worker() -> Node:
    """The worker without data."""
    return cluster().node("w2")


def spare_manager() -> Node:
    """A manager that neither leads nor has the registry."""
    busy = (leader(), node_of("registry"))
    return next(node for node in reversed(cluster().managers) if node not in busy)


def without(victim: Node) -> list[Node]:
    """The other nodes; the first one is a manager."""
    return [node for node in cluster().nodes if node != victim]


def inspect(node: Node, through: Node | None = None) -> dict[str, Any]:
    manager = through or cluster().managers[0]
    found: dict[str, Any] = manager.docker(f"node inspect {node.name}")[0]
    return found


def members(through: Node) -> dict[str, tuple[str, str, dict[str, str]]]:
    """Host name, role and labels of each node, by its ID."""
    return {
        one["ID"]: (one["Description"]["Hostname"], one["Spec"]["Role"], one["Spec"]["Labels"])
        for one in through.docker("node inspect $(docker node ls -q)")
    }


def swarm_state(node: Node) -> str:
    return node.run("docker info --format '{{.Swarm.LocalNodeState}}'").strip()


def engine_starts() -> dict[str, str]:
    """By node, a text that changes when its engine restarts."""
    return {node.name: node.run("stat -c %y /run/docker.pid") for node in cluster().nodes}


def power_off(*nodes: Node) -> None:
    """A power loss that does not cost what earlier tests have written."""
    for node in nodes:
        node.run("sync")
    cluster().lab("off", *(node.name for node in nodes))


def wait_until_down(victim: Node) -> None:
    witness = without(victim)[0]
    until(lambda: listed(witness)[victim.name] == "Down", 180, f"{victim.name} is down")


# The stack


def running(service: str, through: Node | None = None) -> dict[str, str]:
    """The node of each running task, by the task's ID."""
    form = "{{.ID}} {{.Node}} {{.CurrentState}}"
    command = f"docker service ps {service} --filter desired-state=running --format '{form}'"
    rows = [line.split() for line in (through or cluster().managers[0]).run(command).splitlines()]
    return {row[0]: row[1] for row in rows if row[2] == "Running"}


def wait_until_moved(victim: Node) -> None:
    """Until all replicas run on other nodes."""

    def moved() -> bool:
        places = list(running(WEB, without(victim)[0]).values())
        return len(places) == REPLICAS and victim.name not in places

    until(moved, 120, f"the tasks of {victim.name} run elsewhere")


def is_spread() -> bool:
    places = list(running(WEB).values())
    return len(places) == REPLICAS and set(places) == {node.name for node in cluster().workers}


def spread() -> None:
    """Lets both workers have a replica. Swarm replaces a killed one on the empty worker."""
    if not is_spread():
        node, container = cluster().containers(WEB)[0]
        node.run(f"docker kill {container}")
        until(is_spread, 90, "both workers have a replica")
        wait_until_served()


def status(node: Node, path: str) -> int:
    return node.get(path, PORT)[0]


def write_data() -> str:
    """Puts a new file into the store's volume; returns its path on the page."""
    name = uuid.uuid4().hex
    data_worker().run(f"touch {DATA}/{name} && sync")
    return f"/{name}"


def wait_until_served(path: str = "/?store") -> None:
    """Until the cluster is healthy, and each node gets this path from the store."""
    assert not health.lasting_problems(cluster(), 180)
    until(lambda: len(running(WEB)) == REPLICAS, 120, "all replicas run")
    nodes = cluster().nodes * REPLICAS
    until(lambda: all(status(node, path) == 200 for node in nodes), 120, f"{path} is served")


def forgotten(node: Node, tasks: Iterable[str], network: str = "ingress") -> list[str]:
    """Those of these tasks for which a node's network has no endpoint."""
    endpoints = json.dumps(node.docker(f"network inspect --verbose {network}")[0].get("Services"))
    return [task for task in tasks if task not in endpoints]


def repair_endpoints() -> None:
    """The workaround of docs/known-faults.md, for the services that need it after a partition."""
    until(lambda: set(listed().values()) == {"Ready"}, 180, "all nodes are ready")
    # The store has no endpoint in the routing mesh, and only nodes with a task know its network.
    inside = [cluster().node(name) for name in {data_worker().name, *running(WEB).values()}]
    looks = {
        WEB: (cluster().nodes, "ingress"),
        "registry": (cluster().nodes, "ingress"),
        STORE: (inside, "shop_inside"),
    }
    for service, (nodes, network) in looks.items():
        tasks = running(service)
        if any(forgotten(node, tasks, network) for node in nodes):
            cluster().managers[0].run(f"docker service update --quiet --force {service}", 300)


# Playbooks


def play(playbook: str, *variables: str) -> Run:
    """Runs a playbook; `variables` are as `node=w1`."""
    return cluster().playbook(playbook, *extra(*variables), timeout=1500)


def succeed(playbook: str, *variables: str) -> Run:
    run = play(playbook, *variables)
    assert run.code == 0, run.output
    return run


def errors(run: Run) -> str:
    """The errors of result.json; fails the test if the run succeeded."""
    assert run.code != 0, run.output
    assert run.errors, run.output
    return run.errors


def figures(run: Run) -> dict[str, Any]:
    """Of a run with probes."""
    requests = sum(one["requests"] for one in run.result["probes"])
    return {"seconds": run.seconds, "requests": requests, "failed": run.lost}


def doctor(folder: Path) -> tuple[Run, list[dict[str, str]]]:
    """The run of doctor.yml and its findings."""
    report = folder / "doctor.json"
    report.unlink(missing_ok=True)
    run = play("playbooks/doctor.yml", f"report={report}")
    assert report.exists(), run.output
    return run, json.loads(report.read_text("utf-8"))["findings"]


def site_with(
    folder: Path, groups: Mapping[str, Mapping[Node, Any]], *words: str, meant: Iterable[str] = ()
) -> Run:
    """Runs site.yml with a copy of the inventory that has these nodes and host variables."""
    inventory = folder / cluster().inventory.name
    shutil.copytree(cluster().inventory, inventory, dirs_exist_ok=True)
    shutil.copytree(STACKS, folder / "stacks", dirs_exist_ok=True)
    hosts = {
        group: {
            "hosts": {
                node.name: {"ansible_host": node.address, "zone": node.zone, **variables}
                for node, variables in nodes.items()
            }
        }
        for group, nodes in groups.items()
    }
    (inventory / "hosts.yml").write_text(json.dumps(hosts), encoding="utf-8")
    words = ("-e", f"credentials_dir={cluster().credentials}", *words)
    copy = Cluster(inventory, cluster().managers, cluster().workers)
    return copy.playbook("site.yml", *words, meant=list(meant))


def converge() -> None:
    """Undoes what site.yml can undo, if a test has left it: missing nodes, roles and autolock."""
    cluster().lab("on", *(node.name for node in cluster().nodes))
    if health.lasting_problems(cluster(), 20) or cluster().specs().get(AUTOLOCK):
        succeed("site.yml")
