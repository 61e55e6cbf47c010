"""Plugs pulled while visitors come by HTTPS through one address.

Each test begins and ends with all nodes there and all services whole.
"""

from __future__ import annotations

import json
import time

import pytest
import yaml

from tests.machines.cluster import Node, cluster, note, until
from tests.machines.life import (
    Visitors,
    all_well,
    holders,
    leader,
    managers_seen_by,
    other_worker,
    shared_address,
    spare_the_first_manager,
)

pytestmark = pytest.mark.machines

SCENARIO = "edge-faults"
ADDRESS = shared_address()
HOST = "monsterstack.local"
MOST_LATE = 2.5  # seconds that an answer may take when a task's node dies
MOST_GAP = 1.5  # seconds without any answer when the address moves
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


def visitors(share: float = 1) -> Visitors:
    return Visitors(ADDRESS, HOST, (cluster().credentials / "edge_ca.pem").read_text(), share)


def holder() -> Node:
    """The one node that has the address."""
    (found,) = holders()
    return found


def other(*nodes: Node) -> Node:
    return next(node for node in cluster().managers if node not in nodes)


def status_from(node: Node) -> str:
    """What a visitor on a machine gets: a status, 000 for no answer within 5 seconds."""
    ask = f"curl -sk -m 5 -o /dev/null -w '%{{http_code}}' --resolve {HOST}:443:{ADDRESS}"
    return node.run(f"{ask} https://{HOST}/ || :")


def last_time(node: Node, words: str) -> float:
    """When keepalived said this last, in seconds since 1970; 0 for never."""
    log = f"journalctl -u keepalived --no-pager -o short-unix | grep '{words}' | tail -n 1"
    return float((node.run(log).split() or ["0"])[0])


def times_taken(*nodes: Node) -> int:
    """How often these nodes have taken the address."""
    log = "journalctl -u keepalived --no-pager -o cat"
    return sum(node.run(log).count("MASTER STATE") for node in nodes)


def proxy_of(node: Node) -> str:
    """The container; "" while there is none."""
    return next((one for at, one in cluster().containers("edge_proxy") if at == node), "")


def test_the_nodes_port_is_closed_and_opened() -> None:
    """With an edge the stack needs no port of its own, and canaries are seen all the same."""
    inventory = cluster().inventory / "group_vars/all/stacks.yml"
    settings = yaml.safe_load(inventory.read_text())["monsterstack_settings"]
    closed = json.dumps({"monsterstack_settings": {**settings, "port": 0}})
    node = cluster().workers[0]
    spare_the_first_manager()
    with visitors() as seen:
        run = cluster().playbook("site.yml", "-e", "stack=monsterstack", "-e", closed)
        assert run.code == 0, run.output
        with pytest.raises(ConnectionRefusedError):
            node.get("/")
        words = ["-e", "stack=monsterstack", "-e", closed, "-e", "tag=2.0", "-e", "canary=true"]
        run = cluster().playbook("rolling_update.yml", *words)
        assert run.code == 0, run.output
        assert "canary good" in run.text
        run = cluster().playbook("site.yml", "-e", "stack=monsterstack")
        assert run.code == 0, run.output
        assert node.get("/")[0] == 200
    note(SCENARIO, "port of the nodes closed, a canary, port opened", **seen.figures())
    assert seen.report["failed"] == 0, seen.report["failures"]


def test_answers_under_way_arrive_when_the_address_moves() -> None:
    """Twenty times, because only about one move in four falls into an answer."""
    before = times_taken(*cluster().managers)
    with visitors() as seen:
        for _ in range(20):
            # More than five starts in ten seconds would make systemd give it up.
            holder().run("systemctl restart keepalived; sleep 2")
    taken = times_taken(*cluster().managers) - before
    note(SCENARIO, "the address moved 20 times", **seen.figures(), taken=taken)
    assert seen.report["failed"] == 0, seen.report["failures"]
    # With equal priorities two nodes took it at 4 to 10 of the moves. They still do if the first
    # one stalls for a tenth of a second.
    assert taken in (20, 21)


def test_a_connection_that_cannot_go_on_is_reset() -> None:
    """Only bare acknowledgements are spared, and only for a second."""
    node = cluster().workers[0]
    said = node.run(f"python3 - {node.address} {ADDRESS} <<'END'\n{STRAY}END")
    assert said.split() == ["silence", "reset", "reset"]


def test_a_worker_dies() -> None:
    victim = other_worker()
    with visitors() as seen:
        cluster().lab("off", victim.name)
        time.sleep(30)
    cluster().lab("on", victim.name)
    until(all_well, 180)
    note(SCENARIO, "plug of a worker pulled", **seen.figures())
    assert seen.report["failed"] == 0, seen.report["failures"]
    assert seen.report["seconds"]["max"] <= MOST_LATE


def test_who_has_the_address_dies() -> None:
    victim = holder()
    with visitors() as seen:
        seen.pull(victim)
        time.sleep(30)
    cluster().lab("on", victim.name)
    until(lambda: all_well(other(victim)), 180)
    assert holder() != victim  # it does not move back
    note(SCENARIO, "plug of the node with the address pulled", **seen.figures())
    assert seen.lost == []
    assert seen.report["longest_gap"] <= MOST_GAP


@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_its_proxy_is_killed_or_hangs(signal: str) -> None:
    victim = holder()
    container = proxy_of(victim)
    with visitors() as seen:
        victim.run(f"docker kill --signal {signal} {container}")
        time.sleep(30)
    assert holder() != victim
    # A hung one runs for Swarm until its health check has failed.
    until(lambda: proxy_of(victim) != container and all_well(), 240)
    note(SCENARIO, f"proxy there gets SIG{signal}", **seen.figures())
    assert seen.report["longest_gap"] <= MOST_GAP


def test_its_proxy_hangs_during_a_short_burst_of_work() -> None:
    """The node is idle afterwards, so it does not get the 2.5 s of a busy one."""
    victim = holder()
    pid = victim.run(f"docker inspect -f '{{{{.State.Pid}}}}' {proxy_of(victim)}").strip()
    burst = "timeout 0.8 sh -c 'while :; do :; done'"
    stopped = float(
        victim.run(f"date +%s.%N; kill -STOP {pid}; {burst}; sleep 3; kill -CONT {pid}")
    )
    gave_up = last_time(victim, "FAULT STATE") - stopped
    note(SCENARIO, "proxy there hangs during a burst", gave_up_after=round(gave_up, 2))
    assert 0 < gave_up < 2
    assert holder() != victim


def test_the_managers_lose_their_quorum() -> None:
    first, has_address = leader(), holder()
    second = other(first, has_address)
    with visitors() as seen:
        seen.pull(first)
        time.sleep(15)
        cluster().lab("off", second.name)
        time.sleep(30)
    assert "Leader" not in managers_seen_by(other(first, second))
    for node in (first, second):
        cluster().lab("on", node.name)
    until(all_well, 240)
    note(SCENARIO, "leader killed, then the quorum", **seen.figures())
    # Only who has the address can take requests with it.
    assert (seen.lost if first == has_address else seen.report["failures"]) == []


def test_a_network_between_zones_is_cut() -> None:
    """The zone of who has the address is alone. Both sides have it then, until the cut heals."""
    alone = holder()
    zone = [node for node in cluster().nodes if node.zone == alone.zone]
    names = [node.name for node in zone]
    with visitors() as seen:
        cluster().lab("cut", *names)
        try:
            until(lambda: len(holders()) == 2, 20)
            time.sleep(30)
            inside = next(node for node in cluster().workers if node in zone)
            outside = next(node for node in cluster().workers if node not in zone)
            sides = {"alone": status_from(inside), "others": status_from(outside)}
        finally:
            begun = time.time()
            cluster().lab("join", *names)
        healed = time.time()
        until(lambda: len(holders()) == 1, 20)
        # Now, since Swarm may replace the proxy there later, and the address moves once more.
        gave_up = max(last_time(node, "BACKUP STATE") for node in cluster().managers)
    until(all_well, 180)
    figures = {**seen.figures(), **sides, "two_holders_after_the_cut": round(gave_up - healed, 2)}
    note(SCENARIO, "network between zones cut", **figures)
    assert sides["others"] == "200"
    assert begun <= gave_up <= healed + 1


def test_a_node_is_drained_whose_task_is_the_only_one_that_visitors_reach() -> None:
    """Seen after the partition: three tasks ran, and the drain of one closed the page for 38 s."""
    tasks = cluster().containers("monsterstack_frontend")
    if len({node.name for node, _container in tasks}) == 1:
        assert cluster().playbook("playbooks/rebalance.yml").code == 0
        tasks = cluster().containers("monsterstack_frontend")
    nodes = [node for node, _container in tasks]
    last = min(nodes, key=nodes.count)
    assert 2 * nodes.count(last) <= len(nodes), "by Swarm's list enough of them run elsewhere"
    for node, container in tasks:
        for network in ("ingress", "edge") if node != last else ():
            node.run(f"docker network disconnect {network} {container}")
    time.sleep(5)  # until all nodes have heard of it
    doctor = cluster().playbook("playbooks/doctor.yml").text
    assert f"no node's network knows {len(nodes) - nodes.count(last)} of its running" in doctor
    assert "docker service update --force monsterstack_frontend" in doctor
    assert "systemctl restart docker" not in doctor
    # One task answers for three. All requests would overload it, with or without a drain.
    with visitors(share=1 / 3) as seen:
        words = ["-e", "do=reboot", "-e", f"node={last.name}", "-e", "probe_rate=2"]
        run = cluster().playbook("playbooks/maintenance.yml", *words, timeout=1200)
    assert run.code == 0, run.output
    note(SCENARIO, "the node with the only task that is reached is drained", **seen.figures())
    assert seen.report["failed"] == 0, seen.report["failures"]
    assert "that Swarm's network has forgotten" in run.text


def test_every_node_is_rebooted() -> None:
    before = holder()
    with visitors() as seen:
        run = cluster().playbook("playbooks/maintenance.yml", "-e", "do=reboot", timeout=2400)
    assert run.code == 0, run.output
    assert all_well()
    note(SCENARIO, "every node rebooted in turn", **seen.figures(), moved=holder() != before)
    assert seen.report["failed"] == 0, seen.report["failures"]


def test_the_address_stays_where_all_is_calm() -> None:
    before = holder()
    moves = times_taken(before)
    with visitors() as seen:
        run = cluster().playbook("rolling_update.yml", "-e", "stack=monsterstack", "-e", "tag=1.0")
        time.sleep(60)
    assert run.code == 0, run.output
    assert run.changed
    assert holder() == before
    assert times_taken(before) == moves
    note(SCENARIO, "a release, and a calm minute", **seen.figures())
    assert seen.report["failed"] == 0, seen.report["failures"]
    assert set(seen.forms) == {200}
