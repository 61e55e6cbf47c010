# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Overlay networks: their MTU and encryption, and the services and tasks that a node sees."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

MTU_OPTION = "com.docker.network.driver.mtu"
DEFAULT_MTU = 1500  # what Docker assumes of the link below an overlay network


def engine_mtu(daemon_json: Mapping[str, Any] | None) -> int:
    """The MTU of the link that an engine assumes for overlay networks without one of their own."""
    options = ((daemon_json or {}).get("default-network-opts") or {}).get("overlay") or {}
    given = str(options.get(MTU_OPTION, ""))
    return int(given) if given.isdecimal() else DEFAULT_MTU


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
            "vip": (service.get("VIP") or "").replace("<nil>", ""),  # Go's text for no address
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


def is_encrypted(network: Mapping[str, Any] | None) -> bool:
    """Return whether a stack file's network sets `encrypted`; Docker ignores the value."""
    return "encrypted" in ((network or {}).get("driver_opts") or {})


def unencrypted(document: Mapping[str, Any]) -> dict[str, Any]:
    """A stack file without the encryption of its networks."""
    plain = {
        name: {
            **body,
            "driver_opts": {k: v for k, v in body["driver_opts"].items() if k != "encrypted"},
        }
        for name, body in (document.get("networks") or {}).items()
        if is_encrypted(body)
    }
    return {**document, **({"networks": {**document["networks"], **plain}} if plain else {})}
