"""The ports and firewalls of nodes, seen from outside and from other nodes."""

import asyncio
import ipaddress
import json
import re
import shlex
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import cache
from typing import Any

from tests.machines.cluster import PROJECT, Node, cluster, open_ports

PAGE, REGISTRY, DATA_PORT = 5000, 5443, 7777
SSH = {"m1": {22}, "w1": {22}, "w2": {22, 2222}, "w3": {22}}  # in the suite hosts


@cache
def variables(name: str) -> dict[str, Any]:
    """A host's variables as the inventory has them."""
    done = subprocess.run(
        ["ansible-inventory", "-i", str(cluster().inventory), "--host", name],
        cwd=PROJECT,
        capture_output=True,
        text=True,
        check=True,
    )
    found: dict[str, Any] = json.loads(done.stdout)
    return found


def private(name: str) -> str:
    return str(variables(name)["lab_private"])


def controller() -> str:
    """This computer's address in the lab's network: its last one."""
    return str(ipaddress.ip_network(variables("m1")["lab_subnet"])[-2])


def scan(address: str, ports: set[int]) -> set[int]:
    return asyncio.run(open_ports(address, ports, 3))


def exposed(name: str, address: str = "") -> set[int]:
    """A node's TCP ports that accept a connection from this computer. Only a port with a listener
    or a forwarding rule can, so these are scanned."""
    node = cluster().node(name)
    found = node.run("ss --no-header -tln | awk '{print $4}'; iptables -t nat -S | grep DNAT")
    ports = {int(port) for port in re.findall(r"(?::|--dport )(\d+)\b(?![.:\]])", found)}
    assert {7946, PAGE, REGISTRY} <= ports, found
    return scan(address or node.address, ports)


@contextmanager
def provider_drops(packets):
    """Meanwhile the lab's switch drops these packets, as a provider's firewall does."""
    nft = ["ip", "netns", "exec", cluster().machines.netns, "nft"]
    chain = f"chain between {{ type filter hook forward priority 0; {packets} drop; }}"
    subprocess.run([*nft, f"table bridge provider {{ {chain}; }}"], check=True)
    try:
        yield
    finally:
        subprocess.run([*nft, "delete table bridge provider"], check=True)


# Listens behind the host's firewall for packets with a mark, and says from whom they came.
LISTEN = """
import select, socket, time
socks = [socket.socket(socket.AF_INET, socket.SOCK_RAW, p) for p in (17, 50)]
seen, end = set(), time.time() + {seconds}
print("listening", flush=True)
while time.time() < end:
    for sock in select.select(socks, [], [], 0.2)[0]:
        packet = sock.recv(65535)
        if b"{mark}" in packet:
            start = (packet[0] & 15) * 4
            port = packet[9] == 17 and int.from_bytes(packet[start + 2:start + 4], "big")
            seen.add((socket.inet_ntoa(packet[12:16]), port or "esp"))
for source, port in sorted(seen, key=str):
    print(source, port)
"""
SEND = """
import socket
for port in ({data_port}, 7946):
    socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"{mark}", ("{to}", port))
esp = socket.socket(socket.AF_INET, socket.SOCK_RAW, 50)
esp.sendto(bytes(8) + b"{mark}", ("{to}", 0))
"""


def as_command(program: str) -> str:
    return f"python3 -c {shlex.quote(program)}"


def arriving(peer: Node, receiver: Node, data_port: int) -> list[str]:
    """Send to Swarm's UDP ports and by ESP, from a node and from this computer, which is none.

    Return `SOURCE PORT` for what has passed the receiver's rules.
    """
    mark = f"mark-{time.time_ns()}"
    send = SEND.format(mark=mark, to=receiver.address, data_port=data_port)
    with ThreadPoolExecutor() as pool:
        heard = pool.submit(receiver.run, as_command(LISTEN.format(seconds=6, mark=mark)))
        while not heard.done():
            subprocess.run([sys.executable, "-c", send], check=True)
            peer.run(as_command(send))
    return heard.result().splitlines()[1:]
