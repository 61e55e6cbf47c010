# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format a run's failures, which the callback `concise` prints last."""

from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.model.text import as_lines
from .heartbeat import on_hosts
from .printing import UNPRINTED

Result = Mapping[str, Any]
# A heading with {} for the hosts, and the cause. The collection's own errors need no heading.
Failure = tuple[str, tuple[str, ...]]

OUTPUT_LINES = 20
HIDDEN = "The details are hidden, because the task has no_log."


def parts(result: Result) -> list[Result]:
    """Return the result itself, followed by the results of its loop items, if any."""
    items = result.get("results")
    is_loop = isinstance(items, list) and all(isinstance(one, Mapping) for one in items)
    return [result, *items] if is_loop and items else [result]


def unprinted(result: Result) -> list[str]:
    """Return the lines that `printing.refuse` left to the callback."""
    return [line for one in parts(result) if one.get(UNPRINTED) for line in one["findings"]]


def cause(result: Result) -> list[str]:
    """Return a failed result's message, and the end of its program's output."""
    if "censored" in result:
        return [HIDDEN]
    lines: list[str] = []
    for one in [item for item in parts(result)[1:] if item.get("failed")] or [result]:
        streams = (one.get(name) for name in ("stderr", "module_stderr", "stdout", "module_stdout"))
        message = as_lines(HIDDEN if "censored" in one else one.get("msg") or "")
        output = as_lines(next(filter(None, streams), ""))[-OUTPUT_LINES:]
        lines += [*message, *(line for line in output if line not in message)]
    return [line for line in lines if line] or ["The task gave no reason."]


@dataclass
class Failures:
    """Collects failures; hosts that fail alike are reported together."""

    _hosts: dict[Failure, list[str]] = field(default_factory=dict)
    _rescued: dict[str, tuple[str, list[str]]] = field(default_factory=dict)
    _printed: list[str] = field(default_factory=list)

    def failed(self, host: str, task: str, result: Result, path: str = "") -> None:
        """Record a failure that no rescue handles. `path` is the task's file and line."""
        if lines := unprinted(result):
            self._add(host, ("", tuple(lines)))
        else:
            where = [f"The task is in {path}. Add -v for Ansible's full output."] if path else []
            self._add(host, (f"{task} failed{{}}:", (*cause(result), *where)))

    def unreachable(self, host: str, task: str, result: Result) -> None:
        self.forget_rescued(host)
        self._add(host, (f"{task} failed{{}}, which is unreachable:", tuple(cause(result))))

    def rescued(self, host: str, task: str, result: Result) -> None:
        """Record a rescued failure. If a `say` fails the host, its omitted lines are added."""
        if lines := unprinted(result):
            self._rescued[host] = (task, lines)
        elif "censored" not in result and "findings" not in result:
            self._rescued[host] = (task, cause(result))

    def forget_rescued(self, host: str) -> None:
        """Drop a host's rescued failure, because the host has failed for another reason."""
        self._rescued.pop(host, None)

    def said(self, lines: Iterable[str]) -> None:
        """Record the lines that a task has printed, so that they are not repeated."""
        if self._rescued:
            self._printed += lines

    def take(self) -> list[str]:
        """Return the lines of all failures since the last call."""
        final: list[str] = []
        for (heading, lines), hosts in self._hosts.items():
            final += _block(heading, hosts, lines)
        known = " ".join(" ".join([*self._printed, *final]).split())
        earlier: list[str] = []
        for host in dict.fromkeys(host for hosts in self._hosts.values() for host in hosts):
            task, told = self._rescued.pop(host, ("", []))
            if new := [line for line in told if " ".join(line.split()) not in known]:
                earlier += _block(f"Earlier, {task} failed{{}}:", [host], new)
        self._hosts.clear()
        return [*earlier, *final]

    def _add(self, host: str, failure: Failure) -> None:
        self._hosts.setdefault(failure, []).append(host)


def without_logs(lines: Sequence[str], printed: Container[str]) -> list[str]:
    """Replace each part of a log that was printed during the rollout by a reference to it."""
    kept: list[str] = []
    for line in lines:
        reference = f"{line.partition('|')[0]}| (the log is above)"
        if line not in printed:
            kept.append(line)
        elif reference not in kept[-1:]:
            kept.append(reference)
    return kept


def _block(heading: str, hosts: Sequence[str], lines: Sequence[str]) -> list[str]:
    if not heading:
        return list(lines)
    # A task's name may contain braces too.
    before, _braces, after = heading.rpartition("{}")
    return [f"{before}{on_hosts(hosts)}{after}", *(f"    {line}" for line in lines)]
