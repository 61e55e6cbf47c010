"""Inspect a path without blocking on dead storage."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from .system import ROOT, STATE, BackupError, Json, load, run
from .volumes import IN_VOLUME, SYSTEM, Volume, is_path, is_within, matches

KERNEL = re.compile("/(?:dev|proc|run|sys)(?:/.*)?")
LOOK_SECONDS = 10  # for each request of `left-out`, which every playbook waits for


@dataclass(frozen=True)
class Place:
    """What is at a path. `path` has no symbolic links, and `kind` is a type of find(1)."""

    path: str
    kind: str
    empty: bool


def look_at(path: str, seconds: float, mounted: bool = False) -> Place | None:
    """None if nothing is there. With `mounted` the path must be a mount point.

    Another process looks, because dead storage blocks whoever touches it.
    """
    check = (
        'real=$(realpath -e "$0") && stat -f "$real" >/dev/null && '
        'find "$real" -maxdepth 0 "(" -empty -printf 0 -o -printf 1 ")" -printf %y%p'
    )
    check = f'mountpoint -q "$0" && {check}' if mounted else check
    code, output, errors = run(["bash", "-c", check, path], seconds, {"LC_ALL": "C"})
    if code is None:
        raise BackupError(f"{path} does not respond: check its storage server.")
    if code and "No such file" in errors:
        return None
    if code:
        raise BackupError(f"{path} cannot be read: {errors.strip() or 'it is not mounted'}")
    return Place(output[2:], output[1], output[0] == "0")


def _engines_folders(listed: Sequence[Json]) -> list[str]:
    own = [
        str(Path(one["Mountpoint"]).parents[1])
        for one in listed
        if one["Mountpoint"].endswith("/_data")
    ]
    with contextlib.suppress(OSError, ValueError, KeyError):
        own.append(os.path.realpath(load(ROOT / "etc/docker/daemon.json")["data-root"]))
    return own


def repository_folders(config: Json) -> list[str]:
    """Return the repository's folder, if it is one on this node."""
    location = config["repository"].removeprefix("local:")
    return [os.path.realpath(location)] if is_path(location) else []


def is_data(place: Place, listed: Sequence[Json], config: Json) -> bool:
    """False for sockets, devices, system paths, the repository, and the engine's folders."""
    path = place.path
    engines = any(is_within(path, one) for one in _engines_folders(listed))
    is_engines = engines and not re.match(IN_VOLUME, path)
    is_repository = any(is_within(path, one) for one in repository_folders(config))
    return place.kind in "df" and not (is_engines or is_repository or SYSTEM.fullmatch(path))


def obstacle(name: str, place: Place, listed: Sequence[Json], config: Json) -> str:
    """Return what a restore of a host folder must not replace, unless the user has included it."""
    if matches(name, config.get("include", ())):
        return ""
    table = (ROOT / "proc/self/mounts").read_text("utf-8", "replace").splitlines()
    points = [line.split()[1].replace("\\040", " ") for line in table]
    keys = os.path.join(place.path, ".ssh")
    inside = {
        "the repository": repository_folders(config),
        "Docker's own data": _engines_folders(listed),
        "another file system": [point for point in points if point != place.path],
        "SSH keys": [keys] if os.path.lexists(keys) else [],
    }
    for content, paths in inside.items():
        if path := next((path for path in paths if is_within(path, place.path)), None):
            return f"{content}, at {path}"
    return ""


def is_kernels(volume: Volume, place: Place) -> bool:
    """Whether a named volume is bound to a socket, a device, or a folder of those."""
    engines = volume.mounted or re.match(IN_VOLUME, volume.path)
    return not engines and (place.kind not in "df" or bool(KERNEL.fullmatch(place.path)))


def readable(volume: Volume, seconds: float) -> Place | None:
    """None for an unused volume whose folder is gone."""
    place = look_at(volume.path, seconds, volume.mounted)
    if not place and volume.tasks:
        raise BackupError(f"{volume.path} cannot be read: it does not exist.")
    unfinished = STATE / "restoring" / quote(volume.name, safe="")[-200:]
    if place and not volume.tasks and unfinished.exists():
        raise BackupError("its restore was interrupted: run volume_restore.yml again.")
    return place


def is_empty(folder: str) -> bool:
    try:
        place = look_at(folder, LOOK_SECONDS)
    except BackupError:
        return False
    return not place or place.empty
