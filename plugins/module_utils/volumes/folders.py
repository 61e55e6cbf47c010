# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inspect a host's folders, which may be on an unresponsive network file system."""

from __future__ import annotations

import os
import socket
import threading
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from ..engine import commands
from ..hosts.system import read
from ..stackfile.mounts import NETWORK_TYPES, SHARED_ROOT

T = TypeVar("T")

SECONDS = 40  # longer than a mount may take
SPARE_BYTES = 256 * 2**20  # what a copy leaves free for the engine
TIMED_OUT = "the server does not respond"
# This tests a write to the working directory as root, then as its owner in case of root squash.
WRITE = """
try() {
  "$@" sh -c 'f=$(mktemp .write-test.XXXXXX) || exit
    echo x >"$f" && sync "$f"; r=$?; unlink "$f"; exit $r'
}
try env || try setpriv --reuid="$(stat -c %u .)" --regid="$(stat -c %g .)" --clear-groups
"""


def within(work: Callable[[], T], seconds: float = SECONDS) -> T:
    """Call a function that may hang in the kernel. Raises OSError, also on timeout."""
    results: list[T] = []
    errors: list[OSError] = []

    def run() -> None:
        try:
            results.append(work())
        except OSError as error:
            errors.append(error)

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    thread.join(seconds)
    if not results:
        raise errors[0] if errors else TimeoutError(TIMED_OUT)
    return results[0]


def type_of(path: str, mounts: str) -> str:
    """The type of the file system that a real path is on, by the text of /proc/self/mounts."""
    entries = [line.split()[1:3] for line in mounts.splitlines()]
    above = [
        (len(point), number, kind)
        for number, (point, kind) in enumerate(entries)
        if f"{path}/".startswith(point.replace("\\040", " ").rstrip("/") + "/")
    ]
    return max(above)[2] if above else ""


def is_empty(path: str) -> bool:
    """Whether a path is a folder with nothing in it. Raises OSError."""
    if not os.path.isdir(path):
        return False
    with os.scandir(path) as entries:
        return next(entries, None) is None


def size_of(folder: str | os.PathLike[str]) -> int:
    """Return the disk usage in bytes. If files vanish, du fails but still prints the sum."""
    output = commands.run(["du", "--summarize", "--block-size=1", str(folder)])[1]
    return int(output.split()[0]) if output else 0


def is_remote(path: str) -> bool:
    """Whether a path is on a network file system."""
    kind = type_of(os.path.realpath(path), read("/proc/self/mounts") or "")
    return kind.startswith(NETWORK_TYPES)


def look(path: str) -> dict[str, bool]:
    """Return {empty, remote} for a path, or {} if it does not exist. Raises OSError."""
    try:
        os.stat(path)
    except (FileNotFoundError, NotADirectoryError):
        return {}
    return {"empty": is_empty(path), "remote": is_remote(path)}


def why_unmounted() -> str:
    """Return why the shared storage is unavailable, or "". This triggers an automount."""

    def mounted() -> bool:
        if not look(SHARED_ROOT).get("remote"):
            return False
        os.statvfs(SHARED_ROOT)  # never answered from a cache
        return True

    try:
        return "" if within(mounted) else f"no network file system is mounted at {SHARED_ROOT}"
    except OSError as error:
        return f"{SHARED_ROOT} is not available ({error.strerror or error})"


def try_shared(path: str, read_only: bool) -> str:
    """Why a path on the mounted shared storage cannot be written to, or an empty text."""
    script = f'cd "$1" 2>/dev/null || cd {SHARED_ROOT} || exit{WRITE}'
    return "" if read_only else _error_of(["sh", "-c", script, "sh", path])


def try_nfs(options: Mapping[str, Any], read_only: bool) -> str:
    """Mount `driver_opts` as Docker does, in a private namespace; return the error or ""."""
    flags = str(options.get("o", "")).split(",")
    try:
        flags = [_resolved(flag) for flag in flags]
    except OSError:
        return "the name of its server does not resolve"
    script = 'mount -i -n -t "$1" -o "$2" -- "$3" /mnt && cd /mnt || exit'
    given = [str(options["type"]), ",".join(flags), str(options.get("device", ""))]
    script += "" if read_only else WRITE
    return _error_of(["unshare", "--mount", "sh", "-c", script, "sh", *given])


def _resolved(flag: str) -> str:
    key, _equals, name = flag.partition("=")
    return f"addr={socket.getaddrinfo(name, None)[0][4][0]}" if key == "addr" else flag


def _error_of(command: list[str]) -> str:
    code, _output, error = commands.run(["timeout", "--signal=KILL", str(SECONDS), *command])
    if code in (-9, 124, 137):
        return TIMED_OUT
    # Keep the error's first line without the random file name, so that all nodes report the same.
    reason = next(iter(error.splitlines()), f"exit code {code}").rpartition(": ")[2].rstrip(".")
    return reason if code else ""
