# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which nodes accept connections on the ports that a stack publishes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..model.api import Api
from ..model.node_names import node_name


def ports_of(service: Api) -> list[tuple[int, str, str]]:
    """(port, protocol, mode) of what a service of the engine publishes, or is about to."""
    endpoints = (service["Spec"].get("EndpointSpec"), service.get("Endpoint"))
    found = {
        (port["PublishedPort"], port.get("Protocol") or "tcp", port.get("PublishMode") or "ingress")
        for endpoint in endpoints
        for port in (endpoint or {}).get("Ports") or ()
        if port.get("PublishedPort")
    }
    return sorted(found)


def published(
    services: Iterable[Api], tasks: Sequence[Api], nodes: Iterable[Api]
) -> dict[str, list[str] | None]:
    """The TCP ports of these services. A port in mode host has the host names of the nodes that run
    a task; a port of the routing mesh has None, since every node accepts connections."""
    names = {node["ID"]: node_name(node) for node in nodes}
    found: dict[str, list[str] | None] = {}
    for service in services:
        for port, protocol, mode in ports_of(service):
            if protocol != "tcp":
                continue
            hosts = {
                names[task["NodeID"]]
                for task in tasks
                if task["ServiceID"] == service["ID"]
                and task.get("NodeID") in names
                and task["DesiredState"] == task["Status"]["State"] == "running"
            }
            hosts.update(found.get(str(port)) or ())
            found[str(port)] = sorted(hosts) if mode == "host" else None
    return found


def on_serving_nodes(
    options: Api, names: Sequence[str], hosts: Mapping[str, str], ports: Api
) -> dict[str, Any]:
    """The options of a smoke test or a probe without the nodes that do not have its port.

    `names` are the inventory names of the addresses, `hosts` maps host names to inventory names,
    and `ports` comes from `published`. If no node runs a task, all stay, so the outage is detected.
    """
    running = {hosts.get(host) for host in ports.get(str(options["port"])) or ()}
    narrowed = {
        key: [address for name, address in zip(names, options[key]) if name in running]
        for key in ("addresses", "inside")
        if running.intersection(names) and len(options.get(key) or ()) == len(names)
    }
    return {**options, **narrowed}
