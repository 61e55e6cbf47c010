# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the service that is not ready, when a stack's own proxy responds with 502, 503 or 504."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..engine.client import Engine, short_name
from ..model.api import Api
from ..rollout.route_result import RouteResult, State
from ..rollout.route_verdict import ON_LOOPBACK, STARTING
from ..rollout.snapshot import Snapshot, created_at, is_job, mode_of, state_of
from ..rollout.task_logs import read_log
from .route_sockets import is_loopback, socket_problem, sockets_of

LOG_LINES = 50


def explained(engine: Engine, result: RouteResult, snapshot: Snapshot) -> RouteResult:
    """Return a result with `unready`. The snapshot has the services of the result's stack."""
    if result.state is not State.SERVER_ERROR or result.status not in STARTING:
        return result
    return replace(result, unready=_unready(engine, result.stack, result.service, snapshot))


def _unready(engine: Engine, stack: str, proxy: str, snapshot: Snapshot) -> dict[str, str]:
    """Return the reason for each service behind `proxy` that is not ready.

    A worker listens on no port either, so the addresses in the proxy's log decide if it has any.
    """
    services = snapshot.by_short_name(stack)
    others = {name: one for name, one in services.items() if name != proxy and _is_wanted(one)}
    if not others or proxy not in services:
        return {}
    own = newest_task(snapshot, services[proxy])
    log = "\n".join(read_log(engine, own["ID"], LOG_LINES).lines) if own else ""
    found, logged = {}, set()
    for name, service in others.items():
        task = newest_task(snapshot, service)
        port = _logged_port(log, _addresses(stack, service, snapshot.tasks_of(service)))
        if why := _why(engine, task, port):
            found[name] = why
        if port:
            logged.add(name)
    return {name: why for name, why in found.items() if name in logged or not logged}


def newest_task(snapshot: Snapshot, service: Api) -> Api | None:
    """Return the newest task that has had a container, and so may have a log."""
    tasks = snapshot.tasks_of(service)
    started = [task for task in tasks if task["Status"].get("ContainerStatus")]
    return max(started or tasks, key=created_at, default=None)


def _is_wanted(service: Api) -> bool:
    return not is_job(service) and mode_of(service)[1].get("Replicas") != 0


def _addresses(stack: str, service: Api, tasks: Sequence[Api]) -> list[str]:
    virtual = [one.get("Addr", "") for one in service.get("Endpoint", {}).get("VirtualIPs") or ()]
    attached = [one for task in tasks for one in task.get("NetworksAttachments") or ()]
    cidrs = [*virtual, *(cidr for one in attached for cidr in one.get("Addresses") or ())]
    name = service["Spec"]["Name"]
    return [name, short_name(stack, name), *(cidr.partition("/")[0] for cidr in cidrs if cidr)]


def _logged_port(log: str, addresses: Iterable[str]) -> int:
    """Return the port with which a log last names one of the addresses, or 0."""
    ports = re.findall(rf"(?<![\w.-])(?:{'|'.join(map(re.escape, addresses))}):(\d+)", log)
    return int(ports[-1]) if ports else 0


def _why(engine: Engine, task: Api | None, port: int) -> str:
    """Return why a service's newest task takes no requests, or "" if it seems to."""
    if not task or state_of(task) != "running":
        return "it is starting" if task and state_of(task) == "starting" else "no task runs"
    sockets = sockets_of(engine, [task])
    if sockets is None:  # the task runs on another node
        return f"the proxy's log has a request to its port {port}" if port else ""
    if (problem := socket_problem(sockets, port) if port else "").startswith(ON_LOOPBACK):
        return problem
    return "it listens on no port" if all(is_loopback(one[1]) for one in sockets) else problem
