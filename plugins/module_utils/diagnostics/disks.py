# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the disks that an engine fills, and decide which are full."""

from __future__ import annotations

import os
import shutil
from contextlib import suppress
from typing import Any

from ..engine import image_store
from ..engine.client import epoch
from ..hosts import dockerd
from ..hosts.system import read
from ..model.api import Api
from ..model.findings import Finding, error, warning
from ..model.nodes import DISK_MIN
from ..model.units import size_text

NO_SPACE = "no space left on device"
RECENT_SECONDS = 600
SYSTEM = ("/", "/var/log")
REMEDY = "On that node, docker system df shows what uses the space."


def engine_folders(info: Api) -> list[str]:
    """Return the folders in which the engine with this /info stores images and containers."""
    containerd = dockerd.containerd_root(read(image_store.CONTAINERD_CONFIG))
    # An engine that starts its own containerd keeps that one's data in its own folder.
    is_apart = image_store.is_containerd(info) and os.path.isdir(containerd)
    return [info["DockerRootDir"], *([containerd] if is_apart else [])]


def free_bytes(info: Api) -> int | None:
    """Return the space on the engine's fullest disk, or None if its folders cannot be read."""
    with suppress(OSError, KeyError):
        return min(shutil.disk_usage(folder).free for folder in engine_folders(info))
    return None


def measure(*paths: str) -> list[dict[str, Any]]:
    """Return the file systems of these paths, each once, under its first path."""
    found: dict[int, dict[str, Any]] = {}
    for path in paths:
        try:
            device, usage = os.stat(path).st_dev, os.statvfs(path)
        except OSError:
            continue
        if device not in found:
            found[device] = {
                "path": path,
                "size": usage.f_frsize * usage.f_blocks,
                "free": usage.f_frsize * usage.f_bavail,
                "inodes": usage.f_files,
                "inodes_free": usage.f_favail,
            }
    return list(found.values())


def shortages(node: str, disk: Api) -> list[Finding]:
    """Report a disk from `measure` that is short of space or inodes."""
    found = []
    share = disk["free"] / max(1, disk["size"])
    text = f"{disk['path']} has {size_text(disk['free'])} left, {share:.0%}"
    remedy = (
        "docker system df shows what takes it, docker image prune frees some. "
        "docker builder prune frees the build cache."
    )
    if share < 0.03 or disk["free"] < DISK_MIN:
        found.append(error(node, text, remedy))
    elif share < 0.1 or disk["free"] < 2**30:
        found.append(warning(node, text, remedy))
    if disk["inodes"] and disk["inodes_free"] / disk["inodes"] < 0.05:
        text = f"{disk['path']} has hardly any inodes left ({disk['inodes_free']})"
        found.append(error(node, text, "Find the many small files and remove them."))
    return found


def findings(status: Api, now: float) -> list[Finding]:
    """Report each full disk. `status` has the managers' `free_bytes_by_node`.

    The status contacts no worker, so only the errors of its tasks show that a worker is full.
    """
    measured = status.get("free_bytes_by_node", {})
    failing = {
        task["node"]
        for task in status["tasks"]
        if NO_SPACE in task["error"].lower() and now - epoch(task["since"]) < RECENT_SECONDS
    }
    full = []
    for node in status["nodes"]:
        free = measured.get(node["id"])
        if free is not None and free < DISK_MIN:
            full.append(error(node["hostname"], f"its disk has {size_text(free)} left", REMEDY))
        elif free is None and node["id"] in failing:
            full.append(error(node["hostname"], f"a task failed with '{NO_SPACE}'", REMEDY))
    return full
