# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read from a node's engine why its tasks have ended: out of memory, or unable to start."""

from __future__ import annotations

import platform
import re
import tarfile
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..engine import commands
from ..engine.client import Engine, EngineError, epoch
from . import start_faults

SERVICE_LABEL = "com.docker.swarm.service.name"
# The kernel's log of the last day. The engine often misses the kill of a container's only process,
# and leaves State.OOMKilled false (seen with 26.1 on cgroup v2).
KERNEL_LOG = ("journalctl", "_TRANSPORT=kernel", "--since=-24h", "--output=cat")
_KILL = re.compile(r"^oom-kill:.*\btask_memcg=[^,]*?([0-9a-f]{64})", re.MULTILINE)


@dataclass(frozen=True)
class TaskEnd:
    """One container of a service. `ended` is a Unix time, 0 while it runs; `limit` is bytes."""

    service: str
    ended: float
    limit: int
    out_of_memory: bool
    faults: list[str] = field(default_factory=list)


def killed_containers() -> set[str]:
    """Return the IDs of the containers in which the kernel has killed a process for its memory."""
    return set(_KILL.findall(commands.run(list(KERNEL_LOG))[1]))


def faults_of(engine: Engine, container: Mapping[str, Any]) -> list[str]:
    """Return why an inspected container could not start; nothing if its files cannot be read."""
    try:
        read = start_faults.reader(engine, container["Id"])
        return start_faults.find(container, read, platform.machine())
    except (EngineError, tarfile.TarError):
        return []


def read(engine: Engine) -> list[TaskEnd]:
    """Describe this node's task containers. Each service's last failure gets its faults."""
    found: list[TaskEnd] = []
    searched: set[str] = set()
    killed = killed_containers()
    for entry in engine.get("/containers/json", all="true", filters={"label": [SERVICE_LABEL]}):
        if not (container := engine.find(f"/containers/{entry['Id']}/json")):
            continue
        service, state = entry["Labels"][SERVICE_LABEL], container["State"]
        faults = []
        if state.get("ExitCode") and service not in searched:  # the newest comes first
            searched.add(service)
            faults = faults_of(engine, container)
        ended = 0 if state["Running"] else max(epoch(state["FinishedAt"]), entry["Created"])
        limit = container["HostConfig"].get("Memory") or 0
        out_of_memory = bool(state.get("OOMKilled")) or entry["Id"] in killed
        found.append(TaskEnd(service, ended, limit, out_of_memory, faults))
    return found
