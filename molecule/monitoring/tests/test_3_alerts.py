"""Failures reach the receiver, and a good release does not. Prometheus runs on w1."""

import time

from tests.machines.cluster import cluster, until
from tests.machines.monitoring import (
    nodes_on_the_map,
    play,
    query,
    wait_until_quiet,
    wait_until_scraped,
)


def test_a_good_release_is_seen_and_raises_no_alert(inbox):
    wait_until_quiet()
    inbox.alerts.clear()
    heartbeats, tag = inbox.heartbeats, str(int(time.time()))
    run = play("rolling_update.yml", stack="monsterstack", tag=tag)
    assert run.code == 0, run.output
    until(lambda: bool(query(f'swarm_release_info{{tag="{tag}"}}')), 60, "the release's metric")
    assert query(f'max_over_time(swarm_lock_held{{stack="monsterstack"}}[{round(run.seconds)}s])')
    wait_until_quiet()
    until(lambda: inbox.heartbeats > heartbeats, 120, "a sign that the receiver is reachable")
    assert inbox.alerts == []


def test_a_full_disk_and_a_crash_loop_are_reported(inbox, undo):
    wait_until_scraped()
    manager, worker = cluster().nodes
    size, free = map(int, worker.run("df --output=size,avail -B1 /").split()[-2:])
    image = cluster().service("monitoring_socket")["TaskTemplate"]["ContainerSpec"]["Image"]
    since = time.monotonic()
    manager.run(f"docker service create -qd --name crashing --entrypoint false {image}")
    undo(manager.run, "docker service rm crashing")
    undo(worker.run, "rm -f /var/tmp/full")
    worker.run(f"fallocate -l {free - size // 20} /var/tmp/full")
    inbox.wait(since, 240, alertname="DiskFull", node="w1", mountpoint="/")
    inbox.wait(since, 300, alertname="ServiceCrashLooping", service="crashing")


def test_the_watchdog_reports_the_monitoring_nodes_power_loss_once(inbox):
    wait_until_scraped()
    inbox.alerts.clear()
    since = time.monotonic()
    try:
        cluster().lab("off", "w1")
        inbox.wait(since, 240, alertname="NodeDown", node="w1")
        until(lambda: nodes_on_the_map()["w1"]["level"] == "bad", 240, "a red node on the map")
    finally:
        cluster().lab("on", "w1")
    wait_until_scraped()
    assert [has["node"] for _at, has in inbox.alerts if has["alertname"] == "NodeDown"] == ["w1"]


def test_a_lost_quorum_and_the_dead_manager_are_reported(inbox, undo):
    """With w1 as the second of two managers, one power loss costs the quorum."""
    wait_until_scraped()
    manager = cluster().managers[0]
    undo(until, lambda: bool(manager.run("docker node demote w1")), 240, "the quorum's return")
    manager.run("docker node promote w1")
    proxies = 'swarm_service_replicas_running{service="monitoring_socket"} == 2'
    wanted = f"{proxies} and on () swarm_managers_reachable == 2"
    until(lambda: bool(query(wanted)), 180, "a second manager with its socket proxy")
    since = time.monotonic()
    undo(cluster().lab, "on", "m1")
    cluster().lab("off", "m1")
    inbox.wait(since, 300, alertname="QuorumLost")
    inbox.wait(since, 120, alertname="NodeDown", node="m1")
