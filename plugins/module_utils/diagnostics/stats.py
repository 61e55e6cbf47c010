# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the figures of `docker stats` for the tasks of all nodes, relative to their limits.

The formulas are those of Docker's client (cli/command/container/stats_helpers.go): 100 % CPU is one
core, and memory is counted without inactive file cache.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any

from ..engine.client import epoch, short_name
from ..model.api import Api
from ..model.text import table_lines
from ..model.units import size_text
from .containers import SERVICE_LABEL, STACK_LABEL
from .logs import task_name
from .node_session import NodeSession

SAMPLE_SECONDS = 1
NEAR = 0.9  # the share of a limit from which a task is flagged
HEAD = (
    "TASK",
    "NODE",
    "CPU",
    "OF LIMIT",
    "MEMORY",
    "OF LIMIT",
    "PIDS",
    "NET IN/OUT",
    "DISK R/W",
    "",
)


def sample(session: NodeSession, stack: str, service: str) -> list[Api]:
    """Return the usage of a node's wanted containers, without those that end meanwhile."""
    wanted = {}
    for container in session.get("/containers/json"):
        names = identity(container)
        if is_wanted(names, stack, service):
            wanted[f"/containers/{container['Id']}"] = names
    # Without one-shot the engine waits a second for each container.
    samples = [f"{path}/stats?stream=false&one-shot=true" for path in wanted]
    before = session.call("get", targets=samples)
    time.sleep(SAMPLE_SECONDS if wanted else 0)
    after = session.call("get", targets=samples)
    details = session.call("get", targets=[f"{path}/json" for path in wanted])
    tasks: list[Api] = []
    for names, first, second, detail in zip(wanted.values(), before, after, details):
        if first and second and detail and (usage := measure(first, second, detail["HostConfig"])):
            tasks.append({**names, **usage})
    return tasks


def identity(container: Api) -> dict[str, str]:
    """Return {stack, service, task} of a listed container; a standalone one keeps its name."""
    labels = container.get("Labels") or {}
    service = labels.get(SERVICE_LABEL, "")
    name = task_name("", labels) if service else container["Names"][0].lstrip("/")
    return {"stack": labels.get(STACK_LABEL, ""), "service": service, "task": name}


def is_wanted(task: Mapping[str, str], stack: str, service: str) -> bool:
    """Whether an `identity` belongs to a stack and a service, by short or full name; "" is any."""
    names = ("", task["service"], short_name(task["stack"], task["service"]))
    return stack in ("", task["stack"]) and service in names


def measure(first: Api, second: Api, host_config: Api) -> dict[str, Any] | None:
    """Return the usage from two samples of /containers/ID/stats; None if the container ended."""
    begin, end = epoch(first.get("read", "")), epoch(second.get("read", ""))
    if not 0 < begin < end:
        return None
    used = second["cpu_stats"]["cpu_usage"]["total_usage"]
    used -= first["cpu_stats"]["cpu_usage"]["total_usage"]
    memory = second.get("memory_stats") or {}
    usage, parts = memory.get("usage", 0), memory.get("stats") or {}
    cache = parts.get("total_inactive_file", parts.get("inactive_file", 0))  # cgroup v1, v2
    # Swarm sets a quota on some versions, and NanoCpus on others.
    quota = max(0, host_config.get("CpuQuota") or 0) / (host_config.get("CpuPeriod") or 100_000)
    networks = (second.get("networks") or {}).values()
    disk = (second.get("blkio_stats") or {}).get("io_service_bytes_recursive") or ()
    return {
        "cpus": round(max(0, used) / 1e9 / (end - begin), 4),
        "cpus_limit": (host_config.get("NanoCpus") or 0) / 1e9 or quota or None,
        "memory": usage - cache if cache < usage else usage,
        "memory_limit": host_config.get("Memory") or None,
        "pids": (second.get("pids_stats") or {}).get("current", 0),
        "pids_limit": max(0, host_config.get("PidsLimit") or 0) or None,
        "net_in": sum(counter["rx_bytes"] for counter in networks),
        "net_out": sum(counter["tx_bytes"] for counter in networks),
        "disk_read": sum(counter["value"] for counter in disk if counter["op"].lower() == "read"),
        "disk_written": sum(
            counter["value"] for counter in disk if counter["op"].lower() == "write"
        ),
    }


def report(answers: Mapping[str, Sequence[Api] | None]) -> dict[str, Any]:
    """Merge the nodes' tasks into {tasks, missing}; None marks an unreachable node."""
    tasks = [
        {**task, "node": node, "near_limit": _near(task)}
        for node, own in answers.items()
        for task in own or ()
    ]
    # Sort by length too, so that web.10 follows web.9.
    tasks.sort(key=lambda one: (one["service"], len(one["task"]), one["task"], one["node"]))
    return {"tasks": tasks, "missing": [node for node, own in answers.items() if own is None]}


def _near(task: Api) -> list[str]:
    limits = {what: task[f"{what}_limit"] for what in ("cpus", "memory", "pids")}
    return [what for what, limit in limits.items() if limit and task[what] >= NEAR * limit]


def lines(found: Api, wanted: str = "") -> list[str]:
    """Format a `report` as a table; `wanted` names the requested stack or service, if any."""
    tasks = found["tasks"]
    notes = [f"! {node} did not respond, so its tasks are missing." for node in found["missing"]]
    if not tasks:
        return [
            f"No task{f' of {wanted}' if wanted else ''} runs on the nodes that responded.",
            *notes,
        ]
    table = table_lines([HEAD, *map(_row, tasks)], right_aligned=range(2, len(HEAD) - 1))
    cpus, memory = (sum(task[what] for task in tasks) for what in ("cpus", "memory"))
    total = f"Together: {cpus:.1%} CPU (100% is one core) and {size_text(memory)} of memory."
    return [*table, "", total, *notes]


def _row(task: Api) -> tuple[str, ...]:
    cpus, memory, pids = task["cpus_limit"], task["memory_limit"], task["pids_limit"]
    near = ", ".join(task["near_limit"]).replace("cpus", "CPU")
    return (
        task["task"],
        task["node"],
        f"{task['cpus']:.1%}",
        f"{task['cpus'] / cpus:.0%} of {cpus:g} CPU" if cpus else "none",
        size_text(task["memory"]),
        f"{task['memory'] / memory:.0%} of {size_text(memory)}" if memory else "none",
        f"{task['pids']}/{pids}" if pids else str(task["pids"]),
        f"{size_text(task['net_in'])} / {size_text(task['net_out'])}",
        f"{size_text(task['disk_read'])} / {size_text(task['disk_written'])}",
        f"! near its limit: {near}" if near else "",
    )
