"""Failures reach the receiver, and planned work does not."""

from __future__ import annotations

import time

from tests.machines.cluster import cluster, note, until
from tests.machines.monitoring import nodes_on_the_map, others, play, query, wait_until_healthy


def test_a_good_release_and_a_maintenance_raise_no_alert(inbox):
    tag = str(int(time.time()))
    run = play("rolling_update.yml", stack="monsterstack", tag=tag)
    assert run.code == 0, run.output
    until(lambda: bool(query(f'swarm_release_info{{tag="{tag}"}}')), 60, "the release's metric")
    node = others()[0].name
    run = play("playbooks/maintenance.yml", do="reboot", node=node, rebalance=False)
    assert run.code == 0, run.output
    wait_until_healthy()
    # Prometheus saw the node go, and the receiver was reachable.
    assert query(f"min_over_time(swarm_managers_reachable[{round(run.seconds) + 200}s]) == 2")
    assert inbox.heartbeats > 0
    assert inbox.alerts == []


def test_a_full_disk_and_a_crash_loop_are_reported(inbox):
    node, manager = others()[0], cluster().managers[0]
    size, free = map(int, node.run("df --output=size,avail -B1 /").split()[-2:])
    image = cluster().service("monitoring_socket")["TaskTemplate"]["ContainerSpec"]["Image"]
    since = time.monotonic()
    manager.run(f"docker service create -qd --name crashing --entrypoint false {image}")
    try:
        filled = time.monotonic()
        node.run(f"fallocate -l {free - size // 20} /var/tmp/full")
        seconds = inbox.wait(filled, 240, alertname="DiskFull", node=node.name, mountpoint="/")
        note("monitoring", "full disk", seconds=seconds)
        node.run("rm /var/tmp/full")
        seconds = inbox.wait(since, 300, alertname="ServiceCrashLooping", service="crashing")
        note("monitoring", "crash loop", seconds=seconds)
    finally:
        node.run("rm -f /var/tmp/full")
        manager.run("docker service rm crashing")


def test_a_power_loss_and_then_a_lost_quorum_are_reported(inbox):
    first, second = others()
    try:
        since = time.monotonic()
        cluster().lab("off", first.name)
        seconds = inbox.wait(since, 240, alertname="NodeDown", node=first.name)
        note("monitoring", "power loss", seconds=seconds)
        assert query(f'up{{job="node", node="{first.name}"}} == 0')
        until(lambda: nodes_on_the_map()[first.name]["level"] == "bad", 180, "a red node")

        since = time.monotonic()
        cluster().lab("off", second.name)
        note("monitoring", "lost quorum", seconds=inbox.wait(since, 300, alertname="QuorumLost"))
        inbox.wait(since, 120, alertname="NodeDown", node=second.name)
    finally:
        cluster().lab("on", first.name, second.name)
    wait_until_healthy()
