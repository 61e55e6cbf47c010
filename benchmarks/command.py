"""Compare `monsterstack ps` and `exec` with a plain `ssh NODE sudo docker ...`.

    PYTHONPATH=cli:collections python -m benchmarks.command INVENTORY STACK SERVICE

Both sides use the inventory's SSH settings and take turns. Plain SSH is told the node, and looks
the container up there. The cluster must need no passwords.
"""

import argparse
import statistics
import subprocess
import sys
import time

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.containers import (
    SERVICE_LABEL,
)
from monsterstack.access import Access
from monsterstack.live.cluster import Cluster
from monsterstack.live.inventory import Inventory
from monsterstack.project import Project


def seconds(command: list[str]) -> float:
    start = time.monotonic()
    subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
    return time.monotonic() - start


def compare(name: str, ours: list[str], shared: list[str], rounds: int) -> None:
    commands = {
        "monsterstack": ours,
        "ssh, shared connection": shared,
        "ssh, new connection": [shared[0], "-o", "ControlPath=none", *shared[1:]],
    }
    _warm_up, *rows = [list(map(seconds, commands.values())) for _round in range(rounds + 1)]
    own = statistics.median(row[0] for row in rows)
    for label, times in zip(commands, zip(*rows, strict=True), strict=True):
        median = statistics.median(times)
        spread = f"{min(times):.2f} to {max(times):.2f}"
        print(f"{name:5} {label:23} {median:.2f} s ({spread})  ratio {own / median:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("inventory", "stack", "service"):
        parser.add_argument(name)
    parser.add_argument("--rounds", type=int, default=9)
    args = parser.parse_args()
    cluster = Cluster(Inventory.load(Project.find(), Access((("-i", args.inventory),))), args.stack)
    manager, node = cluster.manager()[0], cluster.container(args.service)[0]
    manager.close()
    node.close()
    program = [sys.executable, "-m", "monsterstack"]
    options = ["-i", args.inventory, "-s", args.stack]
    plain = manager.host.command(["docker", "stack", "ps", args.stack])
    compare("ps", [*program, "ps", *options], plain, args.rounds)
    lookup = f"docker ps -qf label={SERVICE_LABEL}={args.stack}_{args.service} | head -n 1"
    plain = node.host.command(["sh", "-c", f"docker exec -i $({lookup}) true"])
    compare("exec", [*program, "exec", *options, args.service, "--", "true"], plain, args.rounds)


if __name__ == "__main__":
    main()
