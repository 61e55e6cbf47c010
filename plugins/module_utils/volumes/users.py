# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out which of a node's containers use which volumes."""

from __future__ import annotations

import re
from typing import Any

from ..engine.client import Engine
from ..stackfile import mounts

SERVICE_LABEL = "com.docker.swarm.service.name"


def as_mounted(engine: Engine, volume: dict[str, Any]) -> dict[str, Any]:
    """Return the volume under the name that its service mounts, which shared storage changes."""
    shared = {**volume, "name": volume["name"] + mounts.SHARED}
    return shared if not users_of(engine, volume) and users_of(engine, shared) else volume


def stateful_services(containers: list[dict[str, Any]]) -> list[str]:
    """Return the containers' services that have local data, except the registry."""
    return sorted(
        {
            container["Labels"][SERVICE_LABEL]
            for container in containers
            for mount in container.get("Mounts") or ()
            for name in [mount.get("Name") or mount.get("Source", "")]
            if mount.get("RW") and mount.get("Type") in ("volume", "bind")
            if mounts.Mount(mount["Type"], name, "").is_data
            if not re.fullmatch(f"[0-9a-f]{{64}}|registry_data|.*{mounts.SHARED}", name)
        }
    )


def written_mounts(containers: list[dict[str, Any]]) -> list[dict[str, str]]:
    """Return the volumes and host paths that stacks write to; anonymous ones as SERVICE:PATH."""
    found = set()
    for container in containers:
        labels = container["Labels"]
        for mount in container.get("Mounts") or ():
            name = mounts.normal(mount.get("Name") or mount.get("Source", ""))
            if not (name and mount.get("RW")) or mounts.SYSTEM.fullmatch(name):
                continue
            if re.fullmatch("[0-9a-f]{64}", name):
                name = f"{labels[SERVICE_LABEL]}:{mount['Destination']}"
            found.add((labels.get("com.docker.stack.namespace", ""), name))
    return [{"stack": stack, "name": name} for stack, name in sorted(found) if stack]


def users_of(engine: Engine, volume: dict[str, Any]) -> list[str]:
    """Return the ids of the service's running containers that mount the volume here.

    Without a service, those of all services count.
    """
    label = f"{SERVICE_LABEL}={volume['service']}" if volume["service"] else SERVICE_LABEL
    found = engine.get("/containers/json", filters={"label": [label], "status": ["running"]})
    return [
        container["Id"]
        for container in found
        if volume["name"] in [mount.get("Name") for mount in container.get("Mounts") or []]
    ]


def users_now(engine: Engine, name: str) -> tuple[list[str], list[str]]:
    """Return the running services and the standalone containers, even stopped, of a volume."""
    found = engine.get("/containers/json", all="true", filters={"volume": [name]})
    services, containers = set(), set()
    for container in found:
        service = (container.get("Labels") or {}).get(SERVICE_LABEL)
        if not service:
            containers.add(container["Names"][0].lstrip("/"))
        elif container["State"] == "running":
            services.add(service)
    return sorted(services), sorted(containers)
