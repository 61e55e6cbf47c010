"""Times a first `apply` with staging against one without: python -m benchmarks.staging

The project is that of the suite `daily`. The two sides alternate, each on a fresh machine of that
suite's lab, so the lab must be down. Prints a Markdown table with the medians and their ratio. The
commands' output goes to artifacts/daily-commands.log.

Needs what `bin/test` needs (a warm cache, root), and an idle computer.
"""

import argparse
import subprocess
from statistics import median
from typing import Any

from benchmarks.suite_lab import use_lab
from tests.machines import daily
from tests.machines.cluster import PROJECT

STAGING = f"staging.{daily.DOMAIN}"


def molecule(step: str) -> None:
    subprocess.run(["molecule", step, "-s", "daily"], cwd=PROJECT, capture_output=True, check=True)


def first_apply(has_staging: bool) -> float:
    """Return the seconds of `apply` on a new machine."""
    try:
        molecule("create")
        site: Any = daily.Site()  # the tests' helpers have no types
        site.init()
        if has_staging:
            site.succeed("add-staging", STAGING)
        seconds: float = site.succeed("apply").seconds
        for name in (daily.DOMAIN, STAGING) if has_staging else (daily.DOMAIN,):
            site.page(name)  # raises unless the site responds
        return seconds
    finally:
        molecule("destroy")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--repeats", type=int, choices=range(1, 21), default=3, metavar="PAIRS")
    options = parser.parse_args()
    use_lab("daily")
    pairs = [(first_apply(True), first_apply(False)) for _ in range(options.repeats)]
    both, alone = map(median, zip(*pairs, strict=True))
    print("| With staging | Without | Median ratio of pairs |\n|---|---|---|")
    print(f"| {both:.0f} s | {alone:.0f} s | {median(a / b for a, b in pairs):.2f} |")


if __name__ == "__main__":
    main()
