"""Compares the pause of `move-database` with its copy: python -m benchmarks.database_move

The project is the Django shop in molecule/shared, and a client places an order each second.
Between two moves the shop returns to its old database. Prints a Markdown table with the medians.

Needs a new lab from `molecule create -s three-servers`, and an idle computer. The commands' output
goes to artifacts/three-commands.log.
"""

import argparse
import itertools
import json
import shutil
import uuid
from statistics import median
from typing import Any

from benchmarks.suite_lab import use_lab
from tests.machines import growth
from tests.machines.cluster import cluster

DEFINITION = "stacks/shop/definition.yml"
suite: Any = growth  # the tests' helpers have no types


def deployed_shop() -> Any:
    shutil.rmtree(growth.HOME, ignore_errors=True)
    shop = suite.Shop()
    shop.create()
    shop.init(cluster().managers[0])
    shop.write(f"{growth.VARIABLES}/lab/postgres.yml", growth.FROM_THE_MIRROR)
    shop.succeed("apply")
    shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), growth.CA)
    shop.commit("Deploy to a server")
    shop.store()
    return shop


def move(shop: Any, has_moved: bool) -> tuple[float, float]:
    """Move the database. Return the site's downtime and the time to copy and compare the rows."""
    if has_moved:
        shop.git("checkout", "HEAD", "--", DEFINITION)
        shop.write("page.txt", uuid.uuid4().hex)  # a repeated release would skip the migration
        shop.succeed("deploy", "--old-database", "db")
        shop.forget_lost_writes()
    with suite.orders(shop) as times:
        shop.succeed("move-database", "db", "--yes")
    release = json.loads((shop.folder / "artifacts/rolling_update/result.json").read_text())
    (copy,) = release["database_copies"]
    return max(late - early for early, late in itertools.pairwise(times)), copy["seconds"]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--repeats", type=int, choices=range(1, 21), default=3, metavar="RUNS")
    options = parser.parse_args()
    use_lab("three-servers")
    shop = deployed_shop()
    runs = [move(shop, has_moved=number > 0) for number in range(options.repeats)]
    pause, copy = map(median, zip(*runs, strict=True))
    print("| Pause | Copy and comparison | Median ratio of runs |\n|---|---|---|")
    print(f"| {pause:.1f} s | {copy:.1f} s | {median(a / b for a, b in runs):.1f} |")


if __name__ == "__main__":
    main()
