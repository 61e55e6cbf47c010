"""Time the scan for data outside volumes, against `find` with the same facts of each file.

    PYTHONPATH=collections python -m benchmarks.container_scan

The layers are temporary folders, so this needs no engine. Every image has 30,000 files in
node_modules, and every container has a SQLite database.
"""

import subprocess
import tempfile
import time
import tracemalloc
from collections.abc import Callable
from functools import partial
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_writes import (
    SCAN_SECONDS,
    Scanner,
)

# The numbers of written files, of the folders that they are in, and their place.
CASES = (
    (30, 1, "media"),
    (100_000, 1, "media"),
    (100_000, 25_000, "media"),
    (100_000, 10_000, ".next/cache"),
)


def fill(folder: Path, files: int, folders: int) -> None:
    for number in range(files):
        place = folder / f"{number % folders // 256}/{number % folders}"
        place.mkdir(parents=True, exist_ok=True)
        (place / f"{number}.png").write_bytes(b"x")


def seconds(work: Callable[[], object]) -> float:
    """Return the least wall time of three runs."""
    times = []
    for _round in range(3):
        start = time.monotonic()
        work()
        times.append(time.monotonic() - start)
    return min(times)


def measure(upper: Path, lower: Path, title: str) -> None:
    started = "2020-01-01T00:00:00Z"
    container = {
        "Id": "",
        "Created": started,
        "State": {"StartedAt": started},
        "Config": {},
        "GraphDriver": {"Data": {"UpperDir": str(upper), "LowerDir": str(lower)}},
    }
    command = ["find", str(upper), "-printf", "%s %C@"]
    plain = seconds(partial(subprocess.run, command, stdout=subprocess.DEVNULL, check=True))
    scan = partial(Scanner(lambda _path: None).container, container, SCAN_SECONDS)
    own, written = seconds(scan), scan().written
    tracemalloc.start()
    scan()
    peak = tracemalloc.get_traced_memory()[1] / 1e6
    tracemalloc.stop()
    files, databases = (
        sum(one.files for one in written),
        sum(bool(one.database) for one in written),
    )
    row = (title, f"{own:.2f}", f"{own / plain:.1f}", f"{peak:.0f}", files, databases)
    print("|", " | ".join(map(str, row)), "|")


def main() -> None:
    print("| Files, folders | Time (s) | Against find | MB | Counted | Databases |")
    print("|---" * 6 + "|")
    with tempfile.TemporaryDirectory() as image:
        fill(Path(image, "app/node_modules"), 30_000, 4000)
        for files, folders, place in CASES:
            with tempfile.TemporaryDirectory() as layer:
                fill(Path(layer, "app", place), files, folders)
                Path(layer, "app/state").write_bytes(b"SQLite format 3\0".ljust(4096, b"\0"))
                measure(Path(layer), Path(image), f"{files}, {folders} in {place}")


if __name__ == "__main__":
    main()
