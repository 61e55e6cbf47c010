"""MonsterStack on nodes that are containers, and the lab's commands for them.

Their Docker runs in one virtual machine, so this computer needs neither Docker nor IPVS.
"""

import json
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.machines.cluster import PROJECT, cluster, until

pytestmark = [pytest.mark.machines, pytest.mark.slow]

FOLDER = Path(__file__).parent / "containers"
SUBNET, LAPTOP = "198.18.51.0/24", "198.18.50.11"


def output(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=3600, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def lab(*words):
    return output(FOLDER / "lab", *words)


def virtual_lab(*words):
    return output(PROJECT / "bin/lab", "-i", FOLDER / "vm", *words)


def on_their_host(command):
    return virtual_lab("ssh", "laptop", command)


def remove():
    """The containers and their route go with the virtual machine."""
    virtual_lab("down")
    for folder in (
        Path.home() / ".local/state/monsterstack-lab/containers",
        FOLDER / "credentials",
    ):
        shutil.rmtree(folder, ignore_errors=True)
    cluster.cache_clear()


@pytest.fixture(scope="module", autouse=True)
def _applied():
    remove()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CLUSTER_INVENTORY", str(FOLDER / "inventory"))
        try:
            virtual_lab("up", "--kernel", "fast")
            output("ip", "route", "replace", SUBNET, "via", LAPTOP)
            on_their_host(f"sudo iptables -I DOCKER-USER -i eth0 -d {SUBNET} -j ACCEPT")
            lab("up")
            run = cluster().playbook("site.yml", timeout=2400)
            assert run.code == 0, run.output
            yield
        finally:
            remove()


def states():
    return {node["name"]: node["state"] for node in json.loads(lab("status", "--json"))["nodes"]}


def serves(node):
    status, _headers, body = node.get("/")
    return status == 200 and b"<title>MonsterStack" in body


def test_the_nodes_are_containers():
    assert {node.run("systemd-detect-virt -c").strip() for node in cluster().nodes} == {"docker"}


def test_a_second_run_changes_nothing():
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output


def test_the_page_answers_on_every_node_also_without_a_task():
    with_task = {node.name for node, _id in cluster().containers("monsterstack_frontend")}
    assert with_task == {"w1"}
    assert all(serves(node) for node in cluster().nodes)


def test_memory_limits_reach_the_tasks():
    ((node, redis),) = cluster().containers("monsterstack_redis")
    assert int(node.run(f"docker exec {redis} cat /sys/fs/cgroup/memory.max")) == 256 * 2**20


def test_the_hosts_kernel_settings_are_left_alone():
    """The engine role sets this one to 1 wherever it can."""
    assert on_their_host("cat /proc/sys/vm/overcommit_memory").strip() == "0"


def test_a_port_is_forwarded_to_the_loopback():
    lab("forward", "5000", "m1", "5000")
    assert "<title>MonsterStack" in on_their_host("curl -fsS -m 20 http://127.0.0.1:5000/")


def test_a_node_keeps_its_disk_over_a_power_loss():
    worker = cluster().node("w1")
    who = "docker info --format '{{.Swarm.NodeID}}'; cat /etc/hosts"
    before = worker.run(who)
    lab("off", "w1")
    try:
        assert states() == {"m1": "on", "w1": "off"}
    finally:
        lab("on", "w1")
    until(lambda: worker.run(who) == before, 60, "the same member of the swarm")
    until(lambda: all(serves(node) for node in cluster().nodes), 300, "the page")
