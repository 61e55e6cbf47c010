"""Faults while clients come by HTTPS through one address."""

import time

import pytest

from tests.machines.cluster import cluster, note, until
from tests.machines.doctor import Doctor, wait_until_healthy
from tests.machines.kiosk import WEB
from tests.machines.visitors import (
    Visitors,
    ask_from,
    holder,
    holders,
    shared_address,
    spare_the_first_manager,
    times_taken,
    wait_until_served,
)

pytestmark = [pytest.mark.machines, pytest.mark.scenario("edge-faults")]
rare = pytest.mark.sampled(1, "faults")

DETECTED = 15  # seconds after which the other nodes send nothing to a dead one
# Segments of connections that nobody knows: an acknowledgement, the same one later, and a request.
STRAY = """
import random, select, socket, struct, sys
own, address = sys.argv[1:]
raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
raw.connect((address, 0))
def send(port, flags, data=b""):
    segment = struct.pack("!HHIIBBHHH", port, 443, 1, 1, 0x50, flags, 1000, 0, 0) + data
    whole = socket.inet_aton(own) + socket.inet_aton(address) + struct.pack("!HH", 6, len(segment))
    check = -sum(word for (word,) in struct.iter_unpack("!H", whole + segment)) % 0xFFFF
    raw.send(segment[:16] + struct.pack("!H", check) + segment[18:])
    while select.select([raw], [], [], 1.5)[0]:
        answer = raw.recv(100)[20:]
        if answer[2:4] == segment[:2] and answer[13] & 0x04:
            return "reset"
    return "silence"
port = random.randrange(2000, 30000)
print(send(port, 0x10), send(port, 0x10), send(port + 1, 0x18, b"GET "))
"""


def other(*nodes):
    return next(node for node in cluster().managers if node not in nodes)


def maintain(node, work):
    words = ("-e", f"do={work}", "-e", f"node={node.name}", "-e", "rebalance=false")
    run = cluster().playbook("playbooks/maintenance.yml", *words)
    assert run.code == 0, run.output


@pytest.fixture
def on_every_node(undo):
    """One task of the page on each node, in place of two on the worker."""
    manager, update = cluster().managers[0], f"docker service update --quiet {WEB}"
    undo(manager.run, f"{update} --replicas 2 --constraint-add 'node.role == worker'")
    manager.run(f"{update} --replicas 1 --constraint-rm 'node.role == worker'")
    # Two nodes that share a core miss their heartbeats if both start a task at the same time.
    for replicas in (2, 3, 4):
        manager.run(f"{update} --replicas {replicas}")
    nodes = list(cluster().nodes)
    until(lambda: [node for node, _id in cluster().containers(WEB)] == nodes, 60, "one task each")


@pytest.fixture
def apart_from_the_holder(undo):
    """One task of the page on the first manager and one on the worker, and the address elsewhere.

    The other two managers share a core. `Visitors` favours the holder, which starves its neighbour
    if either of them starts a task.
    """
    first, *others = cluster().managers
    update = f"docker service update --quiet {WEB}"
    add, remove = (
        " ".join(f"--constraint-{verb} 'node.hostname != {node.name}'" for node in others)
        for verb in ("add", "rm")
    )
    undo(first.run, f"{update} --replicas 2 {remove} --constraint-add 'node.role == worker'")
    first.run(f"{update} --replicas 1 {add} --constraint-rm 'node.role == worker'")
    first.run(f"{update} --replicas 2")
    nodes = [first, cluster().workers[0]]
    until(lambda: [node for node, _id in cluster().containers(WEB)] == nodes, 60, "one task each")
    spare_the_first_manager()


def test_responses_in_flight_arrive_when_the_address_moves():
    """Many times, because only about one move in four falls into a response."""
    moves, before = 12, times_taken()
    with Visitors() as seen:
        for _ in range(moves):
            # More than five starts in ten seconds would make systemd give it up.
            holder().run("systemctl restart keepalived; sleep 1.5")
    taken = times_taken() - before
    note("edge", f"the address moved {moves} times", **seen.figures(), taken=taken)
    assert seen.report["failures"] == []
    # With equal priorities two nodes took it at a third of the moves. They still do if the first
    # one stalls for a tenth of a second.
    assert taken in (moves, moves + 1)


def test_a_connection_that_cannot_go_on_is_reset() -> None:
    """Only bare acknowledgements are spared, and only for a second."""
    node = cluster().workers[0]
    said = node.run(f"python3 - {node.address} {shared_address()} <<'END'\n{STRAY}END")
    assert said.split() == ["silence", "reset", "reset"]


def test_the_holder_loses_power(undo):
    victim = holder()
    undo(cluster().lab, "on", victim.name)
    with Visitors() as seen:
        seen.pull(victim)
        time.sleep(DETECTED)
    note("edge", "the holder loses power", **seen.figures())
    assert seen.lost == []
    cluster().lab("on", victim.name)
    wait_until_served()
    assert holder() != victim  # it does not move back


def test_the_holder_is_rebooted():
    victim, boot = holder(), "cat /proc/sys/kernel/random/boot_id"
    before = victim.run(boot)
    with Visitors() as seen:
        maintain(victim, "reboot")
    note("edge", "the holder is rebooted", **seen.figures())
    assert victim.run(boot) != before
    assert seen.report["failures"] == []


@rare
@pytest.mark.usefixtures("on_every_node")
def test_a_worker_loses_power(undo):
    victim = cluster().workers[0]
    undo(cluster().lab, "on", victim.name)
    with Visitors() as seen:
        cluster().lab("off", victim.name)
        time.sleep(DETECTED)
    note("edge", "a worker loses power", **seen.figures())
    assert seen.report["failures"] == []


@rare
@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_the_holders_proxy_is_killed_or_hangs(signal, undo):
    """Requests are lost until the address has moved, and none afterwards."""
    victim = holder()
    container = victim.run("docker ps -qf name=edge_proxy").strip()
    undo(victim.run, f"docker kill --signal CONT {container} || :")
    with Visitors() as seen:
        victim.run(f"docker kill --signal {signal} {container}")
        until(lambda: holder() != victim, 20, "a failover")
        moved = time.time()
        time.sleep(8)
    note("edge", f"the holder's proxy gets SIG{signal}", **seen.figures())
    since = moved - seen.report["started"]
    assert [one for one in seen.report["failures"] if one["at"] > since] == []


@rare
def test_the_managers_lose_their_quorum(undo):
    listed = cluster().managers[0].docker("node ls --format json")
    first = cluster().node(next(x["Hostname"] for x in listed if x["ManagerStatus"] == "Leader"))
    has_address = holder()
    second = other(first, has_address)
    undo(cluster().lab, "on", first.name, second.name)
    with Visitors() as seen:
        seen.pull(first)
        time.sleep(DETECTED)
        cluster().lab("off", second.name)
        time.sleep(DETECTED)
        assert "Leader" not in other(first, second).run("timeout 10 docker node ls 2>&1 || :")
    note("edge", "the leader loses power, then the quorum", **seen.figures())
    # Only the holder can take requests with it.
    assert (seen.lost if first == has_address else seen.report["failures"]) == []


@rare
def test_the_holder_is_partitioned(undo):
    """Both sides have the address then, until the partition heals."""
    alone = holder()
    undo(wait_until_healthy)
    undo(cluster().lab, "join", alone.name)
    cluster().lab("cut", alone.name)
    until(lambda: len(holders()) == 2, 20, "a holder on each side")
    time.sleep(DETECTED)
    assert ask_from(cluster().workers[0]) == "hello 200"
    cluster().lab("join", alone.name)
    seconds = until(lambda: len(holders()) == 1, 20, "one holder")
    note("edge", "the holder is partitioned", one_holder_after=seconds)


@pytest.mark.sampled(1, "slow")
@pytest.mark.usefixtures("apart_from_the_holder")
def test_a_node_is_drained_whose_task_is_the_only_one_that_clients_reach():
    """A partition can leave tasks that run and that no network knows."""
    last = cluster().workers[0]
    for node, container in cluster().containers(WEB):
        for network in ("ingress", "behind-edge-kiosk") if node != last else ():
            node.run(f"docker network disconnect {network} {container}")
    time.sleep(5)  # until all nodes have heard of it
    doctor = Doctor()
    doctor.assert_errors(f"service {WEB}: no node's network knows 1 of its running")
    assert doctor.to_force == {WEB}
    with Visitors() as seen:
        maintain(last, "nothing")
    note("edge", "the node with the only reachable task is drained", **seen.figures())
    assert seen.report["failures"] == []
