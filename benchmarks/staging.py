"""Times a first `apply` with staging against one without: python -m benchmarks.staging

The project is that of benchmarks/deploy_loop. The two sides alternate, each on a fresh machine of
its lab, so the lab must be down. Prints a Markdown table with the medians and their ratio. The
commands' output goes to artifacts/deploy-loop-commands.log.

Needs what `bin/test` needs (a warm cache, root), and an idle computer.
"""

import argparse
import os
import shutil
import subprocess
from statistics import median

from benchmarks.deploy_loop import project
from tests.machines.cluster import PROJECT, cluster

STAGING = f"staging.{project.DOMAIN}"


def lab(*words: str) -> None:
    command = [str(PROJECT / "bin/lab"), "-i", str(project.INVENTORY), *words]
    subprocess.run(command, capture_output=True, check=True)


def first_apply(has_staging: bool) -> float:
    """Return the seconds of `apply` on a new machine."""
    try:
        lab("up", "--kernel", "fast")
        site = project.Project()
        site.init()
        if has_staging:
            site.succeed("add-staging", STAGING)
        seconds = site.succeed("apply").seconds
        for name in (project.DOMAIN, STAGING) if has_staging else (project.DOMAIN,):
            site.page(name)  # raises unless the site responds
        return seconds
    finally:
        lab("down")
        shutil.rmtree(cluster().credentials, ignore_errors=True)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--repeats", type=int, choices=range(1, 21), default=3, metavar="PAIRS")
    options = parser.parse_args()
    os.environ["CLUSTER_INVENTORY"] = str(project.INVENTORY)
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed command has its bytecode
    pairs = [(first_apply(True), first_apply(False)) for _ in range(options.repeats)]
    both, alone = map(median, zip(*pairs, strict=True))
    print("| With staging | Without | Median ratio of pairs |\n|---|---|---|")
    print(f"| {both:.0f} s | {alone:.0f} s | {median(a / b for a, b in pairs):.2f} |")


if __name__ == "__main__":
    main()
