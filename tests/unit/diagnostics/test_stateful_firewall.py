"""The test of ESP against real nftables, with each node in a network namespace of its own."""

import ctypes
import dataclasses
import math
import os
import shutil
import socket
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from itertools import combinations
from unittest import mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import packets
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_case import (
    Case,
    Explained,
    Joined,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_network import (
    check_paths,
)

pytestmark = [
    pytest.mark.waits,
    pytest.mark.skipif(os.geteuid() or not shutil.which("nft"), reason="needs root and nft"),
]

CLONE_NEWNET = 0x40000000
PORTS = "udp dport { 4789, 7946 } accept"
STATE = "ct state established accept"
NO_RULE = f"{STATE}; {PORTS}"
RULE = f"{NO_RULE}; meta l4proto esp accept"


class Clock:
    """Advances with the slowest node's bursts, so that a delayed thread is no blocked path."""

    interval = 1 / 64  # exact in binary, so the sums are too

    def __init__(self, nodes):
        self.times = dict.fromkeys(nodes, 0.0)

    def monotonic(self):
        return min(self.times.values())


class Node:
    """A thread in a new network namespace, which ends with it."""

    def __init__(self, number, rules):
        self.name, self.address = f"n{number}", f"192.0.2.{number}"
        self.hears_gossip = rules != "drop"
        self.thread = ThreadPoolExecutor(1)
        assert self.call(ctypes.CDLL(None).unshare, CLONE_NEWNET) == 0
        self.id = self.call(threading.get_native_id)
        chain = f"chain input {{ type filter hook input priority 0; policy drop; {rules}; }}"
        self.run(f"ip link set lo up; nft 'table inet provider {{ {chain}; }}'")

    def call(self, function, *arguments):
        return self.thread.submit(function, *arguments).result()

    def run(self, script):
        self.call(subprocess.check_call, ["sh", "-ec", script])

    def send(self, other, protocol, packet):
        def send():
            with socket.socket(socket.AF_INET, socket.SOCK_RAW, protocol) as sock:
                sock.sendto(packet, (other.address, 0))

        self.call(send)

    def checkup(self, others, seconds, clock):
        node = self

        class Exchange(packets.Exchange):
            interval, linger = clock.interval, 0.25

            def _send(self, *arguments):
                super()._send(*arguments)
                clock.times[node] += self.interval

        exchange = Exchange(self.address, [one.address for one in others], 4789, 1500)
        for peer in exchange.peers.values():
            peer.gossip = int(self.hears_gossip)  # no engine runs here
        try:
            heard = exchange.run(seconds)
        finally:
            clock.times[self] = math.inf
        peers = {one.name: dataclasses.asdict(heard[one.address]) | {"tcp": {}} for one in others}
        return {"peers": peers}


@pytest.fixture
def connect():
    nodes = []

    def connect(*firewalls):
        nodes.extend(Node(number, rules) for number, rules in enumerate(firewalls, 1))
        for one, other in combinations(nodes, 2):
            one.run(f"ip link add {other.name} type veth peer name {one.name} netns {other.id}")
            for own, peer in ((one, other), (other, one)):
                own.run(f"ip address add {own.address} peer {peer.address} dev {peer.name}")
                own.run(f"ip link set {peer.name} up")
        return nodes

    yield connect
    for node in nodes:
        node.thread.shutdown()


def diagnose(nodes, seconds=1.0, encrypted=True):
    """Return the findings, each up to its first comma after the place."""
    clock = Clock(nodes)
    with mock.patch.object(packets, "time", clock):
        running = {
            node.name: node.thread.submit(node.checkup, set(nodes) - {node}, seconds, clock)
            for node in nodes
        }
        checkups = {name: future.result() for name, future in running.items()}
    case = Case([], checkups, {}, 0, joined=Joined(encrypted, 1500))
    findings = check_paths(case, Explained())
    return [f"{one.level} {one.where}: {one.problem.partition(',')[0]}" for one in findings]


def blocked(receiver, sender):
    return f"error {receiver}: ESP (IP protocol 50) does not pass to it from {sender}"


def unproven(names):
    return f"notice {names}: ESP passes now"


def test_a_missing_rule_is_found_again_and_again_until_it_is_added(connect):
    nodes = connect(NO_RULE, NO_RULE)
    assert diagnose(nodes) == diagnose(nodes) == [blocked("n2", "n1")]
    for node in nodes:
        node.run("nft add rule inet provider input meta l4proto esp accept")
    assert diagnose(nodes, 10) == [unproven("n1")]


@pytest.mark.parametrize(("receiver", "sender"), [(1, 3), (2, 1), (3, 2)])
def test_the_one_node_of_three_without_the_rule_is_named(connect, receiver, sender):
    nodes = connect(*(NO_RULE if number == receiver else RULE for number in (1, 2, 3)))
    assert diagnose(nodes) == [blocked(f"n{receiver}", f"n{sender}")]


def test_three_new_nodes_prove_their_rules_and_busy_ones_get_a_notice(connect):
    nodes = connect(RULE, RULE, RULE)
    assert diagnose(nodes, 10) == []
    assert diagnose(nodes, 10) == [unproven("n1, n2, n3")]
    assert diagnose(nodes, 10, encrypted=False) == []


def test_a_node_that_has_tried_in_vain_goes_first(connect):
    first, second = nodes = connect(NO_RULE, NO_RULE)
    second.send(first, packets.ESP, bytes(40))
    assert diagnose(nodes) == [blocked("n1", "n2")]


def test_firewalls_that_traffic_has_opened_prove_nothing(connect):
    first, second = nodes = connect(NO_RULE, NO_RULE)
    first.send(second, packets.ESP, bytes(40))
    second.send(first, packets.ESP, bytes(40))
    assert diagnose(nodes, 10) == [unproven("n1, n2")]


def test_a_kernel_that_tracks_no_connections_proves_nothing(connect):
    assert diagnose(connect("accept", "accept"), 10) == [unproven("n1, n2")]


def test_a_stateless_firewall_against_the_response_is_found(connect):
    assert diagnose(connect(PORTS, RULE)) == [blocked("n1", "n2")]


def test_nodes_between_which_nothing_passes_are_one_partition(connect):
    (finding,) = diagnose(connect("drop", "drop"))
    assert finding.startswith("error n2: nothing passes between it and n1")
