# Written by monsterstack.swarm: edits are lost with its next run.
"""Take a stopping task out of this node's load balancer when Docker fails to do so.

Gossip announces a stop as an update of the task's endpoint. If the periodic full exchange delivers
that record first, an engine before Docker 29 adds the endpoint again instead of disabling it, and
logs a warning. This program follows the journal, and sets the weight in IPVS as Docker would have.
"""

from __future__ import annotations

import json
import logging
import re
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from idle_timeout import MOUNTS, balancers, socket_in

FIXED_IN = 29
WARNING = re.compile(rb"addServiceBinding ([0-9a-f]{64}) possible transient state ok:false ")
# The filter _TRANSPORT selects the engine's own log, without that of its containers.
FOLLOW = ["journalctl", "-fn0", "-ocat", "_SYSTEMD_UNIT=docker.service", "_TRANSPORT=stdout"]
HOLD_SECONDS = 600  # The warning may have other causes, so a task that stays gets its weight back.
IP_VS_SO_SET_EDITDEST = 1161  # linux/ip_vs.h
LOG = logging.getLogger(__name__)


@dataclass(frozen=True)
class Backend:
    """A task in one load balancer. `mark` is the firewall mark of its service."""

    task: str
    namespace: str
    mark: int
    address: str

    def weights(self) -> dict[str, int]:
        """Return the weights of the service's tasks, or none if the namespace is gone."""
        command = ["nsenter", f"--net={self.namespace}", "cat", "/proc/net/ip_vs"]
        table = subprocess.run(command, capture_output=True, text=True, check=False).stdout
        return parse_weights(table, self.mark)

    def set_weight(self, weight: int) -> None:
        """Pass the structures ip_vs_service_user and ip_vs_dest_user to the kernel."""
        service = struct.pack("=H10xI28x", socket.IPPROTO_TCP, self.mark)
        destination = struct.pack("=4s8xi8x", socket.inet_aton(self.address), weight)
        with socket_in(self.namespace) as handle:
            handle.setsockopt(socket.IPPROTO_IP, IP_VS_SO_SET_EDITDEST, service + destination)
        LOG.info("%s (%s) has the weight %d", self.task, self.address, weight)


def parse_weights(table: str, mark: int) -> dict[str, int]:
    """Return a service's weights by address, from the text of /proc/net/ip_vs."""
    service = re.search(rf"^FWM +{mark:08X} .*((?:\n +-> .*)*)", table, re.MULTILINE)
    rows = re.findall(r"-> (\w{8}):0000 +Masq +(\d+)", service[1] if service else "")
    return {socket.inet_ntoa(bytes.fromhex(address)): int(weight) for address, weight in rows}


def is_spare(address: str, weights: Mapping[str, int]) -> bool:
    """Return whether the task is in the load balancer, and another one takes connections."""
    return address in weights and sum(weights.values()) > weights[address]


def engine_get(path: str) -> Any:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(30)
        connection.connect("/var/run/docker.sock")
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        with connection.makefile("rb") as response:
            return json.loads(response.read().partition(b"\r\n\r\n")[2])


def find_backend(endpoint: str) -> Backend | None:
    namespaces = {Path(path).name: path for path in balancers(Path(MOUNTS).read_bytes())}
    for network in engine_get("/networks"):
        name = "ingress_sbox" if network["Ingress"] else f"lb_{network['Id'][:9]}"
        if name not in namespaces:
            continue
        services = engine_get(f"/networks/{network['Id']}?verbose=true").get("Services") or {}
        for service in services.values():
            for task in service["Tasks"]:
                if task["EndpointID"] == endpoint:
                    mark = service["LocalLBIndex"]
                    return Backend(task["Name"], namespaces[name], mark, task["EndpointIP"])
    return None


def hold(backend: Backend, ending: threading.Event) -> None:
    """Send a task no new connections until Docker removes it from the load balancer.

    It gets connections again if no other task serves, after HOLD_SECONDS, or when `ending` is set.
    """
    if not is_spare(backend.address, backend.weights()):
        return
    backend.set_weight(0)
    end = time.monotonic() + HOLD_SECONDS
    while (weights := backend.weights()).get(backend.address) == 0:
        if ending.is_set() or time.monotonic() > end or not is_spare(backend.address, weights):
            backend.set_weight(1)
            return
        ending.wait(1)


def main() -> int:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    if int(engine_get("/version")["Version"].partition(".")[0]) >= FIXED_IN:
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    ending = threading.Event()
    with subprocess.Popen(FOLLOW, stdout=subprocess.PIPE) as journal:
        try:
            for line in journal.stdout or ():
                if (found := WARNING.search(line)) and (backend := find_backend(found[1].decode())):
                    threading.Thread(target=hold, args=(backend, ending)).start()
        finally:
            ending.set()
            journal.terminate()
    return 1  # The journal has ended, so systemd must start the program again.


if __name__ == "__main__":
    sys.exit(main())
