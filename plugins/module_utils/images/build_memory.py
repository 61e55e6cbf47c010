# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a build from taking the memory that the node's tasks need.

BuildKit has no memory limit (moby/buildkit#1362), and `docker buildx bake` cannot choose a cgroup.
Its steps inherit the engine's oom_score_adj, usually -500, so the kernel would kill a task first.
Each step has a cgroup of its own, though. A thread finds these, and limits them while a build runs.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

# These follow from moby's newCgroupParent and BuildKit's oci.GenerateSpec, for the cgroup drivers
# systemd and cgroupfs. No container has such a cgroup.
STEPS = ("*.slice/*.slice:docker:*", "*.slice:docker:*", "*/buildkit/*")
PAUSE = 0.1  # seconds
RESERVE = 0.1  # the share of the node's memory that stays available
LEAST = 64 * 2**20  # bytes that a step may always use


def limit_of(own: int, available: int, total: int) -> int:
    """Return the bytes that a step may use, if it has `own` bytes that cannot be reclaimed."""
    return max(LEAST, own + available - int(total * RESERVE))


def _numbers(path: Path) -> dict[str, int]:
    rows = (line.split() for line in path.read_text("ascii").splitlines())
    return {row[0].rstrip(":"): int(row[1]) for row in rows}


@dataclass(frozen=True)
class Guard:
    """Without root, or on another system than Linux, it does nothing."""

    cgroups: Path = Path("/sys/fs/cgroup")
    proc: Path = Path("/proc")

    def kills(self) -> int:
        """Return how many processes the kernel has killed for lack of memory."""
        with suppress(OSError, KeyError):
            return _numbers(self.proc / "vmstat")["oom_kill"]
        return 0

    def confine(self) -> None:
        """Make the running steps the kernel's first victims, and limit them with cgroup v2."""
        for root in (self.cgroups, self.cgroups / "memory"):  # v2 and v1
            with suppress(OSError):
                for step in [path for pattern in STEPS for path in root.glob(pattern)]:
                    with suppress(OSError, KeyError):  # the step has ended, or this is v1
                        self._confine(step)

    def _confine(self, step: Path) -> None:
        for pid in (step / "cgroup.procs").read_text("ascii").split():
            with suppress(OSError):
                (self.proc / pid / "oom_score_adj").write_text("1000", "ascii")
        used, node = _numbers(step / "memory.stat"), _numbers(self.proc / "meminfo")
        own = used["anon"] + used["shmem"]
        limit = limit_of(own, node["MemAvailable"] * 1024, node["MemTotal"] * 1024)
        (step / "memory.max").write_text(str(limit), "ascii")

    @contextmanager
    def watching(self) -> Iterator[None]:
        ended = threading.Event()

        def watch() -> None:
            while not ended.wait(PAUSE):
                self.confine()

        threading.Thread(target=watch, daemon=True).start()
        try:
            yield
        finally:
            ended.set()
