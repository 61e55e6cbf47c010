"""What clients lose when nodes and proxies fail, and how long a failover takes.

    source bin/lib.sh; ensure_venv dev
    molecule converge -s cluster
    python -m pytest benchmarks/cluster_faults.py      # as root; -k acme for one event
    molecule destroy -s cluster

The figures go to artifacts/cluster.json.
"""

import contextlib
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import served_certificates
from benchmarks.suite_lab import use_lab
from tests.edge.authority import ENVIRONMENT, MANAGEMENT, authority
from tests.machines import shop
from tests.machines.cluster import PROJECT, Node, cluster, environment, note, until
from tests.machines.storage import LISTING, WRITE_SYNCED, image, service
from tests.machines.visitors import (
    HOST,
    Visitors,
    give_address_to,
    holder,
    shared_address,
    spare_the_first_manager,
)
from tests.unit.cli.test_terminal import MAIN

TABLE = "cluster"
STORAGES: dict[str, dict[str, object]] = {
    "NFS": {},
    "GlusterFS": {
        "shared_storage_type": "glusterfs",
        "shared_storage_servers": ["m1", "m2", "w1"],
        "shared_storage_path": "/srv/gluster",
    },
}


@pytest.fixture(autouse=True)
def undo() -> Iterator[contextlib.ExitStack]:
    """Begin with a served shop, and undo the event's faults afterwards."""
    use_lab("cluster")
    shop.wait_until_served()
    shop.spread()
    spare_the_first_manager()
    with contextlib.ExitStack() as steps:
        yield steps


def test_failovers_of_the_virtual_ip() -> None:
    with Visitors() as seen:
        for _ in range(12):
            holder().run("systemctl restart keepalived; sleep 1.5")
    note(TABLE, "12 failovers of the virtual IP", **seen.figures())


def test_a_release() -> None:
    with Visitors() as seen:
        shop.succeed("rolling_update.yml", shop.SHOP, f"tag={time.time():.0f}")
    note(TABLE, "a release", **seen.figures())


def test_a_hung_proxy(undo: contextlib.ExitStack) -> None:
    victim = holder()
    container = victim.run("docker ps -qf name=edge_proxy").strip()
    undo.callback(victim.run, f"docker kill --signal CONT {container} || :")
    with Visitors() as seen:
        victim.run(f"docker kill --signal STOP {container}")
        until(lambda: holder() != victim, 20, "a failover")
        time.sleep(8)
    note(TABLE, "the holder's proxy hangs", **seen.figures())


def test_a_power_loss_of_the_leader(undo: contextlib.ExitStack) -> None:
    victim = shop.spare_leader()
    give_address_to(victim)
    undo.callback(cluster().lab, "on", victim.name)
    with Visitors() as seen:
        seen.pull(victim)
        struck = time.monotonic()
        shop.wait_for_another_leader(victim, cluster().managers[0])
        elected = round(time.monotonic() - struck, 1)
    note(TABLE, "the leader with the virtual IP loses power", elected=elected, **seen.figures())


def start_authority(node: Node, life: int) -> tuple[dict[str, str], str]:
    """Start Pebble on a node. Return the edge's variables for it, and its certificates' root."""
    folder = "/run/authority"
    ca = authority(folder, node.address, shared_address(), life)
    node.run("command -v pebble || { apt-get -qq update && apt-get -qq install -y pebble; }")
    for name, text in ca.files.items():
        node.run(f"mkdir -p {folder} && cat >{folder}/{name} <<'END'\n{text}\nEND")
    given = " ".join(f"-E {name}={value}" for name, value in ENVIRONMENT.items())
    for name, command in ca.commands.items():
        node.run(f"systemd-run --quiet --collect --unit {name} {given} {shlex.join(command)}")
    url = f"https://{node.address}:{MANAGEMENT}/roots/0"
    root = node.run(f"curl -sk --retry 9 --retry-connrefused {url}")
    return {"ACME_SERVER": ca.directory, "ACME_ROOT": ca.root + root}, root


def expiry_dates() -> set[str | None]:
    return {
        served_certificates.shown(node.address, HOST)["not_after"] for node in cluster().managers
    }


def test_acme(undo: contextlib.ExitStack) -> None:
    life, mirror = 120, image().partition("/")[0]
    undo.callback(shop.worker().run, "systemctl stop pebble names || :")
    values, root = start_authority(shop.worker(), life)
    # An extra variable replaces the inventory's, so the lab's images are repeated.
    values |= {
        "PROXY_IMAGE": f"{mirror}/traefik:3.7",
        "SOCKET_IMAGE": f"{mirror}/debian-haproxy:3.0",
        "PYTHON_IMAGE": image(),
        "ACME_EMAIL": "ops@example.com",
        "ACME_RETRY_SECONDS": "20",
    }
    for node in cluster().managers:  # the next Pebble knows none of these accounts
        undo.callback(node.run, "rm -rf /var/lib/docker/volumes/edge_acme/_data/*")
    undo.callback(shop.succeed, "site.yml", "stack=edge")
    old = {None, *expiry_dates()}
    with Visitors("") as seen:
        shop.succeed("site.yml", "stack=edge", json.dumps({"edge_env": values}))
    note(TABLE, "ACME is switched on", **seen.figures())
    until(lambda: not old & expiry_dates(), 180, "a certificate by ACME on every proxy")
    old |= expiry_dates()
    with Visitors(root) as seen:
        until(lambda: not old & expiry_dates(), life + 60, "a renewal on every proxy")
    note(TABLE, "a certificate is renewed", **seen.figures())


def peak_megabytes(status: str) -> int:
    """Return the largest peak memory in the text of /proc/PID/status files."""
    return max(map(int, re.findall(r"VmHWM:\s+(\d+)", status))) // 1024


def test_a_gigabyte_through_exec() -> None:
    def upload(pipe: IO[bytes]) -> dict[str, int]:
        with pipe:
            for _block in range(1024):
                sent.update(block := os.urandom(2**20))
                pipe.write(block)
            remote = "for p in $(pgrep -f 'monsterstack-read[y]'); do cat /proc/$p/status; done"
            return {
                "controller_mb": peak_megabytes(Path(f"/proc/{process.pid}/status").read_text()),
                "node_mb": peak_megabytes(shop.worker().run(remote)),
            }

    sent, received, began = hashlib.sha256(), hashlib.sha256(), time.monotonic()
    line = [sys.executable, "-c", MAIN, *shop.command_words("exec", "shop", "store", "--", "cat")]
    pipe = subprocess.PIPE
    with (
        subprocess.Popen(line, stdin=pipe, stdout=pipe, cwd=PROJECT, env=environment()) as process,
        ThreadPoolExecutor() as pool,
    ):
        assert process.stdin is not None
        assert process.stdout is not None
        peaks = pool.submit(upload, process.stdin)
        while block := process.stdout.read(2**20):
            received.update(block)
    assert (process.returncode, received.digest()) == (0, sent.digest())
    seconds = round(time.monotonic() - began)
    note(TABLE, "1 GiB through exec", seconds=seconds, **peaks.result())


@pytest.mark.parametrize("storage", STORAGES)
def test_a_power_loss_of_the_worker(
    storage: str, tmp_path: Path, undo: contextlib.ExitStack
) -> None:
    stack, worker = shop.further_stack(tmp_path, "files"), shop.worker()
    stack.variables = dict(STORAGES[storage])
    services = {"web": service("data:/data", on=shop.ZONE_A)}
    stack.write(services, {"data": {}}, volumes={"data": {"shared": True}})
    undo.callback(shop.succeed, "site.yml")
    undo.callback(stack.remove)
    undo.callback(shop.wait_until_served)
    undo.callback(cluster().lab, "on", worker.name)
    stack.succeed()
    shop.move_to_worker(stack)
    stack.inside("python3", "-c", WRITE_SYNCED)
    files = stack.inside("python3", "-c", LISTING)
    with Visitors() as seen:
        cluster().lab("off", worker.name)
        seconds = until(lambda: stack.node() != worker, 240, "a task on another node")
    assert stack.inside("python3", "-c", LISTING) == files
    note(TABLE, f"the worker loses power, with {storage}", moved=seconds, **seen.figures())
