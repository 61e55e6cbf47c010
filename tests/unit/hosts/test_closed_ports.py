"""The rules that close Swarm's ports: their plan, and their effect in network namespaces."""

import contextlib
import os
import shutil
import subprocess
import sys
import uuid

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import closed_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.closed_ports import Rules
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.addresses import node_set
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import sha256

HOST, NODE, STRANGER = ({4: f"192.0.2.{n}", 6: f"2001:db8::{n}"} for n in (1, 5, 9))
RULES = Rules.of([*HOST.values(), *NODE.values()], 4789, [5443])
CLOSED = {"2377/tcp", "7946/tcp", "5443/tcp", "7946/udp", "4789/udp"}
OTHERS = {"22/tcp", "443/tcp", "4789/tcp", "51820/udp"}
# This listens in one namespace, sends from another, and prints the ports that were reached.
PROBE = """
import ctypes, select, socket, sys
here, there, source, target, *ports = sys.argv[1:]
def opened(namespace, kind):
    with open(f"/run/netns/{namespace}") as file:
        assert ctypes.CDLL(None).setns(file.fileno(), 0) == 0
    return socket.socket(socket.AF_INET6 if ":" in target else socket.AF_INET, kind)
listeners, senders = {}, []
for port in ports:
    number, protocol = port.split("/")
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    listener, sender = opened(there, kind), opened(here, kind)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((target, int(number)))
    if protocol == "tcp":
        listener.listen()
    sender.bind((source, 0))
    sender.setblocking(False)
    sender.connect_ex((target, int(number)))
    if protocol == "udp":
        sender.send(b"x")
    listeners[listener] = port
    senders.append(sender)
while listeners and (ready := select.select(listeners, [], [], 1.5)[0]):
    print(*map(listeners.pop, ready))
"""


def test_the_rules_are_read_back_from_their_script():
    assert Rules.parse(RULES.files()[closed_ports.SCRIPT]) == RULES


def test_admitting_a_known_node_changes_nothing_and_another_keeps_the_rest():
    assert RULES.admitting([NODE[4]]) == RULES
    assert set(RULES.admitting([STRANGER[4]]).sources) == {*RULES.sources, STRANGER[4]}


@pytest.mark.parametrize("text", ["m1.example.org", "192.0.2.1'; reboot", ""])
def test_a_source_that_is_no_address_is_rejected(text):
    with pytest.raises(ValueError, match="docker_engine_swarm_ports_from"):
        Rules.of([text], 4789)


WORK = {
    "in force": (True, RULES, False),
    "stopped": (False, RULES, True),
    "another node": (True, RULES.admitting([STRANGER[4]]), True),
    "another port": (True, Rules.of(RULES.sources, 7777, [5443]), True),
    "no systemd": (None, RULES, False),
}


@pytest.mark.parametrize(("is_closed", "wanted", "has_work"), WORK.values(), ids=WORK)
def test_only_other_or_unloaded_rules_are_work(is_closed, wanted, has_work):
    files = {path: sha256(text) for path, text in RULES.files().items()}
    assert closed_ports.has_work({"ports_closed": is_closed, "files": files}, wanted) is has_work


def test_the_doctor_names_only_members_with_open_ports():
    states = {"m1": (True, "active"), "m2": (False, "active"), "m3": (False, "inactive")}
    facts = {n: {"ports_closed": c, "swarm": {"state": s}} for n, (c, s) in states.items()}
    assert [(f.level, f.where) for f in closed_ports.findings(facts)] == [("error", "m2")]


def test_members_outside_the_inventory_count_unless_the_run_replaces_them():
    members = [{"id": "guest", "addr": NODE[4]}, {"id": "old", "addr": STRANGER[4]}]
    swarm = {"nodes": members, "managers": [f"{STRANGER[4]}:2377"]}
    hosts = {"m1": {"ansible_host": HOST[4], "preflight_host": {"swarm": swarm}}}
    assert node_set(hosts, ["m1"]) == [HOST[4], NODE[4], STRANGER[4]]
    assert node_set(hosts, ["m1"], ["old"]) == [HOST[4], NODE[4]]


class Network:
    """Two namespaces on one link: a host, and an outside with a node's and a stranger's address."""

    def __init__(self, folder):
        self.folder = folder
        self.host, self.outside = (f"ports-{uuid.uuid4().hex[:8]}" for _side in range(2))

    def run(self, namespace, *command):
        path = {"PATH": f"{self.folder}:{os.environ['PATH']}"}
        words = ["ip", "netns", "exec", namespace, *command]
        done = subprocess.run(
            words, env=path, capture_output=True, text=True, timeout=60, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def connect(self):
        link = f"link add eth0 type veth peer name eth0 netns {self.outside}"
        self.run(self.host, "ip", *link.split())
        for namespace, owners in ((self.host, [HOST]), (self.outside, [NODE, STRANGER])):
            steps = ["ip link set lo up", "ip link set eth0 up"]
            steps += [f"ip address add {owner[4]}/24 dev eth0" for owner in owners]
            steps += [f"ip address add {owner[6]}/64 dev eth0 nodad" for owner in owners]
            self.run(namespace, "sh", "-ec", "; ".join(steps))

    def load(self, rules):
        self.run(self.host, "sh", "-c", rules.files()[closed_ports.SCRIPT], "sh", "load")

    def reached(self, source, version):
        ends = (self.outside, self.host, source[version], HOST[version])
        output = self.run(self.outside, sys.executable, "-c", PROBE, *ends, *CLOSED, *OTHERS)
        return set(output.split())


@pytest.fixture(params=["nft", "legacy"])
def network(request, tmp_path):
    if os.geteuid() or not shutil.which(f"iptables-{request.param}"):
        pytest.skip("needs root and iptables")
    for name in ("iptables", "iptables-restore", "ip6tables", "ip6tables-restore"):
        (tmp_path / name).symlink_to(shutil.which(f"xtables-{request.param}-multi"))
    made = Network(tmp_path)
    with contextlib.ExitStack() as removals:
        for namespace in (made.host, made.outside):
            if subprocess.call(["ip", "netns", "add", namespace]):
                pytest.skip("needs network namespaces")
            removals.callback(subprocess.call, ["ip", "netns", "delete", namespace])
        try:
            made.run(made.host, "sh", "-ec", "iptables -t mangle -S; ip6tables -t mangle -S")
        except AssertionError:
            pytest.skip(f"this kernel has no iptables-{request.param}")
        made.connect()
        yield made


@pytest.mark.parametrize("version", [4, 6])
def test_a_stranger_reaches_all_other_ports_and_a_node_reaches_all(network, version):
    # The host has a firewall that accepts everything.
    program = "iptables" if version == 4 else "ip6tables"
    network.run(network.host, program, "-t", "mangle", "-A", "PREROUTING", "-j", "ACCEPT")
    network.run(network.host, program, "-A", "INPUT", "-j", "ACCEPT")
    assert network.reached(STRANGER, version) >= CLOSED
    network.load(RULES.admitting(STRANGER.values()))
    network.load(RULES)
    assert network.reached(STRANGER, version) == OTHERS
    assert network.reached(NODE, version) == CLOSED | OTHERS
    jumps = network.run(network.host, program, "-t", "mangle", "-S", "PREROUTING")
    assert jumps.count(closed_ports.CHAIN) == 1


@pytest.mark.parametrize("program", ["iptables", "ip6tables"])
def test_the_watch_lasts_until_the_rules_are_removed(network, monkeypatch, program):
    monkeypatch.setattr(closed_ports, "WATCH_SECONDS", 0.1)
    script = RULES.files()[closed_ports.SCRIPT]
    watch = ("sh", "-c", 'timeout "$1" sh -c "$0" sh watch; echo $?', script)
    network.load(RULES)
    assert network.run(network.host, *watch, "1") == "124\n"
    network.run(network.host, program, "-t", "mangle", "-F")
    assert network.run(network.host, *watch, "30") == "1\n"
