# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan which data of a service's containers goes into which volume."""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..dialect.mounts import volume_key
from ..model.codec import encode
from ..release.config import KeptData
from ..release.halt import COMMAND
from ..stackfile.mounts import SYSTEM, Mount, is_within
from .container_copy import Copy, Filling
from .container_data import DISPOSABLE
from .folders import SPARE_BYTES

# The first of these folders that is free, or a volume, is advised for files among the sources.
NEW_FOLDERS = ("/data", "/var/lib/app-data")
MOST_NAMED = 6


class RejectedError(Exception):
    """The data cannot be kept in this way; the message is meant for the operator."""


@dataclass(frozen=True)
class Item:
    """A folder with data, or with `is_loose` a file or folder that lies among the image's code."""

    path: str
    files: int
    size: int
    is_database: bool = False
    is_loose: bool = False

    def describe(self) -> str:
        return f"{self.path} ({self.files} file{'s' * (self.files != 1)}, {self.size:,} bytes)"


@dataclass(frozen=True)
class Task:
    """A task's container. `used` has those of the inspected folders that hold the image's code."""

    id: str
    service: str
    node: str
    container: str
    created: float
    ended: str = ""  # the time as text; empty while it runs
    items: Sequence[Item] = ()
    used: Sequence[str] = ()

    def describe(self) -> str:
        data = ", ".join(item.describe() for item in self.items[:MOST_NAMED])
        data += " and more" if self.items[MOST_NAMED:] else ""
        state = f"ended {self.ended}" if self.ended else "running"
        return f"{self.id[:12]} on {self.node}, {state}: {data}"


@dataclass(frozen=True)
class Node:
    """A node's free bytes, and its volumes that have files."""

    free: int
    filled: Mapping[str, Filling] = field(default_factory=dict)


@dataclass(frozen=True)
class Service:
    """`declared` are its mounts in the stack file, and `mounted` its volumes in Swarm.

    `siblings` run the same image. `history` is the number of tasks that Swarm keeps per replica.
    """

    name: str
    declared: Sequence[Mount] = ()
    mounted: Sequence[str] = ()
    siblings: Sequence[str] = ()
    history: int = 5
    is_halted: bool = False


@dataclass(frozen=True)
class Request:
    """The extra variables. `to` is the folder for what lies among the sources."""

    stack: str
    task: str = ""
    to: str = ""


@dataclass
class Plan:
    """`early` runs before the release, and `copies` within it, once the `services` have stopped.

    `added` has the mount point of each new volume's key, and `moves` the new paths of files.
    With `advice`, the user must change the application first, and nothing is released.
    """

    service: str = ""
    services: list[str] = field(default_factory=list)
    halts_first: bool = False
    early: list[Copy] = field(default_factory=list)
    copies: list[Copy] = field(default_factory=list)
    added: dict[str, str] = field(default_factory=dict)
    moves: dict[str, str] = field(default_factory=dict)
    advice: str = ""
    lines: list[str] = field(default_factory=list)

    def for_release(self) -> KeptData:
        return KeptData(self.service, self.services, self.moves, list(map(encode, self.copies)))


def _candidates(service: Service, tasks: Iterable[Task], nodes: Mapping[str, Node]) -> list[Task]:
    """Return the tasks whose data no volume of the running service has superseded."""
    done = [
        filling.time
        for node in nodes.values()
        for name, filling in node.filled.items()
        if filling.is_final and name in service.mounted and not service.is_halted
    ]
    own = (task for task in tasks if task.service == service.name and task.items)
    found = [task for task in own if not task.ended or task.created > max(done, default=0)]
    return sorted(found, key=lambda task: -task.created)


def with_data(
    services: Iterable[Service], tasks: Sequence[Task], nodes: Mapping[str, Node]
) -> list[str]:
    """Return the services that have data to keep."""
    return [service.name for service in services if _candidates(service, tasks, nodes)]


def _chosen(
    request: Request, service: Service, tasks: Sequence[Task], nodes: Mapping[str, Node]
) -> Task | None:
    """Return the task whose data the volumes get. The user chooses among several."""
    found = _candidates(service, tasks, nodes)
    if request.task:
        own = [task for task in tasks if task.service == service.name and task.items]
        found = [task for task in own if task.id.startswith(request.task)]
        if len(found) != 1:
            raise RejectedError(
                f"service {service.name}: no single task {request.task} has data. "
                + ("\n".join(["These have:", *map(Task.describe, own)]) if own else "None has.")
            )
    if len(found) > 1:
        raise RejectedError(
            "\n".join(
                [
                    f"service {service.name}: several of its tasks have data of their own:",
                    *map(Task.describe, found),
                    "Add -e task=ID for the one to keep. The data of other running tasks is set "
                    "aside in volumes of their own.",
                ]
            )
        )
    return found[0] if found else None


def _outermost(paths: Iterable[str]) -> list[str]:
    unique = set(paths)
    return sorted(a for a in unique if not any(b != a and is_within(a, b) for b in unique))


class _Planner:
    def __init__(self, request: Request, service: Service, task: Task, node: Node) -> None:
        self.request, self.service, self.task, self.node = request, service, task, node
        self.result = Plan(service.name, [service.name])

    def _mount_over(self, path: str) -> Mount | None:
        """Return the innermost mount that the stack file has at or above a path."""
        above = [mount for mount in self.service.declared if is_within(path, mount.target)]
        mount = max(above, key=lambda one: len(one.target), default=None)
        if mount and (not mount.is_plain or mount.read_only):
            raise RejectedError(
                f"service {self.service.name}: {mount.target} is mounted from {mount.place}, and "
                "this command fills only writable local volumes. Take that mount out for now."
            )
        return mount

    def _copy(self, folder: str, entries: Sequence[str], items: Sequence[Item]) -> Copy:
        mount, key = self._mount_over(folder), volume_key(self.service.name, folder)
        if not mount:
            self.result.added[key] = folder
        return Copy(
            node=self.task.node,
            task=self.task.id,
            container=self.task.container,
            volume=mount.name if mount else f"{self.request.stack}_{key}",
            stack=self.request.stack,
            folder=folder,
            entries=list(entries),
            size=sum(item.size for item in items),
            pauses=any(item.is_database for item in items),
        )

    def folders(self) -> list[Copy]:
        """Return a copy for each folder that becomes a volume."""
        items = [item for item in self.task.items if not item.is_loose]
        above = (self._mount_over(item.path) or item for item in items)
        paths = _outermost(one.target if isinstance(one, Mount) else one.path for one in above)
        return [
            self._copy(path, (), [item for item in items if is_within(item.path, path)])
            for path in paths
        ]

    def loose(self, folders: Sequence[Copy]) -> list[Copy]:
        """Return the copy of what lies among the sources, and note its new paths."""
        taken = [copy.folder for copy in folders]
        items = [
            item
            for item in self.task.items
            if item.is_loose and not any(is_within(item.path, folder) for folder in taken)
        ]
        if not items:
            return []

        def is_free(path: str) -> bool:
            above = (one for one in self.service.declared if is_within(path, one.target))
            is_shadowed = any(one.target != path or not one.is_plain for one in above)
            overlaps = any(is_within(path, one) or is_within(one, path) for one in taken)
            return not (path in self.task.used or SYSTEM.fullmatch(path) or overlaps or is_shadowed)

        to = self.request.to or next(filter(is_free, NEW_FOLDERS), NEW_FOLDERS[-1])
        if not is_free(to):
            raise RejectedError(
                f"service {self.service.name}: {to} has the image's programs or other data, or "
                "lies inside a mount. Name a new folder with -e to_folder=/PATH."
            )
        names = {item.path: posixpath.join(to, posixpath.basename(item.path)) for item in items}
        if len(set(names.values())) < len(names):
            raise RejectedError(
                f"service {self.service.name}: two of {', '.join(names)} have the same name, so "
                f"no folder can take both. Add one that may be lost to the label {DISPOSABLE}."
            )
        self.result.moves = names
        return [self._copy(to, list(names), items)]

    def is_unused(self, copy: Copy) -> bool:
        """Whether a copy can be made at once, because its volume has nothing that it replaces."""
        filling = self.node.filled.get(copy.volume)
        is_own = filling is None or filling.is_copy_of(copy.task)
        return is_own and copy.volume not in self.service.mounted

    def reject_other_data(self, copy: Copy) -> None:
        """A volume may have the better data, from an import or from a task that is gone."""
        filling = self.node.filled.get(copy.volume)
        replaced = {posixpath.basename(entry) for entry in copy.entries}
        if filling is None or self.request.task or self.is_unused(copy):
            return
        if copy.entries and not replaced & set(filling.names):
            return
        if filling.is_copy_of(copy.task):
            return
        raise RejectedError(
            f"volume {copy.volume}: it has other data already. To replace that, and set it aside, "
            f"add -e task={self.task.id[:12]}. To use it as it is, mount it at {copy.folder} and "
            "release with -e skip_checks=container-database, which discards the data of the task "
            f"{self.task.describe()}"
        )

    def advice(self, to: str) -> str:
        words = f"-e stack={self.request.stack} -e service={self.service.name}"
        words += f" -e task={self.task.id[:12]}" if self.request.task else ""
        words += f" -e to_folder={shlex.quote(to)}"
        moves = list(self.result.moves.items())[:MOST_NAMED]
        paths = ", and ".join(f"{new} instead of {old}" for old, new in moves)
        return (
            f"service {self.service.name}: a volume at {posixpath.dirname(moves[0][0])} "
            f"would hide the image's code. Make the application use {paths}. Do not "
            f"deploy that change yourself, but run: {COMMAND} {words}"
        )


def _aside(stack: str, task: Task) -> list[Copy]:
    """Return the copies that save the data of a task that was not chosen."""
    folders = _outermost(item.path for item in task.items if not item.is_loose)
    loose = [item.path for item in task.items if item.is_loose]
    parts = [*((path, []) for path in folders), *([(NEW_FOLDERS[0], loose)] if loose else [])]
    return [
        Copy(
            node=task.node,
            task=task.id,
            container=task.container,
            volume=f"{stack}_{volume_key(task.service, folder)}.task.{task.id[:12]}",
            stack="",
            folder=folder,
            entries=entries,
            size=sum(one.size for one in task.items if one.path in entries or not entries),
        )
        for folder, entries in parts
    ]


def _reject_lack_of_space(copies: Sequence[Copy], nodes: Mapping[str, Node]) -> None:
    for name, node in nodes.items():
        own = [copy.size for copy in copies if copy.node == name]
        if own and sum(own) + SPARE_BYTES > node.free:
            raise RejectedError(
                f"{name}: the copy needs {(sum(own) + SPARE_BYTES) >> 20} MiB, and "
                f"{node.free >> 20} MiB are free. Free space there, but remove no container."
            )


def plan(
    request: Request, service: Service, tasks: Sequence[Task], nodes: Mapping[str, Node]
) -> Plan:
    """Plan to keep all data of one of the service's tasks. Raises RejectedError."""
    task = _chosen(request, service, tasks, nodes)
    if task is None:
        return Plan(lines=[f"service {service.name}: no task has data outside its volumes."])
    planner = _Planner(request, service, task, nodes[task.node])
    folders = planner.folders()
    loose, result = planner.loose(folders), planner.result
    copies = [*folders, *loose]
    early = [copy for copy in copies if planner.is_unused(copy)]
    if loose and not request.to:
        _reject_lack_of_space(early, nodes)
        return Plan(service.name, early=early, advice=planner.advice(loose[0].folder))
    for copy in copies:
        planner.reject_other_data(copy)
    if not task.ended and 0 <= service.history < 2:
        raise RejectedError(
            "swarm: it deletes a container as soon as its task ends, before any copy. On a "
            "manager, run: docker swarm update --task-history-limit 5"
        )
    # A changed path reaches every service of the image, so each needs the volume.
    result.services += service.siblings if loose else ()
    others = [
        other
        for other in tasks
        if other.service in result.services and other is not task and not other.ended
    ]
    aside = [copy for other in others for copy in _aside(request.stack, other)]
    result.copies = [*copies, *aside]
    # An ended task's data is complete, and a filled volume brings the service to its node.
    result.early = early if task.ended else []
    # Without a new mount, only the stop gives the release something to change.
    result.halts_first = bool(task.ended) and all(c.volume in service.mounted for c in copies)
    _reject_lack_of_space(result.copies, nodes)
    result.lines = [
        f"service {service.name}: keeping the data of the task {task.describe()}",
        *(
            f"{', '.join(c.entries) or c.folder} will go into the volume {c.volume}."
            for c in copies
        ),
        *(f"The task {c.task[:12]} has data too, which is set aside in {c.volume}." for c in aside),
        f"These services will stop for the copy: {', '.join(result.services)}.",
    ]
    return result
