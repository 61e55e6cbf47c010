# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a stack's container logs on each node, and merge them by time.

`docker service logs` is slower: on a busy Docker 20.10 it delivered 50 lines a second, while the
task's node returned 500 at once.
"""

from __future__ import annotations

import heapq
import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timezone

from ..engine.client import epoch, short_name
from . import containers
from .node_program import Frame
from .node_session import NodeSession, target

# Terminal escape sequences, for colours and cursor movements.
TERMINAL = re.compile(r"\x1b(\[[0-9;?]*[ -/]*[@-~]|\][^\x07\x1b]*(\x07|\x1b\\)|[@-Z\\^_])")
# The engine's time (RFC 3339, nanoseconds) before each line: UTC, unless an older engine has the
# log driver `local`.
STAMP = re.compile(rb"(\d{4}-\d\d-\d\dT\S+?)(Z|[+-]\d\d:\d\d) ")

# `when` is the engine's time, in UTC with nanoseconds. `task` has the task's name and its node's.
Line = dict[str, str]


@dataclass(frozen=True)
class Selection:
    """The lines to show. `count` and `seconds` limit those of the past."""

    service: str
    grep: str
    count: int
    seconds: float | None


class Reader:
    """Yields one node's lines, each with its container's ID. `note` gets what cannot be read.

    `tasks` has the names of the containers by ID, and `start` the node's time before the history.
    """

    def __init__(
        self, stack: str, node: str, selection: Selection, note: Callable[[str], None]
    ) -> None:
        self._stack, self._node, self._selection, self._note = stack, node, selection, note
        filters = containers.filters(stack, selection.service)
        self._listing = target("/containers/json", all=True, filters=filters)
        self.tasks: dict[str, str] = {}
        self.start = ""

    def history(self, session: NodeSession) -> Iterator[tuple[str, Line]]:
        """Read the past lines. There may be more than the selection's count."""
        wanted = self._selection
        tail = "all" if wanted.grep else str(wanted.count)
        session.request(
            "history", listing=self._listing, seconds=wanted.seconds, tail=tail, grep=wanted.grep
        )
        return self._lines(session)

    def follow(self, session: NodeSession, cursors: dict[str, str]) -> Iterator[tuple[str, Line]]:
        """Read without an end, from a container's time in `cursors`, or else from `start`."""
        grep = self._selection.grep
        session.request(
            "follow", listing=self._listing, start=self.start, cursors=cursors, grep=grep
        )
        return self._lines(session)

    def _lines(self, session: NodeSession) -> Iterator[tuple[str, Line]]:
        for kind, data in session.frames():
            if kind == Frame.LINE:
                head, _space, stamped = data.partition(b" ")
                container = head.decode()
                line = parse_line(stamped, self.tasks[container])
                if line and self._selection.grep in line["text"]:
                    yield container, line
            elif kind == Frame.CONTAINER:
                listed = json.loads(data)
                task = task_name(self._stack, listed["Labels"])
                self.tasks[listed["Id"]] = f"{task} {self._node}"
            elif kind == Frame.RESULT:
                self.start = json.loads(data)
            else:
                self._note(f"{self._node}: {plain(data)}")


def task_name(stack: str, labels: Mapping[str, str]) -> str:
    """Return a task's name from its labels: `frontend.2`, or `agent` for a global service."""
    service = labels.get(containers.SERVICE_LABEL, "")
    slot = labels.get("com.docker.swarm.task.name", "").removeprefix(f"{service}.").split(".")[0]
    return short_name(stack, service) + (f".{slot}" if slot.isdecimal() else "")


def parse_line(stamped: bytes, task: str) -> Line | None:
    """Read a line of a container's log, which starts with its time."""
    if not (stamp := STAMP.match(stamped)):
        return None
    when = _utc(stamp[1].decode(), stamp[2].decode())
    return {"when": when, "task": task, "text": plain(stamped[stamp.end() :])}


def _utc(time: str, zone: str) -> str:
    """Convert a time to UTC and keep its nanoseconds: `2026-12-18T16:25:41.012345678Z`."""
    if zone == "Z":
        return f"{time}Z"
    whole, _point, fraction = time.partition(".")
    moment = datetime.fromtimestamp(epoch(f"{whole}{zone}"), timezone.utc)
    return f"{moment:%Y-%m-%dT%H:%M:%S}.{fraction or 0}Z"


def plain(data: bytes) -> str:
    """Decode one log line, without colours and with unprintable characters escaped."""
    text = TERMINAL.sub("", data.decode("utf-8", "replace").rstrip("\r\n"))
    return "".join(c if c.isprintable() or c == "\t" else repr(c)[1:-1] for c in text)


def newest(lines: Iterable[Line], count: int) -> list[Line]:
    """Return the newest lines, oldest first."""
    numbered = ((line["when"], at, line) for at, line in enumerate(lines))
    return [line for _when, _at, line in heapq.nlargest(count, numbered)][::-1]


def prefix(line: Line, width: int) -> str:
    """Return what stands before a line's text: `2026-12-18T16:25:41.012Z frontend.2 w1 |`."""
    return f"{line['when'][:23]}Z {line['task']:{width}} |"
