"""The job `backup` takes one snapshot of each volume."""

from __future__ import annotations

import contextlib
import json
import platform
import time
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from urllib.parse import quote

from . import order, outside_volumes, progress, releases, whereabouts
from .engine import docker
from .hooks import finish, hooked, stack_settings
from .left_out import left_out
from .lineage import lineage_tags
from .places import (
    LOOK_SECONDS,
    Place,
    is_data,
    is_kernels,
    look_at,
    obstacle,
    readable,
    repository_folders,
)
from .repository import ABSENT, BEFORE, SHARED_HOST, TAG, Repository, Snapshot, newest_of
from .saving import Source, save
from .snapshot import pattern
from .system import LOCK_SECONDS, STATE, BackupError, Json, load, write
from .unproven import UNPROVEN, Unproven, at_risk, databases_below
from .volumes import (
    SELF_BACKED_VOLUMES,
    Volume,
    find_folders,
    find_volumes,
    is_path,
    is_within,
    matches,
    plain_name,
    remember,
    uses_of,
)


def superseded(
    volume: Volume, snapshots: Sequence[Snapshot], host: str, beside: Sequence[Volume] = ()
) -> bool:
    """Whether this is an old copy: nothing uses it, and another one was used later.

    `beside` are this node's volumes: a shared one may have no snapshot yet. A host folder never
    is, because the same path on another node may hold something else.
    """
    if is_path(volume.name):
        return False
    others = [(one.volume, one.used) for one in snapshots if one.host != host]
    others += [(one.name, one.used) for one in beside if one.name != volume.name]
    return not volume.tasks and any(
        plain_name(name) == plain_name(volume.name) and used > volume.used for name, used in others
    )


class Turns:
    """Which node backs up a shared volume: the one with a service's first task. The others step in
    one after the other, once the repository has been idle and still has no snapshot of this run."""

    def __init__(self, repository: Repository, began: int) -> None:
        self.repository, self.began = repository, began
        self.waited = False
        self.release = ""  # only a snapshot from before this release counts

    def taken(self, volume: Volume, snapshots: Sequence[Snapshot]) -> bool:
        since = self.began - self.repository.config["skew"]
        recent = (one for one in shared_snapshots(volume, snapshots) if one.time >= since)
        return any(self.release in ("", one.tags.get(BEFORE)) for one in recent)

    def wait(self, volume: Volume) -> list[Snapshot]:
        """The snapshots, when another node has taken the volume or it is this node's turn."""
        start = idle = time.monotonic()
        while not self.taken(volume, snapshots := self.repository.snapshots()) and not self.waited:
            now, delay = time.monotonic(), self.repository.config["delay"]
            if self.repository.read("list", "locks").strip() and now < start + LOCK_SECONDS:
                self.repository.run("unlock")
                time.sleep(min(60, 3 + (now - start) / 10))  # each look costs a key derivation
                idle = time.monotonic()
            elif now < idle + delay:
                time.sleep(5)
            else:
                self.waited = True
        return snapshots


def shared_snapshots(volume: Volume, snapshots: Sequence[Snapshot]) -> list[Snapshot]:
    return [one for one in snapshots if (one.host, one.volume) == (SHARED_HOST, volume.name)]


def report_absent(repository: Repository, snapshots: Sequence[Snapshot], here: set[str]) -> None:
    """Tell the pruning node which of this node's backed-up volumes were deleted, if that is new."""
    node, file = platform.node(), STATE / "absent.json"
    own = [one for one in newest_of(snapshots) if one.node == node]
    absent = {one.volume: one.id for one in own if one.volume not in here}
    if absent == load(file):
        return
    fresh = STATE / "absent.report"
    write(fresh, json.dumps(absent))
    tags = [f"--tag={tag}" for tag in (ABSENT, *(f"volume={quote(name)}" for name in absent))]
    repository.run("backup", "--quiet", "--host", node, *tags, str(fresh))
    fresh.replace(file)


class Run:
    """One run of the job on this node. A failure of one volume does not stop the others."""

    def __init__(self, repository: Repository, lines: list[str], errors: list[str]) -> None:
        self.repository, self.config = repository, repository.config
        self.lines, self.errors = lines, errors
        self.node, self.began = platform.node(), int(time.time())
        self.listed = docker("GET", "/volumes")["Volumes"] or ()
        self.volumes = self._volumes()
        try:
            releases.note(repository)
        except (BackupError, OSError) as error:
            errors.append(f"the releases' records: {error}")
        self.snapshots, self.turns = repository.snapshots(), Turns(repository, self.began)
        self.folders = {one.volume for one in self.snapshots if is_path(one.volume)}
        # The retention goes by path, so a folder's second name would cost the first its snapshots.
        self.saved: set[str] = set()
        self.contents: dict[str, dict[Path, str]] = {}
        self.doubts: list[Unproven] = []
        self.taken: list[str] = []
        self.site = whereabouts.find(self.config["repository"])

    def _volumes(self) -> list[Volume]:
        containers = docker("GET", "/containers/json?all=true")
        known, seen = remember(containers), load(STATE / "used.json")
        include = self.config.get("include", ())
        volumes = find_volumes(self.listed, containers, seen, self.began, known, include)
        volumes += find_folders(uses_of(containers), include, known, seen, self.began)
        write(STATE / "used.json", json.dumps({one.name: one.used for one in volumes}))
        return volumes

    def in_order(self) -> tuple[list[Volume], list[Volume]]:
        """Return the volumes to back up: those with a database, and the others."""
        excluded = [*self.config["exclude"], *SELF_BACKED_VOLUMES]
        wanted = [one for one in self.volumes if not matches(one.name, excluded)]
        # A shared volume's folder counts as saved, also if another node takes it.
        self.saved |= {one.path for one in wanted if one.shared and not is_path(one.name)}
        databases = [one for one in wanted if self._has_database(one)]
        return databases, [one for one in wanted if one not in databases]

    def _has_database(self, volume: Volume) -> bool:
        if volume.shared and not volume.tasks:
            return False
        progress.begin(volume.name, "looking for databases")
        # The volume's turn reports what is wrong with it.
        with contextlib.suppress(BackupError, OSError):
            place = look_at(volume.path, min(LOOK_SECONDS, self.config["connect_timeout"]))
            if place and not self._reason_to_skip(volume, place):
                self._databases(volume, place)
        has_hook = any(hook.get("before") for hook in _hooks_of(volume))
        return has_hook or bool(self.contents.get(volume.name))

    def _databases(self, volume: Volume, place: Place) -> dict[Path, str]:
        """Return a volume's databases, except those in a folder that has snapshots of its own."""
        if volume.name not in self.contents:
            inner = [Path(one.path) for one in self.volumes if one.path != volume.path]
            skipped = [path for path in inner if str(path) != place.path]
            self.contents[volume.name] = databases_below(Path(place.path), skipped)
        return self.contents[volume.name]

    def _reason_to_skip(self, volume: Volume, place: Place) -> str:
        is_folder = is_path(volume.name)
        is_no_data = is_folder and not is_data(place, self.listed, self.config)
        if is_no_data or is_kernels(volume, place):
            return "a system path, a socket, a device or the repository is no data"
        content = obstacle(volume.name, place, self.listed, self.config) if is_folder else ""
        return content and f"it has {content}"

    def take(self, volume: Volume, *tags: str) -> None:
        """Take a volume's snapshot, if it is this node's to take."""
        if is_path(volume.name) and volume.name in self.saved:
            return
        progress.begin(volume.name, "preparing its backup")
        try:
            if not volume.shared or self._has_turn(volume):
                self._take(volume, tags)
        except (BackupError, OSError) as error:
            self.errors.append(f"{volume.name}: {error}")

    def _has_turn(self, volume: Volume) -> bool:
        services = [one["service"] for one in _hooks_of(volume) if one.get("before")]
        tasks = [one.rsplit(".", 2) for one in volume.tasks]
        slots = [one[1] for one in tasks if one[0] in services or not services]
        if services and not slots:
            return False  # without its `before` command the copy may be inconsistent
        if "1" in slots:
            return True
        progress.step("waiting for another node to back it up")
        self.snapshots = self.turns.wait(volume)
        return not self.turns.taken(volume, self.snapshots)

    def _take(self, volume: Volume, more_tags: Sequence[str]) -> None:
        host = SHARED_HOST if volume.shared else self.node
        if superseded(volume, self.snapshots, host, self.volumes):
            self.lines.append(f"{volume.name}: skipped, another copy was used later")
            return
        if not (place := readable(volume, self.config["connect_timeout"])):
            self.folders.discard(volume.name)
            return
        if reason := self._reason_to_skip(volume, place):
            self.lines.append(f"{volume.name}: skipped, {reason}")
            return
        earlier = [one for one in self.snapshots if (one.host, one.volume) == (host, volume.name)]
        used = max([volume.used, *(one.used for one in earlier if volume.shared)])
        if is_path(volume.name) and ((place.empty and not used) or place.path in self.saved):
            return
        self.saved.add(place.path)
        tags = f"{TAG},stack={volume.stack},volume={quote(volume.name)},node={self.node}"
        tags = ",".join([f"{tags},used={used}{lineage_tags(volume, place)}", *more_tags])
        if self.site is whereabouts.Site.OWN and not volume.shared:
            tags += f",{whereabouts.TAG}={self.site.value}"
        command = ["backup", "--quiet", "--host", host, "--tag", tags, place.path]
        repositories = [
            one for one in repository_folders(self.config) if is_within(one, place.path)
        ]
        command += [f"--exclude={pattern(one)}" for one in repositories]
        hooks = _hooks_of(volume)
        dumps = not any(one.get("before") for one in hooks)
        copied = at_risk(self._databases(volume, place)) if _runs_without_hook(volume) else {}
        source = Source(volume, Path(place.path), dumps, copied)
        with hooked(hooks, self.config):
            outcome = save(self.repository, source, command, earlier, self.doubts)
        self.lines.append(f"{volume.name}: {outcome}")
        self.taken.append(volume.name)

    def wait_for_other_nodes(self, stack: str) -> None:
        """Wait until a stack's databases on other nodes have their snapshots."""
        since, age = self.began - self.config["skew"], self.config["max_age"]
        if not order.patience(self.snapshots, stack, self.node, since, age):
            return
        progress.begin(stack, "waiting for its databases on other nodes")
        if not order.wait_for_databases(self.repository, stack, self.node, self.began):
            self.lines.append(
                f"{stack}: its database on another node has no new snapshot yet, so a later one "
                "may name files that this backup lacks"
            )


def _hooks_of(volume: Volume) -> list[Json]:
    name = plain_name(volume.name)
    return [hook for hook in stack_settings() if plain_name(hook["name"]) == name]


def _runs_without_hook(volume: Volume) -> bool:
    """Whether a task uses the volume whose service has no `before` command, for any volume."""
    prepared = {hook["service"] for hook in stack_settings() if hook.get("before")}
    services = {task.rsplit(".", 2)[0] for task in volume.tasks}
    return bool(services) and not services & prepared


def backup(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """Take one snapshot of each volume, with the databases first."""
    try:
        finish(repository.config)
    except BackupError as error:
        errors.append(str(error))
    run = Run(repository, lines, errors)
    databases, others = run.in_order()
    for volume in databases:
        run.take(volume, f"{order.BEGAN}={run.began}")
    progress.begin("", "looking for files outside volumes")
    outside = outside_volumes.back_up(repository, run.listed, lines, errors)
    for stack in sorted({volume.stack for volume in others if volume.tasks}):
        run.wait_for_other_nodes(stack)
    for volume in others:
        run.take(volume)
    progress.begin("", "looking for data without a backup")
    write(UNPROVEN, json.dumps([asdict(one) for one in run.doubts]))
    lines += [f"{one.name}: unproven: {one.problem}. {one.remedy}" for one in run.doubts]
    present = run.folders | outside | {one["Name"] for one in run.listed}
    report_absent(repository, run.snapshots, present)
    gaps = left_out(repository.config, seconds=120)
    lines += [f"{one.name}: left out: {one.problem}. {one.remedy}" for one in gaps]


def back_up_stack(repository: Repository, stack: str) -> list[str]:
    """Take one snapshot of each volume of a stack, with the databases first. Return errors."""
    errors: list[str] = []
    run = Run(repository, [], errors)
    databases, others = ([one for one in part if one.stack == stack] for part in run.in_order())
    for volume in databases:
        run.take(volume, f"{order.BEGAN}={run.began}")
    if any(volume.tasks for volume in others):
        run.wait_for_other_nodes(stack)
    for volume in others:
        run.take(volume)
    return errors


def back_up_before(repository: Repository, stack: str, release: str, part: str) -> list[str]:
    """Take a stack's `databases` or its `files` for a release, and print them. Return errors.

    The release asks one node after the other, so no node waits for another one.
    """
    errors: list[str] = []
    run = Run(repository, [], errors)
    run.turns.waited, run.turns.release = True, release
    databases, files = run.in_order()
    tags = [f"{BEFORE}={int(release)}"]
    tags += [f"{order.BEGAN}={run.began}"] if part == "databases" else []
    for volume in databases if part == "databases" else files:
        if volume.stack == stack:
            run.take(volume, *tags)
    print(json.dumps(run.taken))
    return errors
