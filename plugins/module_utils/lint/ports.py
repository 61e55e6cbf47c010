# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for published ports and routes."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import combinations

from ..model.findings import Finding, Level, error
from ..model.ports import CLUSTER_PORT, DATA_PORT, GOSSIP_PORT
from ..stackfile.compose import Compose, Service
from ..stackfile.route_claims import DOES, claims, owner_of
from ..stackfile.route_labels import misread, rules_of
from ..stackfile.routes import EDGE, in_edge
from .facts import Swarm, eligible_nodes, service_finding

ROUTE_TWICE = (
    "Give each a host or path of its own; a router's name is made from those of stack and service."
)
EDGE_PORTS = ((80, "tcp"), (443, "tcp"))
BEHIND_EDGE = (
    "Give the service a route with `edge_only: true` in definition.yml, or use another port."
)
RESERVED_PORTS = {
    CLUSTER_PORT: "Swarm's managers",
    GOSSIP_PORT: "Swarm's nodes",
}
LOCKED_OUT = "Publish another one: on this one the nodes would lock themselves out."


def check_ports(
    compose: Compose | None,
    published: Sequence[int],
    ssh_ports: Collection[int],
    data_port: int = DATA_PORT,
) -> list[Finding]:
    """Report reserved ports, and ports that two services publish.

    `ssh_ports` are the inventory's; only the hosts' facts show where sshd really listens. Two
    services with the same port in mode host may run on different nodes, so they are left to the
    lint, which knows the nodes.
    """
    findings: list[Finding] = []
    reserved = {**dict.fromkeys(ssh_ports, "SSH"), **RESERVED_PORTS}
    reserved[data_port] = "Swarm's overlay networks"
    owners = {(port, "tcp"): ("another service", "ingress") for port in published}
    wanted = [(number, "tcp", "registry_port") for number in published]
    for service in compose.services.values() if compose else ():
        for port in service.ports:
            if not port.published:
                continue
            wanted.append((port.published, port.protocol, f"service {service.name}"))
            key = (port.published, port.protocol)
            owner, mode = owners.get(key, ("", "host"))
            if owner and "ingress" in (mode, port.mode):
                text = f"publishes port {port.published}/{port.protocol}, as does {owner}"
                remedy = "Give one of them another port."
                findings.append(error(f"service {service.name}", text, remedy, "port-taken"))
            owners.setdefault(key, (f"the service {service.name}", port.mode))
    for number, protocol, where in wanted:
        if number in reserved:
            text = f"port {number}/{protocol} belongs to {reserved[number]}"
            remedy = LOCKED_OUT
            findings.append(error(where, text, remedy, "port-reserved"))
        elif not 0 < number < 65536:
            remedy = "Use one of 1 to 65535."
            findings.append(error(where, f"{number} is not a port", remedy, "port-reserved"))
    return findings


def check_port_conflicts(service: Service, swarm: Swarm) -> Iterator[Finding]:
    for port in service.ports:
        key = (port.published, port.protocol)
        # Swarm itself keeps two tasks that hold a port of their node apart.
        owner = swarm.taken_ports.get(key)
        owner = owner or (swarm.taken_on_nodes.get(key) if port.mode != "host" else None)
        wants_edge_port = key in EDGE_PORTS and EDGE in swarm.stacks
        is_planned = swarm.networks is None
        if is_planned and wants_edge_port and port.mode != "host":
            owner = owner or f"the stack {EDGE}"
        if owner:
            text = f"port {port.published}/{port.protocol} is published by {owner} already"
            remedy = BEHIND_EDGE if wants_edge_port else "Use another port."
            yield service_finding("port-taken", service, text, remedy)
    for claim in claims(service.labels):
        if owner := owner_of(claim, swarm.taken_routes):
            text = f"its {claim.partition(DOES)[0]} is {owner}'s too"
            yield service_finding("route-twice", service, text, ROUTE_TWICE)
    if service.endpoint_mode == "dnsrr" and any(port.mode != "host" for port in service.ports):
        text = "publishes a port in mode ingress, which endpoint_mode: dnsrr excludes"
        remedy = "Publish it in mode host, or leave endpoint_mode out."
        yield service_finding("port-dnsrr", service, text, remedy)


def check_routes(service: Service, compose: Compose) -> Iterator[Finding]:
    if not in_edge(compose.networks) & set(service.networks):
        return
    for text, remedy in misread(service.labels):
        yield service_finding("route-unread", service, text, remedy)
    if rules_of(service.labels_inside) and not rules_of(service.labels):
        text = "its labels for Traefik are those of its containers, which are not read in a swarm"
        yield service_finding("route-unread", service, text, "Move them under `deploy`.")


def _host_mode_ports(service: Service) -> dict[tuple[int, str], str]:
    """Return a service's ports in mode host, as {(port, protocol): "80/tcp"}."""
    return {
        (port.published, port.protocol): f"{port.published}/{port.protocol}"
        for port in service.ports
        if port.mode == "host" and port.published
    }


def check_host_ports(service: Service, swarm: Swarm) -> Iterator[Finding]:
    ports, nodes = _host_mode_ports(service), len(eligible_nodes(service, swarm))
    if not ports:
        return
    everywhere = service.mode.startswith("global")
    if service.update.order == "start-first" and (everywhere or 0 < nodes <= service.replicas):
        text = "start-first cannot start beside the old task, which holds the port of the host"
        remedy = "Use the order stop-first, or publish in mode ingress."
        found = service_finding("port-start-first", service, text, remedy)
        # A first release has no old task, and a later one is rejected before it can hang.
        is_updated = swarm.updating is None or service.name in swarm.updating
        yield found if is_updated else replace(found, level=Level.WARNING)
    if not everywhere and 0 < nodes < service.replicas:
        text = (
            f"{service.replicas} tasks take port {min(ports.values())} of their node, and "
            f"{nodes} may run them"
        )
        remedy = f"Use replicas: {nodes}, mode: global, or publish in mode ingress."
        yield service_finding("port-host-full", service, text, remedy)


def same_host_ports(compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    """Find pairs of services that publish the same host port and have too few nodes."""
    running = [
        service
        for service in compose.services.values()
        if service.replicas and _host_mode_ports(service)
    ]
    for service, other in combinations(running, 2):
        shared = [
            text
            for key, text in _host_mode_ports(service).items()
            if key in _host_mode_ports(other)
        ]
        places = [{node.name for node in eligible_nodes(each, swarm)} for each in (service, other)]
        tasks = [
            len(nodes) if each.mode.startswith("global") else each.replicas
            for each, nodes in zip((service, other), places)
        ]
        if shared and places[0] & places[1] and sum(tasks) > len(places[0] | places[1]):
            text = (
                f"publishes port {shared[0]} of its node, as does the service {service.name}, and "
            )
            text += f"{len(places[0] | places[1])} nodes are too few for both"
            remedy = "Give one of them another port, or other nodes."
            yield service_finding("port-taken", other, text, remedy)
