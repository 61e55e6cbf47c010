"""Compares time and memory with an earlier version: python -m benchmarks.versions CHECKOUT

The version in CHECKOUT deploys the project of the suite `daily`. The two versions then take turns:
each applies the project, and is measured. In a turn, a time is the median of three runs that change
nothing, and a memory figure is the controller's peak in one run.

Needs `molecule create -s daily` and an idle controller. Prints a Markdown table. The commands'
output goes to artifacts/daily-commands.log.
"""

from __future__ import annotations

import argparse
import uuid
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from benchmarks.scale import peak_memory
from benchmarks.suite_lab import use_lab
from tests.machines import daily
from tests.machines.cluster import PROJECT


def no_op_seconds(site: Any, command: str) -> float:  # the tests' helpers have no types
    run = site.succeed(command)
    assert not run.changed, run.output
    return float(run.seconds)


def measure(site: Any, version: Path) -> dict[str, float]:
    """Apply and deploy with the checkout `version`. Return each figure by its row's title."""
    site.version = version
    site.succeed("apply")
    site.write("page.txt", uuid.uuid4().hex)
    rows = {"MB in a deploy with a build": peak_memory(partial(site.succeed, "deploy"))}
    for command in ("apply", "deploy"):
        run = partial(no_op_seconds, site, command)
        rows[f"MB in a no-op {command}"] = peak_memory(run)
        rows[f"Seconds of a no-op {command}"] = median(run() for _ in range(3))
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--repeats", type=int, choices=range(1, 21), default=3, metavar="PAIRS")
    options = parser.parse_args()
    use_lab("daily")
    site: Any = daily.Site()
    site.version = other = options.checkout.resolve()
    site.create()
    pairs = [(measure(site, other), measure(site, PROJECT)) for _ in range(options.repeats)]
    print("| What | This version | The other | Median ratio of pairs |\n|---|---|---|---|")
    for row in pairs[0][0]:
        figures = [(ours[row], theirs[row]) for theirs, ours in pairs]
        this, that = map(median, zip(*figures, strict=True))
        print(f"| {row} | {this:.1f} | {that:.1f} | {median(a / b for a, b in figures):.2f} |")


if __name__ == "__main__":
    main()
