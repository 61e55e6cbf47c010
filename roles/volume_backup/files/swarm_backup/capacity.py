"""Keep trial loads and drills within the disk, memory and processors that a node can spare."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
from collections.abc import Iterator
from pathlib import Path

from .engine import docker
from .repository import SPARE_BYTES
from .system import LOCK_SECONDS, BackupError

MEMINFO = Path("/proc/meminfo")


class CapacityError(BackupError):
    """The node lacks disk space or memory. That says nothing about the data."""


class _DiskFillsError(Exception):
    """No handler of BackupError or OSError stops it on its way out of the watched code."""


@contextlib.contextmanager
def scratch(name: str) -> Iterator[Path]:
    """Yield the private folder of an empty volume, which is removed afterwards."""
    docker("DELETE", f"/volumes/{name}", seconds=LOCK_SECONDS)
    try:
        folder = Path(docker("POST", "/volumes/create", {"Name": name})["Mountpoint"])
        folder.chmod(0o700)
        yield folder
    finally:
        docker("DELETE", f"/volumes/{name}", seconds=LOCK_SECONDS)


def reserve(folder: Path) -> int:
    """Return the bytes that a test leaves to the applications: a tenth of the disk, up to 2 GiB."""
    return max(SPARE_BYTES, min(shutil.disk_usage(folder).total // 10, 2 * 2**30))


def need_space(size: int, folder: Path, spare: int = SPARE_BYTES) -> None:
    if size + spare > (free := shutil.disk_usage(folder).free):
        raise CapacityError(
            f"{folder} has {free >> 20} MiB free, and needs {(size + spare) >> 20} MiB: free space "
            "there."
        )


@contextlib.contextmanager
def watched(folder: Path) -> Iterator[None]:
    """Interrupt the code with CapacityError once the disk has less than its reserve.

    An estimate is not enough: it misses logs and sort files, and the applications write too.
    """
    spare = reserve(folder)

    def look(_number: int, _frame: object) -> None:
        if shutil.disk_usage(folder).free < spare:
            signal.setitimer(signal.ITIMER_REAL, 0)
            raise _DiskFillsError

    signal.signal(signal.SIGALRM, look)
    try:
        signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
        yield
    except _DiskFillsError:
        problem = f"{folder} had less than {spare >> 20} MiB free: free space there."
        raise CapacityError(problem) from None
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


def container_limits(least_memory: int) -> dict[str, int]:
    """Return Docker's limits for a trial server. Raises CapacityError."""
    available = re.findall(r"MemAvailable: *(\d+)", MEMINFO.read_text("ascii"))
    if (memory := int(available[0]) * 1024 * 3 // 4) < least_memory:
        raise CapacityError(
            f"a second server needs {least_memory >> 20} MiB of memory, and this node can spare "
            f"{memory >> 20} MiB: free memory there."
        )
    return {
        "Memory": memory,
        "MemorySwap": memory,
        "CpuShares": 256,
        "CpuPeriod": 100_000,
        "CpuQuota": 50_000 * (os.cpu_count() or 1),
    }


def use_half_of_the_processors() -> None:
    """Limit this process and its children. Its niceness does not count against containers."""
    allowed = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, allowed[-max(1, len(allowed) // 2) :])
