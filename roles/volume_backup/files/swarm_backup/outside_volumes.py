"""Back up the files that tasks wrote outside their volumes, and the node's saved copies.

Each stack gets one snapshot, with a saved copy in each of its folders.
"""

from __future__ import annotations

import platform
import posixpath
import shutil
import tarfile
import time
from collections.abc import Sequence
from functools import partial
from http.client import HTTPException
from pathlib import Path
from urllib.parse import quote

from . import container_layers, progress, saved_copies, sqlite, sqlite_files
from .capacity import need_space, scratch
from .container_archive import ContainerFiles
from .container_data import DISPOSABLE, TaskWrites, describe, disposable_paths, problem, remedy
from .container_writes import ScanError, Scanner
from .engine import SERVICE, archive, docker
from .repository import TAG, Repository
from .restored_copies import backup_name, copies_in
from .saved_copies import SavedCopy
from .system import BackupError, Json, run
from .volumes import matches

SCAN_SECONDS = 120
STAGING_VOLUME = "swarm-backup-containers"
ATTEMPTS = 3  # a file that shrinks during the copy breaks the engine's archive
COPY_ERRORS = (BackupError, OSError, HTTPException, tarfile.TarError)


def back_up(
    repository: Repository, volumes: Sequence[Json], lines: list[str], errors: list[str]
) -> set[str]:
    """Take the snapshots, and return the names of those that this node has data for."""
    exclude = repository.config["exclude"]
    tasks = [_included(task, exclude) for task in _scanned(lines, errors)]
    errors += [
        f"{task.service}: files outside its volumes may be in no backup: "
        f"{task.failure or 'the scan reached its limit'}."
        for task in tasks
        if task.is_unknown
    ]
    saved = {folder: copy for volume in volumes for folder, copy in copies_in(volume).items()}
    stacks = {task.stack for task in tasks if task.written}
    stacks |= {copy.stack for copy in saved.values()}
    names = {backup_name(stack): stack for stack in sorted(stacks) if stack}
    lines += [
        f"{task.service}: left out: {problem(task, entry)}. {remedy(task, entry)} [{entry.rule}]"
        for task in tasks
        for entry in task.written
        if not task.stack
    ]
    for name, stack in names.items():
        if matches(name, exclude):
            continue
        try:
            with scratch(STAGING_VOLUME) as staging:
                (root := staging / stack).mkdir()
                own_tasks = [task for task in tasks if task.stack == stack and task.written]
                own_copies = {path: copy for path, copy in saved.items() if copy.stack == stack}
                contents = _stage(root, own_tasks, own_copies, errors)
                if contents:
                    _take_snapshot(repository, stack, root)
            lines += [f"{name}: backed up: {content}" for content in contents]
        except (BackupError, OSError) as error:
            errors.append(f"{name}: {error}")
    return set(names)


def _included(task: TaskWrites, exclude: Sequence[str]) -> TaskWrites:
    """Return a task without what volume_backup_exclude names: SERVICE, or SERVICE:PATH."""
    if matches(task.service, exclude) or matches(backup_name(task.stack), exclude):
        return task.excluding(["/"])
    prefix = f"{task.service}:"
    return task.excluding(
        [name.removeprefix(prefix) for name in exclude if name.startswith(prefix)]
    )


def _scanned(lines: list[str], errors: list[str]) -> list[TaskWrites]:
    """Return the tasks with data or a failed scan, and name the paths that no scan reads."""
    scanner = Scanner(lambda path: docker("GET", path, seconds=30))
    try:
        tasks = [*scanner.tasks(SCAN_SECONDS), *scanner.ended(SCAN_SECONDS)]
        tasks = [_with_exact_paths(scanner, task) for task in tasks]
    except ScanError as error:
        errors.append(f"files outside volumes are in no backup, as the scan failed: {error}")
        return []
    labels = [container.get("Labels") or {} for container in docker("GET", "/containers/json")]
    disposable = {own[SERVICE]: disposable_paths(own) for own in labels if SERVICE in own}
    lines += [
        f"{service}: left out: {', '.join(paths)}, as its label {DISPOSABLE} allows"
        for service, paths in sorted(disposable.items())
        if paths
    ]
    return tasks


def _with_exact_paths(scanner: Scanner, task: TaskWrites) -> TaskWrites:
    """Scan a task with data again, because the first result is shortened for messages."""
    is_due = task.running and task.written
    container = docker("GET", f"/containers/{task.container}/json") if is_due else None
    return scanner.container(container, SCAN_SECONDS, for_messages=False) if container else task


def _stage(
    root: Path, tasks: Sequence[TaskWrites], saved: dict[Path, SavedCopy], errors: list[str]
) -> list[str]:
    """Put a saved copy of each task and of each earlier one below `root`, and describe them."""
    contents = []
    for folder, copy in saved.items():
        target = root / _folder_name(copy)
        # Nothing writes to a saved copy, so hard links can stand for its files.
        code, _output, message = run(["cp", "-alfT", str(folder), str(target)], None)
        if code:
            raise BackupError(f"{copy.volume} cannot be read: {message.strip()}")
        contents.append(f"the saved copy {copy.volume}")
    for task in tasks:
        content = ", ".join(describe(entry, task.complete) for entry in task.written)
        try:
            _save(task, root)
        except COPY_ERRORS as error:
            errors.append(f"{task.service}: {content} is in no backup: {error}")
            continue
        kinds = {entry.database for entry in task.written} - {"", "SQLite"}
        doubt = ". A copy of a running database's files may be invalid" * bool(kinds)
        contents.append(f"{content} of {task.service}{doubt}")
    return contents


def _folder_name(copy: SavedCopy) -> str:
    return f"{copy.volume}.{int(copy.time)}"


def _save(task: TaskWrites, root: Path) -> None:
    container = docker("GET", f"/containers/{task.container}/json")
    if not container:
        raise BackupError("its container has just been removed.")
    files = ContainerFiles(container, partial(archive, task.container))
    paths = tuple(files.paths_of(task.written))
    need_space(sum(entry.size for entry in paths), root)
    created = container_layers.seconds_of(container["Created"])
    copy = SavedCopy(
        task.stack, task.short_service, task.task, task.container, created, time.time(), paths
    )
    folder = root / _folder_name(copy)
    for attempts_left in reversed(range(ATTEMPTS)):
        try:
            _fetch(files, task, copy, folder / saved_copies.FILES)
            _copy_databases(container, folder / saved_copies.FILES)
            break
        except COPY_ERRORS:
            shutil.rmtree(folder, ignore_errors=True)
            if not attempts_left:
                raise
    copy.write(folder)


def _fetch(files: ContainerFiles, task: TaskWrites, copy: SavedCopy, root: Path) -> None:
    root.mkdir(parents=True)
    files.fetch_leftovers(task.written, root)
    for entry in sorted((one for one in copy.paths if one.is_whole), key=lambda one: one.path):
        parent = root / posixpath.dirname(entry.path).lstrip("/")
        if not parent.resolve().is_relative_to(root.resolve()):
            raise BackupError(f"{entry.path} leads through a link.")
        parent.mkdir(parents=True, exist_ok=True)
        for suffix in ("", *sqlite_files.JOURNALS) if entry.is_loose else ("",):
            files.fetch(entry.path + suffix, parent)


def _copy_databases(container: Json, root: Path) -> None:
    """Replace each fetched SQLite database with a consistent copy."""
    for fetched in sqlite_files.find(root, truncated=True):
        original = _on_host(container, f"/{fetched.relative_to(root)}")
        consistent = root.with_name("database")
        # The container's locks are on its overlay, and do not hold for the files below that.
        if original and sqlite.copy_of(original, consistent, is_remote=False, can_lock=False):
            for suffix in sqlite_files.SIDE_FILES:
                Path(f"{fetched}{suffix}").unlink(missing_ok=True)
            consistent.replace(fetched)


def _on_host(container: Json, path: str) -> Path | None:
    """Return the node's path of a file that a container has written."""
    place = container_layers.locate(container_layers.trees_of(container), path)
    return Path("".join(place)) if place else None


def _take_snapshot(repository: Repository, stack: str, root: Path) -> None:
    node, name = platform.node(), quote(backup_name(stack))
    tags = f"{TAG},stack={stack},volume={name},node={node},used={int(time.time())}"
    progress.begin(backup_name(stack), "saving its files", progress.of_files(root))
    repository.run("backup", "--quiet", "--host", node, "--tag", tags, str(root))
