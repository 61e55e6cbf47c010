# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain why containers ended, from details that only their nodes have."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ..model.units import size_text

# The command that prints the engine's log of the last hour.
JOURNAL = ("journalctl", "--identifier=dockerd", "--since=-1h", "--output=cat")
# The engine logs as text (key="value", with Go's escapes) or, by `log-format`, as JSON.
_ERROR = re.compile(r'(?:\berror=|"error":)(?:"((?:[^"\\]|\\.)*)"|(\S+))')


def explain(
    asked: Iterable[Mapping[str, Any]],
    names: Mapping[str, str] | None = None,
    mask: Callable[[str], str] = str,
) -> list[str]:
    """Return a line for each cause of failure that a node reported.

    `asked` has the results of _task_cause_info for `ended` and `unpulled` of stack_verdict.
    Unreachable nodes and removed containers give no line. `names` has the inventory's names by
    host name. `mask` takes the secrets out of a health check's output.
    """
    lines: list[str] = []
    for entry in asked:
        item = entry.get("item") or {}
        node = (names or {}).get(item.get("node", ""), item.get("node"))
        where = f"{item.get('service')} on {node}"
        if entry.get("container"):
            lines += _lines(entry, where, mask)
        elif entry.get("stdout") and (error := pull_error(entry["stdout"], item["task"])):
            lines.append(f"{where}: the pull failed: {error}")
    return lines


def pull_error(log: str, task: str) -> str | None:
    """Why the pull of a task's image failed, from the log of the engine on that task's node."""
    for line in reversed(log.splitlines()):
        if task in line and "pulling image failed" in line and (found := _ERROR.search(line)):
            text = (found[1] or found[2] or "").replace("\\n", " ")
            return re.sub(r'\\(["\\])', r"\1", text).strip()
    return None


def out_of_memory(limit: int) -> tuple[str, str]:
    """Return the problem and the remedy for a kill by the kernel; `limit` is in bytes, or 0."""
    text = "the kernel killed a process that ran out of memory"
    if not limit:
        return f"{text}; the node has no more", "Give the node more memory, or run less on it."
    remedy = "Raise mem_limit or deploy.resources.limits.memory, or run fewer workers."
    return f"{text}; its limit is {size_text(limit)}", remedy


def _lines(result: Mapping[str, Any], where: str, mask: Callable[[str], str]) -> Iterator[str]:
    container = result["container"]
    state = container["State"]
    if state.get("OOMKilled"):
        text, remedy = out_of_memory((container.get("HostConfig") or {}).get("Memory") or 0)
        yield f"{where}: {text}. {remedy}"
    yield from (f"{where}: {fault}." for fault in result.get("faults") or ())
    # The engine keeps the last five health check results (moby, daemon/health.go).
    health = state.get("Health") or {}
    failed = [check for check in health.get("Log") or [] if check["ExitCode"] != 0]
    if health.get("Status") == "unhealthy" and failed:
        output = " ".join(mask(failed[-1]["Output"]).split()) or "nothing"
        yield f"{where}: its health check ended with {failed[-1]['ExitCode']} and printed: {output}"
