"""The scheduled backup against restic alone: time and peak memory, at 100 MB and at 1 GB.

    source bin/lib.sh; ensure_venv services; python -m benchmarks.backup

Each run backs up one volume of random 1 MB files into an empty repository on the local disk, which
is the fastest case for restic and so the worst for the ratio. Docker's API is a stand-in.
"""

from __future__ import annotations

import argparse
import os
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.volume_backup.node import PROGRAM, Node

# Runs a script, then prints the peak memory of Python itself in KiB, without its children.
OWN_PEAK = """
import atexit, os, re, runpy, sys
status = lambda: open("/proc/self/status").read()
atexit.register(lambda: print(re.search(r"VmHWM:\\s*(\\d+)", status())[1]))
sys.argv = sys.argv[1:]
sys.path.insert(0, os.path.dirname(sys.argv[0]))
runpy.run_path(sys.argv[0], run_name="__main__")
"""


def measure(
    command: Sequence[str], environment: Mapping[str, str]
) -> tuple[float, float, float, str]:
    """(seconds, CPU seconds, peak MiB of the largest process, output)."""
    began = time.monotonic()
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        output = process.stdout.read() if process.stdout else ""
        _pid, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"{command[-1]} failed: {output}")
    return time.monotonic() - began, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, output


def compare(megabytes: int, rounds: int) -> None:
    with Node() as node:
        data, repository = node.volume("shop_data"), Path(node.config["repository"])
        node.container("shop_data")
        for number in range(megabytes):
            (data / str(number)).write_bytes(os.urandom(10**6))
        node.install()
        empty = shutil.copytree(repository, node.root / "empty")
        cache = node.root / "var/cache/swarm-backup"
        environment = {
            **node.environment,
            "RESTIC_REPOSITORY": str(repository),
            "RESTIC_PASSWORD": node.config["password"],
            "RESTIC_CACHE_DIR": str(cache),
        }
        commands = {
            "restic": ["restic", "backup", "--quiet", str(data)],
            "swarm-backup": [sys.executable, "-c", OWN_PEAK, str(PROGRAM), "backup"],
        }
        runs: dict[str, list[tuple[float, float, float, str]]] = {name: [] for name in commands}
        for _round in range(rounds):
            for name, command in commands.items():
                shutil.rmtree(repository)
                shutil.rmtree(cache, ignore_errors=True)
                shutil.copytree(empty, repository)
                runs[name].append(measure(command, environment))
    medians = {
        name: [statistics.median(column) for column in zip(*(one[:3] for one in its), strict=True)]
        for name, its in runs.items()
    }
    for name, (seconds, cpu, peak) in medians.items():
        print(
            f"{megabytes:5} MB {name:12} {seconds:6.2f} s {cpu:6.2f} s CPU, restic {peak:.0f} MiB"
        )
    own = max(int(one[3].split()[-1]) for one in runs["swarm-backup"]) / 1024
    ours, bare = medians["swarm-backup"], medians["restic"]
    print(f"  ratio {ours[0] / bare[0]:.2f}, CPU {ours[1] / bare[1]:.2f}; Python {own:.0f} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000])
    arguments = parser.parse_args()
    print(subprocess.check_output(["restic", "version"], text=True).strip())
    for megabytes in arguments.megabytes:
        compare(megabytes, arguments.rounds)


if __name__ == "__main__":
    main()
