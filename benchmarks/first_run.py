"""Times a first site.yml against another checkout: python -m benchmarks.first_run CHECKOUT

The two checkouts alternate, each run on a fresh lab of three machines. A run is stopped when its
first image build begins. Prints a Markdown table with the medians and their ratio. The output and
the task times of each run go to artifacts/first-run/.

Needs what `bin/test` needs (a warm cache, root), and an idle computer.
"""

import argparse
import os
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from benchmarks.site import PATIENT, timed, write_inventory
from tests.machines.cluster import ARTIFACTS, PROJECT, environment

# The first two names are those of earlier versions.
BUILD_TASK = re.compile(
    rb"Build \| Build and push the images|\| Resolve and build the images|Build the images and plan"
)
NODES = 3
DEADLINE = 1800  # seconds
REPORTS = ARTIFACTS / "first-run"


def stop(process: subprocess.Popen[bytes]) -> None:
    """End a playbook. Ansible passes SIGTERM on to its workers."""
    process.terminate()
    try:
        process.wait(timeout=30)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def seconds_until_build(checkout: Path, inventory: Path, report: Path) -> float:
    """Run a checkout's site.yml until its first build. `report` is a path without a suffix."""
    starts, log = inventory.with_name("starts"), report.with_suffix(".log")
    starts.write_bytes(b"")
    env = {
        **environment(checkout),
        **PATIENT,
        "ANSIBLE_CALLBACK_PLUGINS": str(PROJECT / "benchmarks/callback_plugins"),
        # The previous lab had the same addresses, and its SSH connections outlive it.
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(inventory.with_name("ssh")),
        "TASK_STARTS": str(starts),
        "TASK_TIMES": str(report.with_suffix(".tsv")),
    }
    began = time.monotonic()
    with log.open("wb") as output:
        process = subprocess.Popen(
            ["ansible-playbook", "-i", str(inventory), "site.yml"],
            cwd=checkout,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
    try:
        while not BUILD_TASK.search(starts.read_bytes()):
            if process.poll() is not None or time.monotonic() - began > DEADLINE:
                sys.exit(f"site.yml of {checkout} did not reach an image build. See {log}.")
            time.sleep(0.1)
        return time.monotonic() - began
    finally:
        stop(process)


def measure(checkout: Path, report: Path) -> float:
    """Time one run. This checkout makes the lab, so both sides get the same machines."""
    with tempfile.TemporaryDirectory(prefix="bench-") as scratch:
        inventory = Path(scratch) / "inventory"
        write_inventory(inventory, NODES)
        lab = [str(PROJECT / "bin/lab"), "-i", str(inventory)]
        try:
            timed([*lab, "up"])
            seconds = seconds_until_build(checkout, inventory, report)
        finally:
            timed([*lab, "down"])
    print(f"{seconds:6.1f} s  site.yml of {checkout}", file=sys.stderr)
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, help="the checkout to compare with")
    parser.add_argument("--repeats", type=int, default=3, help="pairs of runs (default: 3)")
    options = parser.parse_args()
    if not (options.checkout / "site.yml").is_file():
        parser.error(f"{options.checkout} has no site.yml. Name a checkout of this project.")
    if options.repeats < 1:
        parser.error("--repeats must be at least 1.")
    REPORTS.mkdir(parents=True, exist_ok=True)
    checkouts = {"this": PROJECT, "other": options.checkout.resolve()}
    times: dict[str, list[float]] = {side: [] for side in checkouts}
    for number in range(1, options.repeats + 1):
        for side, checkout in checkouts.items():
            times[side].append(measure(checkout, REPORTS / f"{side}-{number}"))
    medians = {side: statistics.median(runs) for side, runs in times.items()}
    print("| checkout | median | runs |\n|---|---|---|")
    for side, checkout in checkouts.items():
        runs = ", ".join(f"{seconds:.1f}" for seconds in times[side])
        print(f"| {checkout} | {medians[side]:.1f} s | {runs} |")
    print(f"\nRatio: {medians['this'] / medians['other']:.2f}, on {os.cpu_count()} cores")


if __name__ == "__main__":
    main()
