"""Compares time and memory with an earlier version: python -m benchmarks.versions CHECKOUT

This version sets up three nodes with MonsterStack. The two versions then take turns: each releases
a new tag, and repeats that release without a change. A no-op time is the median of three runs, and
a memory figure is the controller's peak in one run.

Needs a new lab from `molecule create`, and an idle controller. Prints a Markdown table.
"""

import argparse
import itertools
import time
import uuid
from pathlib import Path
from statistics import median

from benchmarks.scale import peak_memory
from benchmarks.suite_lab import use_lab
from tests.machines.cluster import PROJECT, cluster, environment, run_here

PASSWORD = PROJECT / "molecule/default/credentials/inventory/registry_password"
AS_OLDER = "skip_checks=older-checkout"  # an earlier version has other defaults


def play(version: Path, *words: str) -> float:
    """Run a playbook of the checkout `version`, and return its seconds."""
    started = time.monotonic()
    command = ["ansible-playbook", "-i", str(cluster().inventory), *words]
    done = run_here(command, version, environment(version), 1800)
    if done.returncode:
        raise SystemExit(done.stdout)
    return time.monotonic() - started


def measure(version: Path, tag: str) -> dict[str, float]:
    """Return each figure of one turn by its row's title."""
    times: list[float] = []

    def release() -> None:
        times.append(play(version, "rolling_update.yml", "-e", f"tag={tag} {AS_OLDER}"))

    rows = {"MB in a release": peak_memory(release), "Seconds of a release": times[0]}
    tasks = cluster().stack_tasks("monsterstack")
    rows["MB in a no-op release"] = peak_memory(release)
    for _run in range(3):
        release()
    if cluster().stack_tasks("monsterstack") != tasks:
        raise SystemExit("A release without a change has replaced a task.")
    rows["Seconds of a no-op release"] = median(times[-3:])
    print(version, {title: round(figure, 1) for title, figure in rows.items()}, flush=True)
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--repeats", type=int, choices=range(1, 21), default=3, metavar="PAIRS")
    options = parser.parse_args()
    use_lab("default")
    # All versions hash a password of hex digits alike, so they can share the registry.
    PASSWORD.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not PASSWORD.exists():
        PASSWORD.touch(mode=0o600)
        PASSWORD.write_text(uuid.uuid4().hex)
    play(PROJECT, "site.yml")
    other, tags = options.checkout.resolve(), (f"1.{number}" for number in itertools.count(1))
    pairs = [
        (measure(other, next(tags)), measure(PROJECT, next(tags))) for _ in range(options.repeats)
    ]
    print("| What | This version | The other | Median ratio of pairs |\n|---|---|---|---|")
    for row in pairs[0][0]:
        figures = [(ours[row], theirs[row]) for theirs, ours in pairs]
        this, that = map(median, zip(*figures, strict=True))
        print(f"| {row} | {this:.1f} | {that:.1f} | {median(a / b for a, b in figures):.2f} |")


if __name__ == "__main__":
    main()
