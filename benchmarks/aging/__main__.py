"""What time does to a cluster: releases pass every retention limit, and certificates expire.

    source bin/lib.sh; ensure_venv dev
    python -m benchmarks.aging

It starts and removes its own lab. A cluster that grows, or loses data, ends it with an error.
"""

import argparse
import tempfile
from pathlib import Path

from benchmarks.aging import retention, time_jumps
from benchmarks.suite_lab import own_lab
from tests.machines.storage import Stack


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    with own_lab(Path(__file__).parent) as machines, tempfile.TemporaryDirectory() as name:
        run = machines.playbook("site.yml")
        assert run.code == 0, run.output
        retention.check_growth(Path(name))
        print("Disk use and Swarm's objects stay level.")
        notes = Stack(Path(name), "diary")
        time_jumps.deploy(notes)
        for days in time_jumps.DAYS:
            time_jumps.check_return(notes, days)
            print(f"A cluster that was off for {days} days has its nodes and data.")
        for days in time_jumps.DAYS:
            time_jumps.check_restore(notes, days, Path(name, f"archive-{days}"))
            print(f"An archive of {days} days restores.")


if __name__ == "__main__":
    main()
