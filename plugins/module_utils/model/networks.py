# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a node knows of an overlay network: its services, and the tasks that it leads to."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any


def parse_services(network: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """The services of a network as this node knows them, from `docker network inspect --verbose`.

    {name: {vip, published: [port, …], tasks: {name: {address, host}}}}; `vip` is empty for DNS
    round robin.
    """
    services: dict[str, dict[str, Any]] = {}
    for name, service in (network.get("Services") or {}).items():
        if not name:
            continue  # containers that belong to no service
        services[name] = {
            "vip": service.get("VIP") or "",
            "published": [
                int(port)
                for text in service.get("Ports") or []
                for port in re.findall(r"Publish: (\d+)", text)
            ],
            "tasks": {
                task["Name"]: {
                    "address": task.get("EndpointIP", ""),
                    "host": (task.get("Info") or {}).get("Host IP", ""),
                }
                for task in service.get("Tasks") or []
            },
        }
    return services


def task_ids(service: Mapping[str, Any]) -> set[str]:
    """IDs of the tasks of one service of parse_services: a task's name ends with its ID."""
    return {name.rpartition(".")[2] for name in service["tasks"]}
