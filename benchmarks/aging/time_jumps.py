"""Clusters and archives whose certificates have expired. The clocks stay ahead afterwards."""

import time
from pathlib import Path

from tests.machines import health
from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, service

STOP = "systemctl stop docker.socket docker.service"
REGISTRY_PORT = 5443
DAYS = (100, 1096)


def deploy(stack: Stack) -> None:
    """Deploy a stack with data on the worker, and turn autolock on."""
    stack.variables = {"swarm_autolock": True}
    web = service("data:/data", on="node.role == worker")
    stack.write({"web": web}, {"data": {}}, backup=[{"name": "data", "service": "web"}])
    stack.succeed()
    stack.inside("sh", "-c", "echo kept >/data/note")


def clock() -> int:
    return int(cluster().managers[0].run("date +%s"))


def days_ahead() -> int:
    return round((clock() - time.time()) / 86400)


def switch_off_for(days: int) -> None:
    """A machine of the lab boots with the host's time, so only the engines stop."""
    for node in cluster().nodes:
        node.run(f"{STOP} && date -u -s '{days} days'")
    for node in cluster().nodes:
        node.run("systemctl reset-failed && systemctl start docker")


def assert_whole(notes: Stack) -> None:
    manager = cluster().managers[0]
    assert health.lasting_problems(cluster(), 120) == []
    until(lambda: notes.inside("cat", "/data/note") == "kept\n", 120, "the data")
    assert cluster().specs()["swarm/EncryptionConfig/AutoLockManagers"] is True
    served = f"timeout 20 openssl s_client -connect {manager.address}:{REGISTRY_PORT} </dev/null"
    manager.run(f"{served} | openssl x509 -checkend 0")


def check_return(notes: Stack, days: int) -> None:
    manager, identity = cluster().managers[0], "docker node ls -q && docker service ls -q"
    before = manager.run(identity)
    switch_off_for(days)
    assert cluster().workers[0].docker("info -f json")["Swarm"]["LocalNodeState"] == "error"
    notes.succeed("site.yml")
    assert manager.run(identity) == before
    assert_whole(notes)


def check_restore(notes: Stack, days: int, folder: Path) -> None:
    folder.mkdir()
    manager, identity = cluster().managers[0], "docker info -f '{{.Swarm.Cluster.ID}}'"
    before, ahead = manager.run(identity), days_ahead()
    notes.succeed("playbooks/backup.yml", backup_dir=str(folder))
    (archive,) = folder.glob("*.cluster")
    for verb in ("wipe", "on"):
        cluster().lab(verb, *(node.name for node in cluster().nodes))
    switch_off_for(ahead + days)
    notes.succeed("playbooks/restore.yml", backup_dir=str(folder), archive=str(archive))
    assert manager.run(identity) == before
    assert_whole(notes)
