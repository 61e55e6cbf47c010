"""Snapshots of removed volumes expire, and no others do."""

import json
import platform

import pytest

from roles.volume_backup.files.swarm_backup.prune import Swarm, removed
from roles.volume_backup.files.swarm_backup.repository import Absence, Snapshot
from tests.volume_backup.node import STACK, Node


def snapshot(volume="shop_data", node="w1", at=100, host=None):
    return Snapshot("id", at, volume, "shop", host or node, node, "/own", at)


def swarm(nodes=("w1", "w2"), stacks=(), mounts=()):
    return Swarm(frozenset(nodes), frozenset(stacks), frozenset(mounts))


def absent(node="w1", at=200):
    return {node: Absence(node, at, frozenset({"shop_data"}))}


SHOP = {"stacks": ["shop"], "mounts": ["shop_data"]}
SHARED = snapshot("shop_data-shared", "w2", 300, "shared-storage")
# The other snapshots, the nodes' reports, the swarm, and whether the copy on w1 is gone.
CASES = {
    "a removed preview": ([], absent(), swarm(), True),
    "a removed stack on a removed node": ([], {}, swarm(["w2"]), True),
    "a volume that its stack dropped": ([], absent(), swarm(stacks=["shop"]), True),
    "a replaced node": ([snapshot(node="w2", at=300)], {}, swarm(["w2"], **SHOP), True),
    "the deleted source of a move": ([SHARED], absent(), swarm(**SHOP), True),
    "the kept source of a move": ([SHARED], {}, swarm(**SHOP), False),
    "its node is down or failing": ([], {}, swarm(**SHOP), False),
    "a removed stack, its node is down": ([], {}, swarm(), False),
    "deleted, but a service mounts it": ([], absent(), swarm(**SHOP), False),
    "deleted, mounted by another stack": ([], absent(), swarm(mounts=["shop_data"]), False),
    "deleted, mounted by a template": ([], absent(), swarm(mounts=["shop_*"]), False),
    "a lost node, not restored yet": ([], {}, swarm(["w2"], **SHOP), False),
    "a lost node, a job's volume": ([], {}, swarm(["w2"], stacks=["shop"]), False),
    "a lost node, an older copy": ([snapshot(node="w2", at=50)], {}, swarm(["w2"], **SHOP), False),
    "it came back after the report": ([], absent(at=50), swarm(), False),
    "another node's report": ([], absent("w2"), swarm(), False),
}


@pytest.mark.parametrize(("others", "reports", "cluster", "gone"), CASES.values(), ids=CASES)
def test_which_copies_are_gone(others, reports, cluster, gone):
    assert removed([snapshot(), *others], reports, cluster) == [snapshot()] * gone


def test_a_removed_preview_expires_after_its_time():
    with Node() as node:
        node.install()
        for name in ("preview_data", "shop_data"):
            node.volume(name, stack=name.partition("_")[0])
        task = {"ContainerSpec": {"Mounts": [{"Source": "shop_data"}]}}
        spec = {"Name": "shop_db", "Labels": {STACK: "shop"}, "TaskTemplate": task}
        node.services.append({"Spec": spec, "ServiceStatus": {"RunningTasks": 0}})
        node.run("backup")
        node.volumes.clear()
        node.run("backup")
        node.run("prune")
        clock = node.root / "var/lib/swarm-backup/removed.json"
        (missed,) = json.loads(clock.read_text())
        clock.write_text(json.dumps({missed: 0}))

        node.nodes = []  # the swarm cannot be read
        node.run("prune")
        assert [one["volume"] for one in node.snapshots()] == ["preview_data", "shop_data"]
        node.nodes = [platform.node()]
        node.run("prune")
        assert [one["volume"] for one in node.snapshots()] == ["shop_data"]
