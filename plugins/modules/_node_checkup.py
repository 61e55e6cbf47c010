#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_checkup
short_description: "[PRIVATE] Test a node's network paths, services, certificates and disks"
description:
  - Runs on all nodes at the same time. Each sends to all others and listens to all others for a few
    seconds. It uses TCP connections to 2377 and 7946, a VXLAN packet that nobody takes, an ESP
    packet that nobody takes, long packets that must not be fragmented, and the engines' own gossip
    on 7946/udp.
  - What arrives is counted behind the host's firewall, in a raw socket.
  - Of two nodes, one sends ESP only after the other's has arrived, so that the test opens no
    stateful firewall.
  - From inside the network namespace of a task it resolves each service of the same networks and
    asks the service's address and each of its tasks.
  - Reads certificates, disks and memory. Changes nothing and installs nothing.
  - Needs root, for raw sockets and network namespaces. Nodes with IPv6 addresses are not probed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import dataclasses
import fcntl
import socket
import struct
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import disks
from ..module_utils.diagnostics.expiry import read_registry_certificates
from ..module_utils.diagnostics.packets import Exchange
from ..module_utils.engine import async_job, inside
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.sockets import parse_sockets
from ..module_utils.hosts.node_certificate import parse_certificate
from ..module_utils.hosts.system import read
from ..module_utils.model.networks import parse_services, task_ids
from ..module_utils.model.ports import CLUSTER_PORT, GOSSIP_PORT
from ..module_utils.rollout import task_ends

SERVICE_LABEL = "com.docker.swarm.service.name"
TASK_LABEL = "com.docker.swarm.task.id"
JOB_TIMEOUT = 900  # seconds; longer than any checkup

calls = Calls()


class Background(threading.Thread):
    """Runs a function during the packet exchange. `result()` returns its value or raises."""

    def __init__(self, work: Callable[[], Any]) -> None:
        super().__init__(daemon=True)
        self._work, self._value = work, None
        self._error: Exception | None = None
        self.start()

    def run(self) -> None:
        try:
            self._value = self._work()
        except Exception as error:
            self._error = error

    def result(self) -> Any:
        self.join()
        if self._error:
            raise self._error
        return self._value


def interface_mtu(address: str) -> int | None:
    """Return the MTU of the interface with an address (SIOCGIFADDR, SIOCGIFMTU; netdevice(7))."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        for _index, name in socket.if_nameindex():
            request = struct.pack("256s", name.encode())
            try:
                found = socket.inet_ntoa(fcntl.ioctl(sock, 0x8915, request)[20:24])
            except OSError:
                continue  # an interface without an IPv4 address
            if found == address:
                return int(struct.unpack_from("i", fcntl.ioctl(sock, 0x8921, request), 16)[0])
    return None


def ports_of(peers: Mapping[str, str], managers: Sequence[str]) -> dict[str, dict[str, str]]:
    """Return the state of each peer's Swarm TCP ports."""
    wanted = [f"{name} {GOSSIP_PORT}" for name in peers]
    wanted += [f"{name} {CLUSTER_PORT}" for name in managers if name in peers]

    def connect(item: str) -> str:
        name, port = item.split()
        return inside.knock(peers[name], int(port), timeout=3)

    found: dict[str, dict[str, str]] = {name: {} for name in peers}
    for item, answer in inside.each_inside(None, connect, wanted).items():
        name, port = item.split()
        found[name][port] = answer
    return found


def view_from(engine: Engine, container: str, network: str) -> dict[str, Any] | None:
    """Probe a network from inside a container. Return None if the container ends meanwhile."""
    # A worker has a network only as long as one of its tasks is in it.
    found = engine.find(f"/networks/{network}", verbose="true")
    pid = inside.process_of(engine, container)
    if not (found and pid):
        return None
    services = parse_services(found)
    addresses = [service["vip"] for service in services.values() if service["vip"]]
    addresses += [
        task["address"] for service in services.values() for task in service["tasks"].values()
    ]
    try:
        names = inside.each_inside(pid, inside.resolve, list(services))
        reached = inside.each_inside(pid, inside.knock, sorted(set(addresses)))
    except (FileNotFoundError, ProcessLookupError):
        return None
    # Requests from a namespace that is being torn down fail, whatever the network's state.
    if inside.process_of(engine, container) != pid:
        return None
    return {"services": services, "names": names, "reached": reached}


def look_inside(engine: Engine) -> dict[str, Any]:
    """Return the networks of this node's tasks, seen from inside one task each."""
    networks: dict[str, Any] = {}
    listed = engine.get("/networks", filters={"driver": ["overlay"]})
    overlays = {network["Id"]: network["Name"] for network in listed}
    for container in engine.get("/containers/json", filters={"label": [SERVICE_LABEL]}):
        joined = (container.get("NetworkSettings") or {}).get("Networks") or {}
        for attached in joined.values():
            name = overlays.get(attached.get("NetworkID", ""), "ingress")
            if name == "ingress" or name in networks:
                continue
            if view := view_from(engine, container["Id"], attached["NetworkID"]):
                networks[name] = {"task": container["Names"][0].lstrip("/"), **view}
    return networks


def running_tasks(engine: Engine) -> list[str]:
    """Return the IDs of the tasks whose containers run on this node."""
    listed = engine.get("/containers/json", filters={"label": [TASK_LABEL]})
    return sorted(container["Labels"][TASK_LABEL] for container in listed)


def listening(engine: Engine) -> dict[str, list[int]]:
    """Return the TCP ports that others can reach in this node's tasks, by service."""
    found: dict[str, set[int]] = {}
    for container in engine.get("/containers/json", filters={"label": [SERVICE_LABEL]}):
        pid = inside.process_of(engine, container["Id"])
        tables = [read(f"/proc/{pid}/net/{name}") for name in ("tcp", "tcp6")]
        if any(tables):  # else it has just ended
            found.setdefault(container["Labels"][SERVICE_LABEL], set()).update(
                port
                for table in tables
                for port, address, _inode in parse_sockets(table or "", "tcp")
                if not address.startswith(("127.", "::1", "::ffff:127."))
            )
    return {service: sorted(ports) for service, ports in found.items()}


def read_mesh(engine: Engine) -> dict[str, dict[str, Any]]:
    """Return the services in this node's routing mesh."""
    ingress = engine.get("/networks", filters={"name": ["ingress"], "driver": ["overlay"]})
    if not ingress:
        return {}
    return parse_services(engine.get(f"/networks/{ingress[0]['Id']}", verbose="true"))


def probe_published_ports(services: dict[str, dict[str, Any]], address: str) -> dict[str, str]:
    """Return the state of each port that these services publish."""
    ports = sorted({str(port) for service in services.values() for port in service["published"]})
    # Three attempts reach different tasks, so a task that has just ended causes no failure.
    return inside.each_inside(None, lambda port: inside.knock(address, int(port), tries=3), ports)


def inspect_engine(docker_host: str, address: str) -> dict[str, Any]:
    """Return the engine's part of the result, which is empty if the engine does not respond."""
    engine = Engine(docker_host, timeout=20)
    try:
        networks, mesh = look_inside(engine), read_mesh(engine)
        return {
            "networks": networks,
            "mesh": {name: sorted(task_ids(service)) for name, service in mesh.items()},
            "published": probe_published_ports(mesh, address),
            "listening": listening(engine),
            "tasks": running_tasks(engine),
            "task_ends": [dataclasses.asdict(end) for end in task_ends.read(engine)],
            "error": None,
        }
    except (EngineError, OSError) as error:
        return {"networks": {}, "published": {}, "listening": {}, "tasks": [], "error": str(error)}


def memory() -> dict[str, int]:
    """Return the total and available memory in bytes (proc_meminfo(5))."""
    lines = Path("/proc/meminfo").read_text(encoding="ascii").splitlines()
    values = {line.split(":")[0]: int(line.split()[1]) * 1024 for line in lines}
    return {"total": values.get("MemTotal", 0), "available": values.get("MemAvailable", 0)}


@calls.add(supports_check_mode=True)
def examine(
    module: AnsibleModule,
    *,
    address: str,
    peers: Mapping[str, str],
    managers: Sequence[str],
    data_port: int,
    seconds: int = 12,
    data_root: str = "/var/lib/docker",
    containerd_root: str = "/var/lib/containerd",
) -> Mapping[str, object]:
    """Listen until everything was heard, at most for `seconds`.

    `address` is this node's in the Swarm, and `peers` has the other nodes' by name. `managers` are
    names. `data_port` is the UDP port of the overlay networks. Newer engines keep their images in
    `containerd_root`.
    """
    try:
        for ip in (address, *peers.values()):
            socket.inet_pton(socket.AF_INET, ip)
    except OSError:
        raise CallError(
            f"{ip} is not an IPv4 address: the packets of this check need the addresses that "
            "the nodes have in the Swarm, not names."
        ) from None
    mtu = interface_mtu(address)
    tcp = Background(lambda: ports_of(peers, managers))
    engine = Background(lambda: inspect_engine(module.params["docker_host"], address))
    registries = Background(read_registry_certificates)
    exchange = Exchange(address, peers.values(), data_port, mtu or 1500)
    began = time.monotonic()
    try:
        heard = exchange.run(seconds) if peers else {}
    except PermissionError as error:
        raise CallError(f"raw sockets need root: add become: true ({error}).") from error
    elapsed = round(time.monotonic() - began, 1)
    engine_facts = engine.result()
    certificate = Path(data_root, "swarm/certificates/swarm-root-ca.crt")
    pem = certificate.read_text(encoding="ascii") if certificate.exists() else ""
    return {
        "seconds": elapsed,
        "interface_mtu": mtu,
        "peers": {
            name: {
                **{k: v for k, v in dataclasses.asdict(heard[peer]).items() if k[0] != "_"},
                "tcp": tcp.result()[name],
            }
            for name, peer in peers.items()
        },
        **engine_facts,
        "root_certificate_not_after": parse_certificate(pem)["not_after"],
        "registries": registries.result(),
        "disks": disks.measure(data_root, containerd_root, *disks.SYSTEM),
        "memory": memory(),
    }


@calls.add(supports_check_mode=True)
def collect(*, job: str) -> Mapping[str, object]:
    """Wait for the result of a checkup in the background, and remove its results file.

    The task gives the `ansible_job_id`, which the action turns into that file's path.
    """
    return async_job.collect(Path(job), JOB_TIMEOUT)


main = calls.serve

if __name__ == "__main__":
    main()
