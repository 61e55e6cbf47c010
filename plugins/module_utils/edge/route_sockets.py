# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain an unreachable route by the listening sockets of a task on this host."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ..engine.client import Engine, EngineError
from ..engine.inside import process_of
from ..engine.sockets import parse_sockets
from ..model.api import Api
from ..model.route_targets import Route
from ..rollout.route_page import variables_with
from ..rollout.route_result import WANTS_TLS, RouteResult, State
from ..rollout.route_verdict import NO_HTTP, ON_LOOPBACK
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
    sockets = sockets_of(engine, running) if route.port else None
    if sockets is None or result.detail == WANTS_TLS:
        return result
    otherwise = NO_HTTP if result.status == 502 and not route.is_grpc else result.detail
    return replace(result, detail=socket_problem(sockets, route.port) or otherwise)


def listening_problem(engine: Engine, tasks: Sequence[Api], port: int) -> str:
    """Return why others cannot connect to the port of a task on this host, or ""."""
    sockets = sockets_of(engine, tasks) if port else None
    return "" if sockets is None else socket_problem(sockets, port)


def sockets_of(engine: Engine, tasks: Sequence[Api]) -> list[tuple[int, str]] | None:
    """Return the listening (port, address) of a task on this host, or None if none runs here."""
    for task in tasks:
        container = (task["Status"].get("ContainerStatus") or {}).get("ContainerID")
        with suppress(EngineError, OSError):
            if pid := container and process_of(engine, container):
                tables = [path.read_text("ascii") for path in Path(f"/proc/{pid}/net").glob("tcp*")]
                sockets = [one[:2] for table in tables for one in parse_sockets(table, "tcp")]
                return sockets if tables else None
    return None


def is_loopback(address: str) -> bool:
    return address.startswith(("127.", "::ffff:127.")) or address == "::1"


def socket_problem(sockets: Collection[tuple[int, str]], port: int) -> str:
    """Return why none of the listening (port, address) is `port` for others, or ""."""
    local = {one for one in sockets if is_loopback(one[1])}
    ports = sorted({number for number, _address in set(sockets) - local})
    if port in ports:
        return ""
    if addresses := sorted(address for number, address in local if number == port):
        return f"{ON_LOOPBACK}{' and '.join(addresses)}, port {port}"
    others = f", but on {', '.join(map(str, ports))}" if ports else ""
    return f"it does not listen on port {port}{others}"
