# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a stack's container logs on each node, and merge them by time.

`docker service logs` is slower: on a busy Docker 20.10 it delivered 50 lines a second, while the
task's node returned 500 at once.
"""

from __future__ import annotations

import heapq
import re
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timezone
from typing import Any

from ..engine.client import epoch, short_name
from ..engine.frames import frames
from ..model.text import did_you_mean

# The variable in which the playbook registers each node's logs.
REGISTERED = "__stack_logs"
# Terminal escape sequences, for colours and cursor movements.
TERMINAL = re.compile(r"\x1b(\[[0-9;?]*[ -/]*[@-~]|\][^\x07\x1b]*(\x07|\x1b\\)|[@-Z\\^_])")
# The engine's time (RFC 3339, nanoseconds) before each line: UTC, unless an older engine has the
# log driver `local`.
STAMP = re.compile(rb"(\d{4}-\d\d-\d\dT\S+?)(Z|[+-]\d\d:\d\d) ")
# The number of the stream that carries the engine's own errors.
SYSTEM = 3
JOB_ADVICE = "For a scheduled job: ansible-playbook playbooks/jobs.yml -e do=logs -e job=NAME"

Line = dict[str, str]


def task_name(stack: str, labels: Mapping[str, str]) -> str:
    """Return a task's name from its labels: `frontend.2`, or `agent` for a global service."""
    service = labels.get("com.docker.swarm.service.name", "")
    slot = labels.get("com.docker.swarm.task.name", "").removeprefix(f"{service}.").split(".")[0]
    return short_name(stack, service) + (f".{slot}" if slot.isdecimal() else "")


def read_lines(pieces: Iterable[bytes], task: str) -> Iterator[Line]:
    """Yield {when, task, text} for each line of a container's timestamped log stream."""
    when = ""
    for stream, data in frames(pieces):
        if found := STAMP.match(data):
            when = _utc(found[1].decode(), found[2].decode())
            yield {"when": when, "task": task, "text": plain(data[found.end() :])}
        elif stream == SYSTEM:
            yield {"when": when, "task": task, "text": f"(the engine: {plain(data)})"}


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


def newest(lines: Iterable[Line], count: int, text: str = "") -> list[Line]:
    """Return the newest lines that contain `text`, oldest first."""
    numbered = ((line["when"], at, line) for at, line in enumerate(lines) if text in line["text"])
    return [line for _when, _at, line in heapq.nlargest(count, numbered)][::-1]


def merged(
    nodes: Mapping[str, Mapping[str, Any] | None], count: int, service: str = ""
) -> list[str]:
    """Merge the nodes' logs by time, as `2026-12-18T16:25:41.012Z frontend.2 w1 | text`.

    `nodes` has stack_logs_info's result by node, or None for an unreachable node. Notes come last.
    """
    responses = {name: result for name, result in nodes.items() if result}
    every = [
        {**line, "task": f"{line['task']} {name}"}
        for name, result in responses.items()
        for line in result["lines"]
    ]
    lines = newest(every, count)
    width = max((len(line["task"]) for line in lines), default=0)
    rows = [f"{line['when'][:23]}Z {line['task']:{width}} | {line['text']}" for line in lines]
    services = sorted({name for result in responses.values() for name in result["services"]})
    if service and service not in services:
        rows = [f"No node has a container of {service}. They have {', '.join(services) or 'none'}."]
        rows[0] = f"{rows[0]} {did_you_mean(service, services)}".rstrip()
        rows.append(JOB_ADVICE)
    elif responses and not any(result.get("exists", True) for result in responses.values()):
        rows = ["No node knows this stack. Check its name, or deploy it first."]
    elif not lines:
        rows = [f"Nothing matches in the logs of {service or ', '.join(services) or 'the stack'}."]
    notes = [f"{name}: {note}" for name, result in responses.items() for note in result["notes"]]
    if silent := [name for name in nodes if name not in responses]:
        notes.append(f"Skipped, because they do not respond: {', '.join(silent)}.")
    return rows + notes
