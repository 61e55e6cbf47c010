# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the end of a task's log, and masks the secrets in it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ..engine import progress
from ..engine.client import Engine, EngineError
from ..engine.frames import demultiplex
from ..model.api import Api
from ..model.redaction import masked_lines
from .snapshot import environment_of

LOG_LINES = 20
LOG_TIMEOUT = 5.0  # seconds
LOG_BYTES = 65536
# An empty or unreadable log is tried again with the service's next failed task, up to this count.
MOST_READS = 3


class Log(NamedTuple):
    """The last lines of a log, or a note on why there are none."""

    lines: Sequence[str] = ()
    note: str | None = None


def log_prefix(service: str) -> str:
    return f"    {service} | "


def read_log(engine: Engine, task_id: str, most: int) -> Log:
    """Return the last lines of a task's log as the task wrote them."""
    path, query = f"/tasks/{task_id}/logs", {"stdout": "true", "stderr": "true", "tail": str(most)}
    try:
        data = engine.raw("GET", path, query, timeout=LOG_TIMEOUT, limit=LOG_BYTES)
    except EngineError as error:
        return Log(note=f"the log of the task {task_id} could not be read: {error}")
    lines = demultiplex(data).splitlines()[-most:]
    return Log(lines, None if lines else f"the task {task_id} wrote nothing, or its log is gone")


def read_crash_log(engine: Engine, task: Api | None, most: int = LOG_LINES) -> Log:
    """Return the last lines of a failed task's log, without the values of its variables."""
    if most <= 0:
        return Log(note="not asked for")
    if not task:
        return Log(note="no task that failed had a container")
    log = read_log(engine, task["ID"], most)
    return Log(masked_lines(log.lines, environment_of(task)), log.note)


class CrashLogs:
    """Sends the log of each service's first crash to the controller."""

    def __init__(self, engine: Engine, most: int = LOG_LINES) -> None:
        self._engine, self._most = engine, most
        self._tried_tasks: dict[str, set[str]] = {}
        self._sent: dict[str, Log] = {}  # by task ID

    def read(self, task: Api | None) -> Log:
        """Return a failed task's log, without a second request if it was sent."""
        if task and task["ID"] in self._sent:
            return self._sent[task["ID"]]
        return read_crash_log(self._engine, task, self._most)

    def report(self, crashed: Mapping[str, Api]) -> None:
        """Send the logs that are due. `crashed` has a failed task by short service name."""
        for name, task in crashed.items():
            tried = self._tried_tasks.setdefault(name, set())
            if tried & self._sent.keys() or task["ID"] in tried or len(tried) >= MOST_READS:
                continue
            tried.add(task["ID"])
            log = self.read(task)
            if log.lines:
                self._sent[task["ID"]] = log
            for line in log.lines:
                progress.event(log_prefix(name) + line, progress.LOG)
