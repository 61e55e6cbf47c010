"""The timer's program, minute by minute, with a stand-in for the engine."""

import errno
import json
import os

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.nodes import MAINTENANCE
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.notifications import (
    Receiver,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import program
from tests.unit.watch.test_bad_news import NOW, spec, task

RECEIVERS = [Receiver("webhook", "http://hook.test"), Receiver("heartbeat", "http://beat.test")]
FAILED, OVERDUE = {"errors": ["x"]}, {"succeeded": 1, "max_age": 10800}
SERVICE_DOWN, BACKUP_FAILED = "shop_db is down", "m1: the backup has failed"


def node(name, state="ready", availability="active", labels=(), reachability="reachable"):
    found = {
        "ID": f"{name}-{state}",
        "Description": {"Hostname": name},
        "Spec": {"Availability": availability, "Labels": dict.fromkeys(labels, "active")},
        "Status": {"State": state},
    }
    return found | ({"ManagerStatus": {"Reachability": reachability}} if name[0] == "m" else {})


class Cluster:
    """The engine of the leader m1. It rejects the paths in `broken`, and "post" for all writes."""

    def __init__(self):
        self.swarm = {"ControlAvailable": True, "LocalNodeState": "active", "NodeID": "n1"}
        self.leader = node("m1") | {"ID": "n1", "ManagerStatus": {"Leader": True}}
        self.others, self.configs, self.tasks = [], [], [task("running", 600)]
        self.root, self.free = "/var/lib/docker", 50 * 2**30
        self.services = [{"ID": "s", "Spec": spec()}]
        self.backup, self.broken, self.minute, self.sent, self.heartbeats = {}, set(), 0, [], 0

    def get(self, path, filters=None):
        if path in self.broken:
            raise EngineError(503, "The swarm does not have a leader.")
        return {
            "/info": {"Name": "m1", "DockerRootDir": self.root, "Swarm": self.swarm},
            "/nodes": [self.leader, *self.others],
            "/services": self.services,
            "/tasks": self.tasks,
            "/configs": [] if filters else self.configs,
            "/configs/c": next(iter(self.configs), None),
        }[path]

    def post(self, path, body, **_query):
        if "post" in self.broken:
            raise EngineError(500, "no space left on device")
        if path == "/configs/create" and self.configs:
            raise EngineError(409, "the config exists")
        self.configs = [{"ID": "c", "Version": {"Index": 1}, "Spec": body}]

    def disks(self, *paths):
        """The engine's folder has a disk of its own."""
        disk = {"size": 100 * 2**30, "free": self.free, "inodes": 0, "inodes_free": 0}
        return [disk | {"path": self.root}] if self.root in paths else []

    def deliver(self, _url, _headers, body, _seconds):
        self.heartbeats += body is None
        self.sent += [json.loads(body)["title"]] if body else []
        return ""

    def watch(self, minutes):
        """Return the titles of the messages in the next minutes."""
        self.sent = []
        for _minute in range(minutes):
            self.has_worked = program.Watch(self, RECEIVERS, NOW + 60 * self.minute).run()
            self.minute += 1
        return self.sent


@pytest.fixture
def cluster(monkeypatch, tmp_path):
    cluster = Cluster()
    cluster.root = str(tmp_path)
    monkeypatch.setattr(program.disks, "measure", cluster.disks)
    monkeypatch.setattr(program.expiry, "read_registry_certificates", dict)
    for name in ("NODE_INCIDENTS", "NODE_SPARE", "CLUSTER_SPARE"):
        monkeypatch.setattr(program, name, tmp_path / name)
    monkeypatch.setattr(program, "deliver_to", cluster.deliver)
    monkeypatch.setattr(program.socket, "gethostname", lambda: "m1")
    monkeypatch.setattr(program.commands, "container_of", lambda *_args, **_options: "")
    monkeypatch.setattr(program.node_program, "makes_backups", lambda: True)
    monkeypatch.setattr(
        program.node_program, "status", lambda job: cluster.backup if job == "backup" else {}
    )
    return cluster


def no_space(*_arguments, **_options):
    raise OSError(errno.ENOSPC, "No space left on device")


NODES = {
    "a dead manager": (node("m2", "down", reachability="unreachable"), 5),
    "a dead worker": (node("w1", "down"), 5),
    "a manager outside the quorum": (node("m2", reachability="unreachable"), 5),
    "a drained manager": (node("m2", "down", "drain"), 5),
    "a manager in maintenance": (node("m2", "down", "drain", [MAINTENANCE]), 30),
    "a worker in maintenance": (node("w1", "down", "drain", [MAINTENANCE]), 30),
}


@pytest.mark.parametrize(("dead", "minutes"), NODES.values(), ids=NODES)
def test_a_node_is_reported_once_if_it_stays_down_and_then_resolved(cluster, dead, minutes):
    name = dead["Description"]["Hostname"]
    for nodes, length, expected in [
        ([dead], minutes, []),
        ([node(name)], 1, []),
        ([dead], minutes + 1, [f"{name} is down"]),
        ([dead], 3, []),
        ([dead, node(name) | {"ID": "reinstalled"}], 2, [f"Resolved: {name} is down"]),
    ]:
        cluster.others = nodes
        assert cluster.watch(length) == expected
    assert cluster.has_worked


def test_a_drained_worker_may_be_off_and_only_its_removal_resolves_its_death(cluster):
    cluster.others = [node("w1", "down"), node("w2", "down", "drain")]
    assert cluster.watch(35) == ["w1 is down"]
    cluster.others = [node("w1", "down", "drain")]
    assert cluster.watch(1) == []
    cluster.others = []
    assert cluster.watch(1) == ["Resolved: w1 is down"]


@pytest.mark.parametrize(
    ("state", "is_manager", "titles"),
    [
        ("active", True, ["m1 finds no leader"]),
        ("pending", True, ["m1 finds no leader"]),
        ("error", False, ["m1 finds no leader"]),
        ("locked", False, ["m1 is locked"]),
        ("active", False, []),
    ],
    ids=["lost quorum", "after a boot", "crashed", "locked", "a worker"],
)
def test_a_manager_without_a_leader_says_so_once(cluster, state, is_manager, titles):
    healthy, cluster.broken = cluster.swarm, {"/nodes", "/configs"}
    cluster.swarm = healthy | {"LocalNodeState": state, "ControlAvailable": is_manager}
    assert (cluster.watch(5), cluster.watch(5), cluster.heartbeats) == ([], titles, 0)
    cluster.broken = {"/info"}
    assert cluster.watch(1) == []
    cluster.swarm, cluster.broken = healthy, set()
    assert cluster.watch(2) == [f"Resolved: {title}" for title in titles]


@pytest.mark.parametrize(
    ("backup", "title"), [(FAILED, BACKUP_FAILED), (OVERDUE, "m1: the backup is overdue")]
)
@pytest.mark.parametrize("is_freed", [False, True], ids=["still full", "freed"])
def test_a_full_disk_repeats_and_loses_no_message(cluster, monkeypatch, backup, title, is_freed):
    cluster.backup, cluster.tasks, cluster.broken = backup, [task("pending", 600)], {"post"}
    with monkeypatch.context() as full:
        full.setattr(os, "fsync", no_space)
        assert cluster.watch(10) == [title, SERVICE_DOWN]
        assert (cluster.heartbeats, cluster.has_worked) == (10, False)
        if is_freed:
            full.undo()
            cluster.broken = set()
            assert (cluster.watch(1), cluster.has_worked) == ([], True)
            assert not program.NODE_SPARE.exists()
        cluster.backup, cluster.tasks = {}, [task("running", 600)]
        assert cluster.watch(3) == [f"Resolved: {title}", f"Resolved: {SERVICE_DOWN}"]


def test_what_another_leader_has_stored_outdates_the_spare_copy(cluster):
    cluster.tasks, cluster.broken = [task("pending", 600)], {"post"}
    assert cluster.watch(4) == [SERVICE_DOWN]
    cluster.tasks, cluster.broken = [task("running", 600)], set()
    other = {"route/x": {"title": "x is down", "since": NOW, "told": []}}
    cluster.post("/configs/create", {"Labels": {program.LABEL: json.dumps(other)}})
    assert cluster.watch(1) == []


ALL = {BACKUP_FAILED, SERVICE_DOWN, "w1 is down"}
CHECKS = {
    "backups": ((program.node_program, "makes_backups"), {BACKUP_FAILED}),
    "PostgreSQL": ((program.problems, "of_postgres"), set()),
    "nodes": ((program.problems, "of_nodes"), {"w1 is down"}),
    "routes": ((program.Site, "read"), set()),
    "disks": ((program.disks, "engine_folders"), set()),
    "jobs": ((program, "find_jobs"), set()),
    "services": ((program.lock, "find_all"), {SERVICE_DOWN}),
}


@pytest.mark.parametrize(("function", "own"), CHECKS.values(), ids=CHECKS)
def test_a_failing_check_ends_no_other_and_resolves_nothing(cluster, monkeypatch, function, own):
    cluster.backup, cluster.tasks = FAILED, [task("pending", 600)]
    cluster.others = [node("w1", "down")]
    with monkeypatch.context() as failing:
        failing.setattr(*function, no_space)
        assert sorted(cluster.watch(7)) == sorted(ALL - own)
        assert (cluster.heartbeats, cluster.has_worked) == (7, False)
    assert cluster.watch(7) == list(own)
    monkeypatch.setattr(*function, no_space)
    assert cluster.watch(2) == []


def test_a_failed_backup_is_reported_without_the_engine(cluster):
    cluster.backup, cluster.broken = FAILED, {"/info"}
    assert cluster.watch(3) == [BACKUP_FAILED]


def test_an_overdue_backup_that_fails_is_reported_as_failed_too(cluster):
    cluster.backup = OVERDUE
    assert cluster.watch(5) == ["m1: the backup is overdue"]
    cluster.backup = OVERDUE | FAILED
    assert cluster.watch(5) == [BACKUP_FAILED]


@pytest.mark.parametrize("damage", [b"", b"[]", b'{"backup/m1": {}}', b"\xff"])
def test_damaged_incidents_are_replaced(cluster, damage):
    program.NODE_INCIDENTS.write_bytes(damage)
    cluster.backup = FAILED
    assert (cluster.watch(3), cluster.has_worked) == ([BACKUP_FAILED], True)
