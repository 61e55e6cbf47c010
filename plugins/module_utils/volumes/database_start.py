# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait for the first start of an upgraded PostgreSQL: on a manager, and then on its node.

Swarm calls a task without a health check running before its server has read any setting.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from pathlib import Path

from ..engine.client import Engine, EngineError
from ..engine.frames import demultiplex
from ..engine.waiting import attempts
from ..model.api import Api
from ..model.redaction import masked_lines
from ..rollout.snapshot import FAILED
from ..rollout.task_logs import LOG_BYTES, read_crash_log
from .database_upgrade import UpgradeError

SECONDS = 600
LOG_LINES = 8


def tasks_of(engine: Engine, service: str) -> list[Api]:
    return list(engine.get("/tasks", filters={"service": [service]}))


def container_of(engine: Engine, service: str, earlier: Collection[str]) -> str:
    """Return the container of a running task that is not among `earlier`. Raises UpgradeError."""
    tasks: list[Api] = []
    for _last in attempts(SECONDS, 1):
        tasks = [one for one in tasks_of(engine, service) if one["ID"] not in earlier]
        for task in tasks:
            if (status := task["Status"])["State"] in (*FAILED, "complete"):
                log = read_crash_log(engine, task, LOG_LINES).lines
                raise _failure(status.get("Err") or "it has exited", log)
        for task in tasks:
            if task["Status"]["State"] == "running":
                return str(task["Status"]["ContainerStatus"]["ContainerID"])
    states = [one["Status"].get("Err") or one["Status"]["State"] for one in tasks]
    raise _failure(f"its task is {', '.join(states) or 'missing'} after {SECONDS} s")


def await_server(engine: Engine, container: str, data: Path) -> None:
    """Wait until the server of a data directory accepts connections. Raises UpgradeError."""
    for _last in attempts(SECONDS, 1):
        is_ready = _is_ready(data)  # first, because a killed server leaves its file
        found = engine.find(f"/containers/{container}/json")
        if not (found and found["State"]["Running"]):
            raise _failure("it has exited", _log(engine, found) if found else ())
        if is_ready:
            return
    raise _failure(f"it accepts no connection after {SECONDS} s")


def _is_ready(data: Path) -> bool:
    try:
        lines = (data / "postmaster.pid").read_text("utf-8").splitlines()
    except FileNotFoundError:
        return False
    return [line.strip() for line in lines[7:]] == ["ready"]


def _log(engine: Engine, container: Api) -> Sequence[str]:
    query = {"stdout": "true", "stderr": "true", "tail": str(LOG_LINES)}
    try:
        data = engine.raw("GET", f"/containers/{container['Id']}/logs", query, limit=LOG_BYTES)
    except EngineError:
        return ()
    return masked_lines(demultiplex(data).splitlines(), container["Config"].get("Env") or ())


def _failure(reason: str, log: Sequence[str] = ()) -> UpgradeError:
    return UpgradeError("\n    ".join([f"the new server does not start: {reason}.", *log]))
