"""The job `backup` takes one snapshot of each volume."""

from __future__ import annotations

import json
import platform
import time
from collections.abc import Sequence
from pathlib import Path
from urllib.parse import quote

from . import outside_volumes
from .engine import docker
from .hooks import finish, hooked, stack_settings
from .left_out import left_out
from .lineage import lineage_tags
from .places import is_data, is_kernels, readable
from .repository import ABSENT, SHARED_HOST, TAG, Repository, Snapshot, newest_of
from .saving import save
from .system import LOCK_SECONDS, STATE, BackupError, load, write
from .volumes import (
    SELF_BACKED_VOLUMES,
    Volume,
    find_folders,
    find_volumes,
    is_path,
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

    def taken(self, volume: Volume, snapshots: Sequence[Snapshot]) -> bool:
        since = self.began - self.repository.config["skew"]
        return any(one.time >= since for one in shared_snapshots(volume, snapshots))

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


def backup(repository: Repository, lines: list[str], errors: list[str]) -> None:
    """One snapshot for each volume. A failure of one does not stop the others."""
    config, node, began = repository.config, platform.node(), int(time.time())
    try:
        finish(config)
    except BackupError as error:
        errors.append(str(error))
    listed = docker("GET", "/volumes")["Volumes"] or ()
    containers = docker("GET", "/containers/json?all=true")
    known, seen = remember(containers), load(STATE / "used.json")
    include = config.get("include", ())
    volumes = find_volumes(listed, containers, seen, began, known, include)
    volumes += find_folders(uses_of(containers), include, known, seen, began)
    write(STATE / "used.json", json.dumps({one.name: one.used for one in volumes}))
    snapshots, turns = repository.snapshots(), Turns(repository, began)
    folders = {one.volume for one in snapshots if is_path(one.volume)}
    # The retention goes by path, so a folder's second name would cost the first its snapshots.
    saved: set[str] = set()
    for volume in volumes:
        name = plain_name(volume.name)
        hooks = [one for one in stack_settings() if plain_name(one["name"]) == name]
        host = SHARED_HOST if volume.shared else node
        if matches(name, [*config["exclude"], *SELF_BACKED_VOLUMES]) or (
            is_path(name) and name in saved
        ):
            continue
        if volume.shared and not is_path(name):
            saved.add(volume.path)  # also if another node takes it
        try:
            used = volume.used
            if volume.shared:
                services = [one["service"] for one in hooks if one.get("before")]
                tasks = [one.rsplit(".", 2) for one in volume.tasks]
                slots = [one[1] for one in tasks if one[0] in services or not services]
                if services and not slots:
                    continue  # without its `before` command the copy may be inconsistent
                if "1" not in slots and turns.taken(volume, snapshots := turns.wait(volume)):
                    continue
                used = max([used, *(one.used for one in shared_snapshots(volume, snapshots))])
            if superseded(volume, snapshots, host, volumes):
                lines.append(f"{volume.name}: skipped, another copy was used later")
                continue
            if not (place := readable(volume, config["connect_timeout"])):
                folders.discard(name)
                continue
            if is_kernels(volume, place) or (is_path(name) and not is_data(place, listed)):
                lines.append(f"{volume.name}: skipped, a system path, socket or device is no data")
                continue
            if is_path(name) and ((place.empty and not used) or place.path in saved):
                continue
            saved.add(place.path)
            tags = f"{TAG},stack={volume.stack},volume={quote(volume.name)},node={node},used={used}"
            tags += lineage_tags(volume, place)
            command = ["backup", "--quiet", "--host", host, "--tag", tags, place.path]
            earlier = [s for s in snapshots if (s.host, s.volume) == (host, volume.name)]
            dumps = not any(one.get("before") for one in hooks)
            with hooked(hooks, config):
                outcome = save(repository, volume, Path(place.path), command, earlier, dumps)
            lines.append(f"{volume.name}: {outcome}")
        except (BackupError, OSError) as error:
            errors.append(f"{volume.name}: {error}")
    outside = outside_volumes.back_up(repository, listed, lines, errors)
    report_absent(repository, snapshots, folders | outside | {one["Name"] for one in listed})
    gaps = left_out(config, seconds=120)
    lines += [f"{one.name}: left out: {one.problem}. {one.remedy}" for one in gaps]
