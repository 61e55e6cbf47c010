# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Save a copy of the data that running tasks wrote outside their volumes, on their node."""

from __future__ import annotations

import contextlib
import posixpath
import shutil
import tarfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from ..backup.node_program import BackupError
from ..engine.client import Engine, EngineError, epoch
from ..model.api import Api
from ..stackfile.mounts import is_within
from . import container_copy, container_layers, folders, keep_facts, saved_copies, saved_inventory
from .container_data import DATA_RULE, TaskWrites, describe
from .container_writes import SCAN_SECONDS, Scanner
from .data_folders import JOURNALS, command, need_space
from .saved_copies import SavedCopy, SavedPath


@dataclass(frozen=True)
class Selection:
    """A task must meet each of `stack`, `services` (short names) and `tasks` that is not None.

    `tasks` has the paths to leave out by task ID, and `disposable` by the service's full name.
    `passed` has the rules that are ignored or skipped, by stack.
    """

    stack: str | None = None
    services: Sequence[str] | None = None
    tasks: Mapping[str, Sequence[str]] | None = None
    disposable: Mapping[str, Sequence[str]] = field(default_factory=dict)
    passed: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def includes(self, task: TaskWrites) -> bool:
        return (
            self.stack in (None, task.stack)
            and (self.services is None or task.short_service in self.services)
            and (self.tasks is None or task.task in self.tasks)
        )

    def needed(self, task: TaskWrites) -> TaskWrites:
        """Return a scanned task without the data that may be lost."""
        task = task.without(self.disposable.get(task.service, ()))
        task = task.without((self.tasks or {}).get(task.task, ()))
        passed = self.passed.get(task.stack, ())
        written = tuple(entry for entry in task.written if entry.rule not in passed)
        return replace(task, written=written, failure="" if DATA_RULE in passed else task.failure)


@dataclass(frozen=True)
class Outcome:
    """`content` describes a task's data. `volume` has its copy, and `failure` says what it lacks.

    `folder` is the copy's path on the node. With `is_guess`, all the data may be a cache
    or a leftover, and with `is_leftover` all is a leftover. `expired` are the earlier copies that
    were removed.
    """

    stack: str
    service: str
    task: str
    content: str = ""
    is_guess: bool = False
    is_leftover: bool = False
    volume: str = ""
    folder: str = ""
    failure: str = ""
    expired: Sequence[str] = ()


def save_all(engine: Engine, selection: Selection, dry: bool) -> list[Outcome]:
    """Scan the selected tasks, and save those that have data. Raises ScanError."""
    scanner, outcomes = Scanner.of(engine), []
    for listed in filter(selection.includes, scanner.running()):
        outcome = Outcome(listed.stack, listed.short_service, listed.task)
        try:
            if not (container := engine.find(f"/containers/{listed.container}/json")):
                continue
            task = selection.needed(scanner.container(container, SCAN_SECONDS, for_messages=False))
            outcome = replace(
                outcome,
                content=", ".join(describe(entry, task.complete) for entry in task.written),
                is_guess=all(entry.is_guess or entry.is_leftover for entry in task.written),
                is_leftover=all(entry.is_leftover for entry in task.written),
                failure=task.failure,
            )
            if task.written:
                name = saved_copies.volume_name(task.stack, task.short_service, task.task)
                paths = [] if dry else keep_facts.items_of(engine, container, task.written)
                folder = "" if dry else str(save(engine, container, task, paths))
                expired = [] if dry else _expire(engine, name)
                outcome = replace(outcome, volume=name, folder=folder, expired=expired)
        except (BackupError, EngineError, OSError, tarfile.TarError) as error:
            outcome = replace(outcome, failure=str(error))
        if outcome.volume or outcome.failure:
            outcomes.append(outcome)
    return outcomes


def save(engine: Engine, container: Api, task: TaskWrites, paths: Sequence[SavedPath]) -> Path:
    """Make the task's copy, and return its folder. An earlier copy stays until then."""
    size = sum(max(entry.size, _disk_usage(container, entry)) for entry in paths)
    need_space(size, Path(engine.get("/info")["DockerRootDir"]), "the copy")
    created = epoch(container["Created"])
    copy = SavedCopy(
        task.stack, task.short_service, task.task, task.container, created, time.time(), (*paths,)
    )
    labels = {saved_copies.LABEL: task.stack}
    volume = engine.post("/volumes/create", {"Name": copy.volume, "Labels": labels})
    data = Path(volume["Mountpoint"])
    scratch, earlier = data.with_name("fetched"), data.with_name("replaced")
    shutil.rmtree(scratch, ignore_errors=True)
    try:
        if not task.running:
            copy = replace(copy, paths=(*paths, *_carry_over(volume, paths, scratch)))
        _fetch_all(engine, container, task, paths, scratch / saved_copies.FILES)
        replace(copy, slot=task.slot, size=folders.size_of(str(scratch))).write(scratch)
        command("sync", "-f", str(scratch))
        if data.exists():
            shutil.rmtree(earlier, ignore_errors=True)
            data.rename(earlier)
        scratch.rename(data)
        command("sync", "-f", str(data))
        shutil.rmtree(earlier, ignore_errors=True)
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
        if folders.is_empty(str(data)):
            engine.delete(f"/volumes/{copy.volume}")
    return saved_copies.files_of(volume)


def _expire(engine: Engine, newest: str) -> list[str]:
    """Remove the copies that a new one makes surplus, and return them. The next one tries again."""
    removed = []
    with contextlib.suppress(EngineError):
        copies = saved_inventory.stored_in(engine.get("/volumes")["Volumes"] or ())
        for volume in saved_inventory.expired(copies, newest):
            with contextlib.suppress(EngineError):  # such as a container that mounts it
                engine.delete(f"/volumes/{volume}")
                removed.append(volume)
    return removed


def _carry_over(volume: Api, paths: Sequence[SavedPath], scratch: Path) -> list[SavedPath]:
    """Give a new copy the leftovers of the earlier one, as `volume keep` asks for none.

    The earlier versions of `paths` stay behind.
    """
    earlier = saved_copies.read(volume)
    leftovers = earlier.leftovers_besides([entry.path for entry in paths]) if earlier else []
    if leftovers:
        scratch.mkdir()
        command("cp", "--archive", "--link", str(saved_copies.files_of(volume)), str(scratch))
        root = (scratch / saved_copies.FILES).resolve()
        for entry in paths:
            for suffix in ("", *JOURNALS) if entry.is_loose else ("",):
                old = Path(f"{root}{entry.path}{suffix}")
                if old.parent.resolve() == old.parent:
                    command("rm", "-rf", "--", str(old))
    return leftovers


def _disk_usage(container: Api, entry: SavedPath) -> int:
    """Return a path's whole size, as the scan counts neither caches nor the files of the start."""
    if not entry.is_whole:
        return 0
    path = entry.path
    for mount in container.get("Mounts") or ():
        if mount["Destination"] == path:
            return folders.size_of(mount["Source"])
    layers = container_layers.layers_of(container)
    return folders.size_of(layers.upper + path) if layers else 0


def _fetch_all(
    engine: Engine, container: Api, task: TaskWrites, paths: Sequence[SavedPath], root: Path
) -> None:
    """Copy the paths below `root`. The container is paused while a database is copied."""
    databases = [entry.path for entry in task.written if entry.database or entry.is_guess]
    root.mkdir(parents=True, exist_ok=True)
    container_copy.files_of(engine, container).fetch_leftovers(task.written, root)
    # An outer folder comes first, and lacks only the volumes that are mounted inside it.
    for entry in sorted((one for one in paths if one.is_whole), key=lambda one: one.path):
        parent = root / posixpath.dirname(entry.path).lstrip("/")
        if not parent.resolve().is_relative_to(root.resolve()):
            raise BackupError(f"{entry.path} leads through a link.")
        parent.mkdir(parents=True, exist_ok=True)
        with contextlib.ExitStack() as pause:
            if any(is_within(database, entry.path) for database in databases):
                pause.enter_context(container_copy.frozen(engine, task.container))
            for suffix in ("", *JOURNALS) if entry.is_loose else ("",):
                container_copy.fetch(engine, container, entry.path + suffix, parent)
