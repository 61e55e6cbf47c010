"""Clusters and archives whose certificates have expired. These tests leave the nodes' clocks ahead,
so this file must sort last."""

import time

import pytest

from tests.machines import health
from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, service

STOP = "systemctl stop docker.socket docker.service"
REGISTRY_PORT = 5443


@pytest.fixture(scope="module")
def notes(tmp_path_factory):
    """A stack with data on the worker, in a cluster with autolock."""
    stack = Stack(tmp_path_factory.mktemp("notes"), "diary")
    stack.variables = {"swarm_autolock": True}
    web = service("data:/data", on="node.role == worker")
    stack.write({"web": web}, {"data": {}}, backup=[{"name": "data", "service": "web"}])
    stack.succeed()
    stack.inside("sh", "-c", "echo kept >/data/note")
    return stack


def clock():
    return int(cluster().managers[0].run("date +%s"))


def days_ahead():
    return round((clock() - time.time()) / 86400)


def switch_off_for(days):
    """A machine of the lab boots with the host's time, so only the engines stop."""
    for node in cluster().nodes:
        node.run(f"{STOP} && date -u -s '{days} days'")
    for node in cluster().nodes:
        node.run("systemctl reset-failed && systemctl start docker")


def assert_whole(notes):
    manager = cluster().managers[0]
    assert health.lasting_problems(cluster(), 120) == []
    until(lambda: notes.inside("cat", "/data/note") == "kept\n", 120, "the data")
    assert cluster().specs()["swarm/EncryptionConfig/AutoLockManagers"] is True
    served = f"timeout 20 openssl s_client -connect {manager.address}:{REGISTRY_PORT} </dev/null"
    manager.run(f"{served} | openssl x509 -checkend 0")


@pytest.mark.parametrize("days", [100, 1096])
def test_a_cluster_that_was_off_comes_back_with_its_nodes_and_data(notes, days):
    manager, identity = cluster().managers[0], "docker node ls -q && docker service ls -q"
    before = manager.run(identity)
    switch_off_for(days)
    assert cluster().workers[0].docker("info -f json")["Swarm"]["LocalNodeState"] == "error"
    notes.succeed("site.yml")
    assert manager.run(identity) == before
    assert_whole(notes)


@pytest.mark.parametrize("days", [100, 1096])
def test_an_old_archive_restores(notes, days, tmp_path):
    manager, identity = cluster().managers[0], "docker info -f '{{.Swarm.Cluster.ID}}'"
    before, ahead = manager.run(identity), days_ahead()
    notes.succeed("playbooks/backup.yml", backup_dir=str(tmp_path))
    (archive,) = tmp_path.glob("*.cluster")
    for verb in ("wipe", "on"):
        cluster().lab(verb, *(node.name for node in cluster().nodes))
    switch_off_for(ahead + days)
    notes.succeed("playbooks/restore.yml", backup_dir=str(tmp_path), archive=str(archive))
    assert manager.run(identity) == before
    assert_whole(notes)
