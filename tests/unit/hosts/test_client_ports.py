"""The rules that refuse clients on a new node, in network namespaces."""

import subprocess
import sys
import uuid

import pytest

from tests.unit.hosts.test_closed_ports import HOST, NODE, STRANGER, network
from tests.unit.playing import PROJECT

__all__ = ["network"]
pytestmark = pytest.mark.extended

CALL = f"""
import pathlib, sys
sys.path.insert(0, "{PROJECT}/collections")
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import client_ports
client_ports.MARK = pathlib.Path(sys.argv[1])
client_ports.close(sys.argv[2:]) if sys.argv[2:] else client_ports.reopen()
"""
# This listens in one namespace, and prints the ports that refuse a connection from another.
PROBE = """
import ctypes, socket, sys
here, there, source, target = sys.argv[1:]
def opened(namespace, address, port):
    with open(f"/run/netns/{namespace}") as file:
        assert ctypes.CDLL(None).setns(file.fileno(), 0) == 0
    made = socket.socket(socket.AF_INET6 if ":" in target else socket.AF_INET)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    made.bind((address, port))
    made.settimeout(20)
    return made
for port in (80, 443, 8000):
    with opened(there, "", port) as listener, opened(here, source, 0) as client:
        listener.listen()
        try:
            client.connect((target, port))
        except ConnectionRefusedError:
            print(port)
"""
# As Docker publishes a container's ports. It adds its rules after those under test.
PUBLISH = """
ip link add docker_gwbridge type veth peer name eth0 netns {container}
ip address add 172.18.0.1/24 dev docker_gwbridge
ip link set docker_gwbridge up
ip -n {container} address add 172.18.0.2/24 dev eth0
ip -n {container} link set eth0 up
ip -n {container} route add default via 172.18.0.1
echo 1 >/proc/sys/net/ipv4/ip_forward
iptables -t nat -A PREROUTING -p tcp -m addrtype --dst-type LOCAL -j DNAT --to 172.18.0.2
iptables -I FORWARD -j ACCEPT
iptables -I FORWARD -j DOCKER-USER
"""


@pytest.fixture
def container():
    name = f"ports-{uuid.uuid4().hex[:8]}"
    subprocess.check_call(["ip", "netns", "add", name])
    yield name
    subprocess.check_call(["ip", "netns", "delete", name])


def test_only_clients_of_the_edge_are_refused_until_the_ports_open(network, container, tmp_path):
    mark = tmp_path / "mark"

    def call(*nodes):
        network.run(network.host, sys.executable, "-c", CALL, str(mark), *nodes)

    def refused(source):
        """IPv4 goes to the container, and IPv6 to a program on the host."""
        return [
            network.run(
                *(network.outside, sys.executable, "-c", PROBE),
                *(network.outside, listener, source[version], HOST[version]),
            ).split()
            for version, listener in ((4, container), (6, network.host))
        ]

    call(*STRANGER.values())
    call(*NODE.values())
    network.run(network.host, "sh", "-ec", PUBLISH.format(container=container))
    assert refused(STRANGER) == [["80", "443"]] * 2
    assert refused(NODE) == [[], []]
    assert mark.exists()

    call()
    call()
    assert refused(STRANGER) == [[], []]
    assert "MONSTERSTACK" not in network.run(network.host, "sh", "-ec", "iptables -S; ip6tables -S")
    assert not mark.exists()
