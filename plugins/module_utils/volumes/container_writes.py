# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the data that tasks wrote outside their volumes, which is lost when they are replaced.

The backup program runs this file too, and the files that it imports.
"""

from __future__ import annotations

import os
import posixpath
import re
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from typing import Any
from urllib.parse import parse_qsl

from . import container_layers
from .container_data import (
    DATA_RULE,
    DATABASE_RULE,
    TaskWrites,
    Written,
    disposable_paths,
)
from .container_findings import Findings
from .container_layers import START_SECONDS, seconds_of
from .container_leftovers import Leftovers
from .container_twins import Twins
from .container_walk import GRACE_SECONDS, Walk

STACK, SERVICE = "com.docker.stack.namespace", "com.docker.swarm.service.name"
TASK, TASK_NAME = "com.docker.swarm.task.id", "com.docker.swarm.task.name"

# A scan ends as soon as it has read everything, and the walk's limits usually come first.
SCAN_SECONDS = 60
MOST_FINDINGS = 500
MOST_TWINS = 8
EVICTS = re.compile(r"maxmemory-policy[ =]+allkeys")

# Returns the engine's parsed response to a GET request.
Get = Callable[[str], Any]


class ScanError(Exception):
    """The engine did not list its containers."""


def _setup(container: Mapping[str, Any]) -> tuple[object, ...]:
    """Return what a release changes when it gives data another place."""
    mounts = sorted(one["Destination"] for one in container.get("Mounts") or ())
    return container.get("Image"), mounts, sorted(container["Config"].get("Env") or ())


def task_of(container: str, labels: Mapping[str, str], is_running: bool) -> TaskWrites:
    """Return the unscanned task of a container with these labels."""
    slot = labels.get(TASK_NAME, "..").rsplit(".", 2)[-2]
    return TaskWrites(
        stack=labels.get(STACK, ""),
        service=labels.get(SERVICE, ""),
        task=labels.get(TASK, ""),
        slot=int(slot) if slot.isdigit() else 0,
        container=container,
        running=is_running,
    )


class Scanner:
    """Scans containers of this node, as root."""

    def __init__(self, request: Get) -> None:
        self._request = request
        self._processes = cache(container_layers.processes)
        self._all = cache(lambda: self._get("/containers/json?all=true") or ())
        self._open_files = cache(lambda pid: container_layers.open_files(pid, self._processes()))

    @classmethod
    def of(cls, engine: Any) -> Scanner:
        """Return the scanner for a client.Engine, which the backup program does not have."""

        def request(target: str) -> Any:
            path, _mark, query = target.partition("?")
            return engine.get(path, **dict(parse_qsl(query)))

        return cls(request)

    def _get(self, path: str) -> Any:
        """Return None for the client's errors: the engine may be stopped, or be no manager."""
        try:
            return self._request(path)
        except Exception:
            return None

    def running(self, stacks: Sequence[str] = ()) -> list[TaskWrites]:
        """Return the running tasks of these stacks or all, unscanned. Raises ScanError."""
        try:
            containers = self._request("/containers/json")
        except Exception as error:  # the collection and the backup program have different clients
            raise ScanError(str(error)) from error
        return [
            task_of(container["Id"], labels, True)
            for container in containers
            if TASK in (labels := container.get("Labels") or {})
            and (not stacks or labels.get(STACK) in stacks)
        ]

    def tasks(self, seconds: float, stacks: Sequence[str] = ()) -> list[TaskWrites]:
        """Return the running tasks that have data or an incomplete scan. Raises ScanError."""
        end = time.monotonic() + seconds
        listed = [task.container for task in self.running(stacks)]
        found: dict[str, TaskWrites] = {}
        # Each container gets its share first, so that a large one cannot take the others' time.
        inspected = {name: one for name in listed if (one := self._get(f"/containers/{name}/json"))}
        # A container that has just been removed cannot be inspected either.
        still_running = self.running(stacks) if len(inspected) < len(listed) else []
        uninspected = [
            replace(task, complete=False, failure="the engine did not describe its container")
            for task in still_running
            if task.container in listed and task.container not in inspected
        ]
        end = max(end, time.monotonic() + seconds / 2)
        share = seconds / (1 if len(inspected) == 1 else 4 * max(1, len(inspected)))
        began = time.monotonic()
        for name, container in inspected.items():
            found[name] = self.container(container, share)
        is_late = time.monotonic() - began > share
        large = [name for name, one in found.items() if is_late and not one.complete]
        for number, name in enumerate(large):
            if (left := (end - time.monotonic()) / (len(large) - number)) > share:
                found[name] = self.container(inspected[name], left)
        return [one for one in found.values() if one.written or not one.complete] + uninspected

    def ended(self, seconds: float) -> list[TaskWrites]:
        """Return the databases in tasks that a crash, a reboot or a restart has just replaced.

        Their successors have the same image and mounts. After a release, the data may have moved.
        """
        end, found = time.monotonic() + seconds, []
        by_slot: dict[str, list[Any]] = {}
        for one in self._all():  # the newest is first
            if name := (one.get("Labels") or {}).get(TASK_NAME):
                by_slot.setdefault(name.rpartition(".")[0], []).append(one)
        for newest, *older in by_slot.values():
            if newest["State"] != "running" or not older or older[0]["State"] != "exited":
                continue
            new, old = (self._get(f"/containers/{one['Id']}/json") for one in (newest, older[0]))
            if not (new and old) or _setup(new) != _setup(old) or time.monotonic() > end:
                continue
            # Only a running task shows how long the start takes.
            start = self.start_seconds(new)
            task = self.container(old, (end - time.monotonic()) / 2, True, 2 * start, new)
            if databases := tuple(one for one in task.written if one.database):
                found.append(replace(task, written=databases))
        return found

    def start_seconds(self, container: Mapping[str, Any]) -> float:
        """Return how long the start of an inspected, running container took."""
        started = seconds_of(container["State"]["StartedAt"])
        return self._start_ended(container, started)[1] - started

    def container(
        self,
        container: Mapping[str, Any],
        seconds: float,
        for_messages: bool = True,
        start_seconds: float = 0,
        successor: Mapping[str, Any] | None = None,
    ) -> TaskWrites:
        """Scan an inspected container, running or ended, for about `seconds` at most.

        Without `for_messages`, the result has every finding with its exact path. `start_seconds`
        is the length of the container's start, if the caller knows it better. The running
        `successor` of an ended container shows which databases the service holds open.
        """
        labels, state = container["Config"].get("Labels") or {}, container["State"]
        end, found, complete = time.monotonic() + seconds, list[Written](), True
        failure = ""
        is_cache = bool(EVICTS.search(" ".join(container.get("Args") or ())))
        trees = container_layers.trees_of(container)
        start_ended = cache(partial(self._start_ended, container))
        others = cache(partial(self._others, container))
        for number, (layers, top) in enumerate(trees):
            if not layers or not os.access(layers.upper, os.R_OK):
                failure = "its container's files cannot be read"
                continue
            now = time.monotonic()
            walk = Walk(layers, top, container, now + (end - now) / (len(trees) - number))
            try:
                walk.run()
                is_held = partial(self._is_held, successor or container, walk)
                findings = Findings(walk, Leftovers(walk, container), Twins(walk, others), is_held)
                own = list[Written]()
                # Most containers write only in their first seconds, and need no further requests.
                if walk.databases or any(
                    max(one.values())[0] > GRACE_SECONDS for one in walk.files.values()
                ):
                    given = [walk.started + start_seconds] * 2
                    certain, probable = given if start_seconds else start_ended(walk.started)
                    own = findings.after(certain, probable, is_cache)
                found += findings.with_unread(own)
            except (OSError, RecursionError) as error:  # such as folders nested a thousandfold
                failure = f"the scan failed ({error})"
            complete = complete and not walk.unread
        found.sort(key=lambda one: (not one.database, one.is_leftover, -one.size, one.path))
        task = task_of(container["Id"], labels, bool(state.get("Running")))
        task = replace(
            task, written=tuple(found), complete=complete and not failure, failure=failure
        )
        task = task.without(disposable_paths(labels))
        if task.written and task.service:
            spec = (self._get(f"/services/{task.service}") or {}).get("Spec") or {}
            task = task.without(disposable_paths(spec.get("Labels") or {}))
        if for_messages:
            return replace(task, written=tuple(map(_printable, _shortened(task.written))))
        return task

    def _others(self, container: Mapping[str, Any]) -> list[Mapping[str, Any]]:
        """Return the newest other containers of a container's service on this node, inspected."""
        service = (container["Config"].get("Labels") or {}).get(SERVICE)
        names = [
            one["Id"]
            for one in (self._all() if service else ())
            if (one.get("Labels") or {}).get(SERVICE) == service and one["Id"] != container["Id"]
        ]
        return [
            one for name in names[:MOST_TWINS] if (one := self._get(f"/containers/{name}/json"))
        ]

    def _is_held(self, container: Mapping[str, Any], walk: Walk, database: str) -> bool:
        """Return whether the service holds a database open. An ended task may have done so."""
        if not (pid := container["State"].get("Pid")):
            return not container["State"].get("Running")
        # A process that has no root of its own sees the host's path.
        starts = (f"{database}/", f"{walk.on_host(database)}/")
        return any(f"{path}/".startswith(starts) for path in self._open_files(pid))

    def _start_ended(self, container: Mapping[str, Any], started: float) -> tuple[float, float]:
        """Return the times up to which databases, and other files, belong to the start."""
        state, certain, probable = container["State"], started, started
        if state.get("Pid"):
            certain, probable = container_layers.start_ended(
                state["Pid"], started, self._processes()
            )
        probable += GRACE_SECONDS
        # Swarm sends no request to a task before it is healthy. Only a manager has that time.
        task = (container["Config"].get("Labels") or {}).get(TASK)
        if state.get("Health") and task:
            status = (self._get(f"/tasks/{task}") or {}).get("Status") or {}
            healthy = seconds_of(status.get("Timestamp", ""))
            if status.get("State") == "running" and started < healthy < started + START_SECONDS:
                return healthy, max(healthy - 1, min(probable, healthy + GRACE_SECONDS))
        return certain, probable


def _shortened(found: Sequence[Written]) -> list[Written]:
    """Return the first findings, and one for the rest of each rule."""
    kept, rest = list(found[:MOST_FINDINGS]), found[MOST_FINDINGS:]
    for rule, is_leftover in ((DATABASE_RULE, False), (DATA_RULE, False), (DATA_RULE, True)):
        if more := [one for one in rest if (one.rule, one.is_leftover) == (rule, is_leftover)]:
            folder = posixpath.commonpath([one.folder for one in more])
            files, size = sum(one.files for one in more), sum(one.size for one in more)
            patterns = sorted({pattern for one in more for pattern in one.label})
            patterns = patterns if all(one.label for one in more) else []
            summary = Written(folder, folder, files, size, more[0].database, True)
            kept.append(
                replace(summary, is_leftover=is_leftover, patterns=patterns, code_folder=folder)
            )
    return kept


def _printable(found: Written) -> Written:
    """Replace what a terminal or JSON cannot take with `?`, which the label reads as a pattern."""
    path, folder, code_folder = (
        "".join(c if c.isprintable() else "?" for c in text)
        for text in (found.path, found.folder, found.code_folder)
    )
    return replace(found, path=path, folder=folder, code_folder=code_folder, members=())
