"""The faults, and the sequence that a seed chooses."""

import contextlib
import enum
import json
import random
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass

from benchmarks.chaos import miniflux
from lab import machines
from tests.machines import life, postgres
from tests.machines.cluster import Node, cluster, until


class Kind(enum.Enum):
    POWER_LOSS = "power loss"
    REBOOT = "reboot"
    ENGINE_RESTART = "engine restart"
    PARTITION = "partition"
    RELEASE = "release"


class Target(enum.Enum):
    PRIMARY = "primary"
    LEADER = "leader"
    VIRTUAL_IP = "virtual IP"
    REPLICA = "replica"


# Every ten faults have all kinds.
KINDS = [*Kind, *[Kind.POWER_LOSS] * 2, Kind.REBOOT, Kind.ENGINE_RESTART, Kind.PARTITION]
TARGETS = [*Target, *Target, *[Target.PRIMARY] * 2]
EARLY = [True] * 4 + [False] * 6


@dataclass(frozen=True)
class Fault:
    """An `early` fault begins as soon as the previous node is back in the managers' quorum."""

    kind: Kind
    target: Target
    early: bool


def sequence(seed: str, count: int) -> list[Fault]:
    chance = random.Random(seed)
    faults: list[Fault] = []
    while len(faults) < count:
        kinds, targets = chance.sample(KINDS, len(KINDS)), chance.sample(TARGETS, len(TARGETS))
        faults += map(Fault, kinds, targets, chance.sample(EARLY, len(EARLY)), strict=True)
    return faults[:count]


def node_with(target: Target) -> Node:
    def has_it(node: Node) -> bool:
        if target is Target.LEADER:
            return node == life.leader()
        if target is Target.VIRTUAL_IP:
            return f" {miniflux.ADDRESS}/" in node.run("ip -o address")
        is_primary = bool(node.run("pgrep -f 'postgres: [w]alwriter' || :"))
        return is_primary == (target is Target.PRIMARY)

    found: list[Node] = []

    def search() -> bool:
        found.extend(filter(has_it, cluster().nodes))
        return bool(found)

    until(search, 120, f"a node with the {target.value}")
    return found[0]


def wait_until_in_quorum(node: Node) -> None:
    def is_back() -> bool:
        (state,) = json.loads(node.run("sleep 2; timeout 20 docker node inspect self"))
        return bool(state["ManagerStatus"]["Reachability"] == "reachable")

    until(is_back, 300, f"{node.name} in the quorum")


def wait_for_all_tasks() -> None:
    """Wait until every stack runs all its tasks. Writes can succeed while some are missing."""

    def all_run() -> bool:
        listing = "sleep 2; docker service ls -f label=com.docker.stack.namespace --format json"
        for service in map(json.loads, cluster().managers[0].run(listing).splitlines()):
            running, desired = service["Replicas"].split()[0].split("/")
            assert running == desired, service["Name"]
        return True

    until(all_run, 300, "all tasks of the stacks")


def _has_rebooted(node: Node, boot_id: str) -> bool:
    time.sleep(3)  # each login takes processor time from the boot
    return life.boot_id(node) != boot_id


def _set_cable(node: Node, *settings: str) -> None:
    lab = cluster().machines
    cable = lab.node(node.name).cables[0]
    subprocess.run(["ip", "-netns", lab.netns, "link", "set", cable, *settings], check=True)


@contextlib.contextmanager
def injected(kind: Kind, node: Node) -> Iterator[None]:
    """A power loss and a partition last until the block ends."""
    with contextlib.ExitStack() as end:
        match kind:
            case Kind.POWER_LOSS:
                end.callback(cluster().lab, "on", node.name)
                machines.off(cluster().machines, [cluster().machines.node(node.name)])
            case Kind.PARTITION:  # from the other nodes and from the client, as by a switch
                end.callback(_set_cable, node, "master", "br0")
                _set_cable(node, "nomaster")
            case Kind.REBOOT:
                before = life.boot_id(node)
                node.run(
                    "systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot"
                )
                until(lambda: _has_rebooted(node, before), 400, "the reboot")
            case Kind.ENGINE_RESTART:
                node.run("systemctl restart docker", 400)
            case Kind.RELEASE:
                run = postgres.succeed("rolling_update.yml", f"tag={time.time():.0f}")
                assert run.verdicts["web"] == "converged"
        yield
