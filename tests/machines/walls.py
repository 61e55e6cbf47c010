"""What the tests of the suite `diagnostics` share: a cluster whose nodes have a firewall and two
networks, seen from outside and between nodes."""

from __future__ import annotations

import asyncio
import ipaddress
import json
import re
import subprocess
from functools import cache
from typing import Any

from tests.machines.cluster import PROJECT, Run, cluster, open_ports

PAGE, REGISTRY, DATA_PORT = 5000, 5443, 7777
SSH = {"m1": {22}, "w1": {22, 2222}}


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


def guard(**more: Any) -> Run:
    """site.yml as far as the engine and its host are concerned, with other inputs."""
    return cluster().playbook("site.yml", "--tags", "docker_engine", "-e", json.dumps(more))


def restore_firewall() -> None:
    run = guard()
    assert run.code == 0, run.output
