"""Memory and CPU of the map with 200 services and 20 viewers: `python -m benchmarks.map`.

It needs the services environment (`source bin/lib.sh; ensure_venv services`). The real process
reads a stand-in engine on loopback, in which one task is replaced every second. CPU is the
process's own processor time over wall time, so other work on the machine hardly counts.
"""

import argparse
import base64
import http.client
import os
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

from tests.map import standin

AIM_MB, AIM_CPU = 80, 0.05
NODES = [f"m{n}" for n in range(1, 4)] + [f"w{n}" for n in range(1, 10)]
REPLICAS, HISTORY, RELEASES = 3, 4, 10  # Swarm keeps four ended tasks for each slot


def cluster(services: int) -> standin.Swarm:
    """Stacks of ten services, with full task and release histories."""
    swarm = standin.Swarm()
    swarm.ago = 3600
    for number, node in enumerate(NODES):
        swarm.node(node, "abc"[number % 3])
    for number in range(services):
        name = f"stack{number // 10}_service{number}"
        on = [NODES[(number + slot) % len(NODES)] for slot in range(REPLICAS)]
        swarm.service(name, " ".join(on))
        for slot, node in enumerate(on * HISTORY):
            swarm.end(swarm.task(name, node, slot % REPLICAS + 1))
    for stack in {name.partition("_")[0] for name in swarm.services}:
        for number in range(1, RELEASES + 1):
            swarm.release(stack, number, f"1.{number}", compose=[standin.SPEC] * 10)
    swarm.ago = 0
    return swarm


def view(url: str, end: float) -> int:
    """Request once a second, as the page does; the number of new pictures received."""
    login = base64.b64encode(f"admin:{standin.PASSWORD}".encode()).decode()
    headers, pictures = {"Authorization": f"Basic {login}", "Accept-Encoding": "gzip"}, 0
    with closing(http.client.HTTPConnection(urlsplit(url).netloc, timeout=30)) as connection:
        while time.monotonic() < end:
            connection.request("GET", "/api/cluster", headers=headers)
            response = connection.getresponse()
            response.read()
            assert response.status in (200, 304), response.status
            pictures += response.status == 200
            headers["If-None-Match"] = response.headers["ETag"]
            time.sleep(1)
    return pictures


def cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_mb(pid: int) -> float:
    status = Path(f"/proc/{pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) * 1024 / 1e6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--services", type=int, default=200)
    parser.add_argument("--viewers", type=int, default=20)
    parser.add_argument("--seconds", type=int, default=120)
    args = parser.parse_args()
    swarm = cluster(args.services)
    with (
        tempfile.TemporaryDirectory() as folder,
        swarm.serving() as engine,
        standin.running("map", engine, Path(folder)) as (url, process),
        ThreadPoolExecutor(args.viewers) as pool,
    ):
        standin.until(lambda: swarm.requests.count("/nodes") > 1)
        swarm.requests.clear()
        began, used = time.monotonic(), cpu_seconds(process.pid)
        viewers = [pool.submit(view, url, began + args.seconds) for _ in range(args.viewers)]
        names = list(swarm.services)
        while (passed := time.monotonic() - began) < args.seconds:
            name = names[int(passed) % len(names)]
            old = swarm.wanted(name)[0]
            swarm.end(old)
            swarm.task(name, NODES[int(passed) % len(NODES)], old["Slot"])
            time.sleep(1)
        cpu = (cpu_seconds(process.pid) - used) / passed
        memory, pictures = peak_mb(process.pid), min(one.result() for one in viewers)
    polls = swarm.requests.count("/nodes")
    print(f"{args.services} services, {len(swarm.tasks)} tasks, {args.viewers} viewers")
    print(f"{polls} polls in {passed:.0f} s; each viewer got at least {pictures} pictures")
    print(f"peak resident memory {memory:.0f} MB (aim {AIM_MB})")
    print(
        f"CPU {cpu:.1%} of a core (aim {AIM_CPU:.0%}), {cpu * passed / polls:.3f} s for each poll"
    )


if __name__ == "__main__":
    main()
