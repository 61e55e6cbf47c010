"""For the suite `cluster`: its stack `shop`, and the steps that its tests share."""

import contextlib
import shutil
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.machines import health, visitors
from tests.machines.cluster import (
    PROJECT,
    Node,
    Run,
    cluster,
    environment,
    extra,
    result_of,
    run_here,
    until,
)
from tests.machines.life import leader, listed
from tests.machines.storage import Stack
from tests.unit.cli.test_terminal import MAIN

STACKS = PROJECT / "molecule/cluster/stacks"
SHOP = "stack=shop"
WEB, STORE = "shop_web", "shop_store"
PORT, REPLICAS = 5100, 2
PIN = "monsterstack.shop"
DATA = "/var/lib/docker/volumes/shop_data/_data"
REGISTRY_DATA = "/var/lib/docker/volumes/registry_data/_data"
AUTOLOCK = "swarm/EncryptionConfig/AutoLockManagers"
ZONE_A = "node.labels.zone == a"
DETECTED = 15  # seconds after which the proxies send nothing to a dead node


# Nodes


def worker() -> Node:
    """The node with the shop's data."""
    return cluster().workers[0]


def spare_manager() -> Node:
    """A manager that neither leads nor runs an application."""
    busy = leader()
    return next(node for node in reversed(cluster().managers) if node != busy)


def without(victim: Node) -> list[Node]:
    """The other nodes; the first one is a manager."""
    return [node for node in cluster().nodes if node != victim]


def inspect(node: Node) -> dict[str, Any]:
    found: dict[str, Any] = cluster().managers[0].docker(f"node inspect {node.name}")[0]
    return found


def members(through: Node) -> dict[str, tuple[str, str, dict[str, str]]]:
    """Host name, role and labels of each node, by its ID."""
    return {
        one["ID"]: (one["Description"]["Hostname"], one["Spec"]["Role"], one["Spec"]["Labels"])
        for one in through.docker("node inspect $(docker node ls -q)")
    }


def identity(manager: Node) -> list[str]:
    """What makes the swarm the same one: its ID and the IDs of its secrets."""
    return sorted(
        manager.run("docker info -f '{{.Swarm.Cluster.ID}}'; docker secret ls -q").split()
    )


def swarm_state(node: Node) -> str:
    return node.run("docker info --format '{{.Swarm.LocalNodeState}}'").strip()


@contextlib.contextmanager
def paused(node: Node) -> Iterator[None]:
    """Keep new tasks off a node meanwhile."""
    manager, update = cluster().managers[0], f"docker node update {node.name} --availability"
    try:
        manager.run(f"{update} pause")
        yield
    finally:
        manager.run(f"{update} active")


@contextlib.contextmanager
def hung_engine(node: Node) -> Iterator[None]:
    """Freeze a node's engine meanwhile. Its containers keep running."""
    pid = node.run("cat /run/docker.pid").strip()
    try:
        node.run(f"kill -STOP {pid}")
        yield
    finally:
        node.run(f"! grep -qsx dockerd /proc/{pid}/comm || kill -CONT {pid}")


def spare_leader() -> Node:
    """The leader, after an election if the first manager led."""
    first, witness, _third = cluster().managers
    if leader() == first:
        with hung_engine(first):
            wait_for_another_leader(first, witness)
        wait_until_served()
    return leader()


def wait_for_another_leader(victim: Node, witness: Node) -> None:
    command = "timeout 10 docker node ls --format '{{.ManagerStatus}} {{.Hostname}}'"
    others = {f"Leader {node.name}" for node in without(victim)}
    until(lambda: bool(others & set(witness.run(command).splitlines())), 120, "another leader")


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
    return sorted(places) == [cluster().managers[0].name, worker().name]


def spread() -> None:
    """Lets both nodes of the zone have a replica. Swarm replaces a killed one on the empty node."""
    if not is_spread():
        node, container = cluster().containers(WEB)[0]
        node.run(f"docker kill {container}")
        until(is_spread, 90, "both nodes have a replica")
        wait_until_served()


def status(node: Node, path: str) -> int:
    return node.get(path, PORT)[0]


def write_data() -> str:
    """Puts a new file into the store's volume; returns its path on the page."""
    name = uuid.uuid4().hex
    worker().run(f"touch {DATA}/{name} && sync")
    return f"/{name}"


def wait_until_served(path: str = "/?store") -> None:
    """Until the cluster is healthy, each node gets this path from the store, and the edge works."""
    assert not health.lasting_problems(cluster(), 180)
    until(lambda: len(running(WEB)) == REPLICAS, 120, "all replicas run")
    nodes = cluster().nodes * REPLICAS
    until(lambda: all(status(node, path) == 200 for node in nodes), 120, f"{path} is served")
    visitors.wait_until_served()


def further_stack(folder: Path, name: str) -> Stack:
    """A plain stack beside the shop, which the inventory names."""
    shutil.copytree(STACKS, folder / "stacks")
    return Stack(folder, name)


def move_to_worker(stack: Stack) -> None:
    """Have Swarm replace the task of `web` on the worker, without a change of the service."""
    first = cluster().managers[0]
    if stack.node() == first:
        with paused(first):
            kill_task(stack)
            until(lambda: stack.node() == worker(), 90, "a task on the worker")


def kill_task(stack: Stack) -> None:
    ((node, container),) = cluster().containers(f"{stack.name}_web")
    node.run(f"docker kill {container}")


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


def play_in_outage(*words: str) -> Run:
    """Run ansible-playbook without the comparison of Specs, which waits for silent managers."""
    command, began = ["ansible-playbook", "-i", str(cluster().inventory), *words], time.monotonic()
    done = run_here(command, PROJECT, environment(), 900)
    return Run(done.returncode, done.stdout, time.monotonic() - began, result_of(words))


def command_words(name: str, stack: str, *more: str) -> list[str]:
    """The arguments of the command monsterstack for a stack of this cluster."""
    return [name, "-i", str(cluster().inventory), "-s", stack, *more]


def command(name: str, stack: str, *more: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-c", MAIN, *command_words(name, stack, *more)],
        input="",
        capture_output=True,
        text=True,
        cwd=PROJECT,
        env=environment(),
        timeout=600,
        check=False,
    )


def converge() -> None:
    """Undoes what site.yml can undo, if a test has left it: missing nodes, and autolock."""
    cluster().lab("on", *(node.name for node in cluster().nodes))
    if health.lasting_problems(cluster(), 20) or cluster().specs().get(AUTOLOCK):
        succeed("site.yml")
