# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain an unreachable route by the listening sockets of a task on this host."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ..engine.client import Engine, EngineError
from ..engine.host_parsers import parse_sockets
from ..engine.inside import process_of
from ..model.api import Api
from ..model.route_targets import Route
from ..rollout.route_page import variables_with
from ..rollout.route_result import RouteResult, State
from ..rollout.route_verdict import ON_LOOPBACK
from ..rollout.snapshot import state_of


def explained(
    engine: Engine, result: RouteResult, route: Route, tasks: Sequence[Api]
) -> RouteResult:
    """Add to a result the variables with its wrong origin, or the sockets of a local task."""
    if result.wrong_origin and tasks:
        environment = tasks[0]["Spec"]["ContainerSpec"].get("Env") or ()
        names = variables_with(result.wrong_origin, route.host, environment)
        result = replace(result, variables=names)
    if result.state is not State.UNREACHABLE:
        return result
    running = [task for task in tasks if state_of(task) == "running"]
    return replace(result, detail=listening_problem(engine, running, route.port) or result.detail)


def listening_problem(engine: Engine, tasks: Sequence[Api], port: int) -> str:
    """Return why others cannot connect to the port of a task on this host, or ""."""
    for task in tasks if port else ():
        container = (task["Status"].get("ContainerStatus") or {}).get("ContainerID")
        with suppress(EngineError, OSError):
            if pid := container and process_of(engine, container):
                tables = [path.read_text("ascii") for path in Path(f"/proc/{pid}/net").glob("tcp*")]
                sockets = [one[:2] for table in tables for one in parse_sockets(table, "tcp")]
                return socket_problem(sockets, port) if tables else ""
    return ""


def socket_problem(sockets: Collection[tuple[int, str]], port: int) -> str:
    """Return why none of the listening (port, address) is `port` for others, or ""."""
    local = {
        one for one in sockets if one[1].startswith(("127.", "::ffff:127.")) or one[1] == "::1"
    }
    ports = sorted({number for number, _address in set(sockets) - local})
    if port in ports:
        return ""
    if addresses := sorted(address for number, address in local if number == port):
        return f"{ON_LOOPBACK}{' and '.join(addresses)}, port {port}"
    others = f", but on {', '.join(map(str, ports))}" if ports else ""
    return f"it does not listen on port {port}{others}"
