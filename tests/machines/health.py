"""The check between the tests of a suite: is the cluster as its inventory has it?"""

import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from tests.machines.cluster import Cluster, Node

LOCKS = "docker config ls --filter label=monsterstack.swarm.lock --format '{{.Name}}'"
NODES = "timeout 15 docker node ls --format json"
# Each node reaches the registry through its own routing mesh. It rejects plain HTTP in plain HTTP.
MESH = (
    "timeout 15 docker version >/dev/null && timeout 10 bash -ec"
    " 'exec 3<>/dev/tcp/registry.swarm.internal/5443; echo GET / HTTP/1.0 >&3; head -c 4 <&3'"
)
SILENT = (AssertionError, subprocess.TimeoutExpired)


def node_problems(
    listed: list[dict[str, Any]], managers: list[str], workers: list[str]
) -> list[str]:
    """What is wrong in the rows of `docker node ls`."""
    names = sorted(row["Hostname"] for row in listed)
    found = [] if names == sorted(managers + workers) else [f"the swarm's nodes are {names}"]
    for row in listed:
        name, state = row["Hostname"], (row["Status"], row["Availability"])
        if state != ("Ready", "Active"):
            found.append(f"{name} is {' and '.join(state)}")
        if row["ManagerStatus"] not in (("Leader", "Reachable") if name in managers else ("",)):
            found.append(f"{name} has the manager status {row['ManagerStatus']!r}")
    return found


def problems(cluster: Cluster) -> list[str]:
    """One look, with one connection for each node and one more for the swarm."""

    def swarm() -> list[str]:
        try:
            lines = cluster.managers[0].run(f"{NODES} && {LOCKS}", 40).splitlines()
        except SILENT:
            return [f"{cluster.managers[0].name} cannot list the swarm's nodes"]
        rows = [json.loads(line) for line in lines if line.startswith("{")]
        names = ([node.name for node in group] for group in (cluster.managers, cluster.workers))
        locks = [f"the lock {line} is left" for line in lines if not line.startswith("{")]
        return node_problems(rows, *names) + locks

    def mesh(node: Node) -> list[str]:
        try:
            if node.run(MESH, 40) == "HTTP":
                return []
        except SILENT:
            pass
        return [f"{node.name}, its engine or its routing mesh does not respond"]

    with ThreadPoolExecutor(len(cluster.nodes) + 1) as pool:
        looks = [pool.submit(swarm), *(pool.submit(mesh, node) for node in cluster.nodes)]
    return [problem for look in looks for problem in look.result()]


def lasting_problems(cluster: Cluster, seconds: float) -> list[str]:
    """What is still wrong after so many seconds."""
    deadline = time.monotonic() + seconds
    while (found := problems(cluster)) and time.monotonic() < deadline:
        time.sleep(2)
    return found


def repair(cluster: Cluster) -> None:
    """Undoes the commonest leftovers, so that the remaining tests can run."""
    steps = [(node, "systemctl start docker") for node in cluster.nodes]
    steps += [
        (cluster.managers[0], f"{LOCKS} | xargs -r docker config rm"),
        (
            cluster.managers[0],
            "docker node ls -q | xargs -n1 docker node update --availability active",
        ),
    ]
    try:
        cluster.lab("on", *(node.name for node in cluster.nodes))
        for node, command in steps:
            node.run(command, 60)
    except SILENT as problem:
        print(f"The cluster was not repaired: {problem}")
