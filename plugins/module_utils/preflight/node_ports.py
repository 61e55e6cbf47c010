# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that the ports which a run publishes are free on the nodes.

The engine's lists of services and containers decide who has a port. Which process holds the socket
differs between engines, so a process name can only suppress a finding or turn it into a warning.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..lint.ports import LOCKED_OUT
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..stackfile.compose import Compose

Port = tuple[int, str]  # number and protocol
TAKEN = "port-taken"
# dockerd holds the routing mesh's ports until Docker 29.7, and docker-proxy from 29.8 on.
# Without root, the name of the process is None.
ENGINE_PROCESSES = ("dockerd", "docker-proxy", None)


@dataclass(frozen=True)
class Wanted:
    """A port that the run publishes. `service` is empty for the registry's port."""

    port: Port
    service: str = ""
    host_mode: bool = False

    def __str__(self) -> str:
        owner = f"service {self.service}" if self.service else "published_ports"
        return f"port {self.port[0]}/{self.port[1]}, which {owner} publishes,"


def check_node_ports(
    hosts: Sequence[InventoryHost], compose: Compose | None, published: Sequence[int]
) -> list[Finding]:
    """Return a finding for each wanted port that SSH, a container or a program has on a host."""
    wanted = {(number, "tcp"): Wanted((number, "tcp")) for number in published}
    for service in compose.services.values() if compose else ():
        for entry in service.ports:
            port = (entry.published, entry.protocol)
            wanted[port] = Wanted(port, service.name, entry.mode == "host")
    of_swarm = _service_ports(hosts)
    found = (_check(host, one, of_swarm) for host in hosts for one in wanted.values())
    return [finding for finding in found if finding]


def _service_ports(hosts: Sequence[InventoryHost]) -> set[Port] | None:
    """Return the ports that the swarm's services publish, or None if no manager listed them."""
    listed = [h.info for h in hosts if h.info and ("ports" in h.info or h.info.get("stacks"))]
    if not listed:
        return None
    return {
        (port["published"], port["protocol"])
        for info in listed
        for stack in info["stacks"].values()
        for service in stack["services"].values()
        for port in service["ports"]
    }


def _check(host: InventoryHost, wanted: Wanted, of_swarm: set[Port] | None) -> Finding | None:
    info = host.info or {}
    number, protocol = wanted.port
    # Behind a forwarded port, the inventory has another SSH port than the host itself.
    if protocol == "tcp" and number in ((info.get("ssh") or {}).get("ports") or ()):
        return error(host.name, f"{wanted} belongs to SSH there", LOCKED_OUT, "port-reserved")
    for container in info.get("container_ports") or ():
        if (container["port"], container["protocol"]) == wanted.port:
            return _of_container(host.name, wanted, container)
    holders = [one["process"] for one in info[f"listening_{protocol}"] if one["port"] == number]
    if not holders:
        return None
    foreign = next((name for name in holders if name not in ENGINE_PROCESSES), None)
    program = foreign or holders[0] or "another program"
    problem = f"{wanted} is taken by {program}"
    remedy = f"Stop {program} there, or use another port."
    in_swarm = info["swarm"].get("state", "inactive") != "inactive"
    if not foreign:
        silent = not info["engine"]["running"] and None not in holders
        # A task that is stopping keeps its port for a moment after its service has gone.
        if in_swarm or silent or (not wanted.service and "docker-proxy" in holders):
            return None
        remedy = "Find its owner there with 'ss -lntup' and 'docker ps', or use another port."
    elif in_swarm and (of_swarm is None or wanted.port in of_swarm):
        # An engine that we have not run may hold the port with a process of another name.
        remedy = f"Unless {program} is part of Docker, stop it there or use another port."
        return warning(host.name, problem, remedy, TAKEN)
    return error(host.name, problem, remedy, TAKEN)


def _of_container(host: str, wanted: Wanted, container: Mapping[str, Any]) -> Finding | None:
    # The services' ports are compared with each other, and a registry may run beside the swarm.
    if container["service"] or not wanted.service:
        return None
    problem = f"{wanted} is taken by the container {container['container']}"
    # A port in mode host is needed only on the nodes that get a task.
    level = warning if wanted.host_mode else error
    return level(host, problem, "Stop that container there, or use another port.", TAKEN)
