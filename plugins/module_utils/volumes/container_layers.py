# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a container's writable layer, and the time at which its start ended.

The backup program runs this file too, so it imports only the standard library.
"""

from __future__ import annotations

import os
import re
import stat
import subprocess
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any, BinaryIO, Optional

# Nothing that happens later than this belongs to a container's start.
START_SECONDS = 300
# A younger thread or child process may only be serving one request.
LASTING_SECONDS = 5
PROC = Path("/proc")
CONTAINERD_SOCKETS = ("/run/docker/containerd/containerd.sock", "/run/containerd/containerd.sock")


@dataclass(frozen=True)
class Layers:
    """The host's folders with what a container wrote, and with its image, newest layer first."""

    upper: str
    lower: tuple[str, ...] = ()


# Each tree has its path in the container, which is "" for the layer.
Trees = list[tuple[Optional[Layers], str]]


@dataclass(frozen=True)
class Process:
    """`began` is in seconds since 1970. `has_waited` is whether any child of it has ended."""

    pid: int
    parent: int
    began: float
    has_waited: bool


def seconds_of(text: str) -> float:
    """Return an RFC 3339 time in seconds since 1970, or 0 for none.

    This is `epoch` of engine/client.py for the backup program, which cannot import that file.
    """
    if not text or text.startswith("0001-"):
        return 0.0
    # Before Python 3.11 datetime reads exactly six digits of a second, and no Z.
    text = re.sub(r"\.(\d+)", lambda digits: f".{digits[1]:0<6.6}", text)
    return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def layers_of(container: Mapping[str, Any]) -> Layers | None:
    """Return the layers of an inspected container, running or ended; None if they are unknown."""
    data = (container.get("GraphDriver") or {}).get("Data") or {}
    if data.get("UpperDir"):
        return Layers(data["UpperDir"], tuple(filter(None, data.get("LowerDir", "").split(":"))))
    if pid := container["State"].get("Pid"):
        mounts = _read(PROC / f"{pid}/mountinfo").splitlines()
        root = next((line for line in mounts if line.split()[4] == "/"), "")
        # Without an overlay, only their times tell the written files from the image's.
        return parse_overlay(root) or Layers(f"{PROC}/{pid}/root")
    # The containerd image store unmounts an ended container, and the engine names no folder.
    for address in filter(os.path.exists, CONTAINERD_SOCKETS):
        command = ["ctr", "-a", address, "-n", "moby", "snapshots", "mounts", "/", container["Id"]]
        with suppress(OSError, subprocess.SubprocessError):
            # The backup program has no run_command.
            done = subprocess.run(  # pylint: disable=ansible-bad-function
                command, capture_output=True, text=True, timeout=10, check=True
            )
            return parse_overlay(done.stdout)
    return None


def trees_of(container: Mapping[str, Any]) -> Trees:
    """Return the anonymous volumes, which the next task does not get either, and the layer."""
    anonymous = [
        (Layers(one["Source"]), one["Destination"])
        for one in container.get("Mounts") or ()
        if one.get("Type") == "volume" and re.fullmatch("[0-9a-f]{64}", one.get("Name", ""))
    ]
    return [*anonymous, (layers_of(container), "")]


def locate(trees: Trees, path: str) -> tuple[str, str] | None:
    """Return the host's folder with what a container wrote at a path, and the path below it."""
    around = (tree for tree in trees if f"{path}/".startswith(f"{tree[1]}/"))
    layers, top = max(around, key=lambda tree: len(tree[1]))
    return (layers.upper, path[len(top) :]) if layers else None


def open_file(folder: str, path: str) -> BinaryIO:
    """Open a regular file below a folder of the host. Raises OSError.

    The container can put a link or a device in the place of any part of the path.
    """
    handle = os.open(folder + path, os.O_PATH | os.O_NOFOLLOW)
    try:
        opened = PROC / f"self/fd/{handle}"
        is_direct = os.readlink(opened) == os.path.realpath(folder).rstrip("/") + path
        if not (is_direct and stat.S_ISREG(os.fstat(handle).st_mode)):
            raise OSError(f"{path} is no regular file, or leads through a link")
        return opened.open("rb")
    finally:
        os.close(handle)


def parse_overlay(options: str) -> Layers | None:
    """Return the layers that an overlay's mount options name."""

    def values(name: str) -> list[str]:
        found = re.findall(rf"[ ,]{name}\+?=([^,\s]+)", options)
        return [re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), one) for one in found]

    if not (upper := values("upperdir")):
        return None
    # containerd shortens a long list to paths below its folder of snapshots.
    snapshots = os.path.dirname(os.path.dirname(upper[0]))
    lower = [os.path.join(snapshots, one) for text in values("lowerdir") for one in text.split(":")]
    return Layers(upper[0], tuple(lower))


def _read(path: Path) -> str:
    try:
        return path.read_text("utf-8", "replace")
    except OSError:
        return ""


def _processes_in(folder: Path) -> list[Process]:
    """Return the processes of /proc, or the threads of /proc/PID/task. See proc_pid_stat(5)."""
    boot = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    found, ticks = [], os.sysconf("SC_CLK_TCK")
    with suppress(OSError):
        for name in filter(str.isdigit, os.listdir(folder)):
            if fields := _read(folder / name / "stat").rpartition(")")[2].split():
                began = boot + int(fields[19]) / ticks
                found.append(Process(int(name), int(fields[1]), began, fields[8] != "0"))
    return found


def processes() -> list[Process]:
    """Return the host's processes, oldest first."""
    return sorted(_processes_in(PROC), key=lambda one: (one.began, one.pid))


def _family(pid: int, everyone: Sequence[Process]) -> list[Process]:
    """Return a container's first process and its descendants, to which no `exec` belongs."""
    family = [one for one in everyone if one.pid == pid]
    members = {pid}
    for one in everyone:
        if one.parent in members:
            family.append(one)
            members.add(one.pid)
    return family


def _descriptors(pid: int, most: int | None = None) -> set[str]:
    held = set()
    with suppress(OSError):
        for entry in list(os.scandir(PROC / f"{pid}/fd"))[:most]:
            with suppress(OSError):
                held.add(os.readlink(entry.path))
    return held


def open_files(pid: int, everyone: Sequence[Process]) -> set[str]:
    """Return the paths that a container's own processes hold open, as they see them."""
    return {path for one in _family(pid, everyone) for path in _descriptors(one.pid)}


def _servers(family: Sequence[Process]) -> list[Process]:
    """Return the oldest process of each listening TCP socket."""
    listening = set()
    for table in ("tcp", "tcp6"):
        with suppress(OSError), (PROC / f"{family[0].pid}/net/{table}").open() as lines:
            next(lines, "")
            # The kernel lists the listening sockets first.
            for fields in map(str.split, lines):
                if fields[3] != "0A":
                    break
                listening.add(f"socket:[{fields[9]}]")
    found = []
    for process in family:
        held = _descriptors(process.pid, 256) if listening else set()
        if held & listening:
            found.append(process)
            listening -= held
    return found


def start_ended(pid: int, started: float, everyone: Sequence[Process]) -> tuple[float, float]:
    """Return when a running container's start ended: (not before, probably).

    No client wrote anything before the process that listens existed. A script that becomes the
    server with `exec` keeps its own age, and then its oldest worker or thread shows the time.
    """
    family = _family(pid, everyone)
    if not family or family[0].pid != pid:
        return started, started
    limit = started + START_SECONDS
    servers = [one for one in _servers(family) if one.began < limit]
    certain = max([started, *(one.began for one in servers)])
    limit, probable = min(limit, time.time() - LASTING_SECONDS), certain
    for script in (one for one in servers or family if one.has_waited):
        offspring = [one for one in family if one.parent == script.pid]
        offspring += _processes_in(PROC / f"{script.pid}/task")
        oldest = min((one.began for one in offspring if one.pid != script.pid), default=limit)
        if oldest < limit:
            probable = max(probable, oldest)
    return certain, probable
