"""Times a module on the lab's machines by their scheduling policy: python -m benchmarks.scheduling

A machine is several processes that wake each other at every system call. Under SCHED_BATCH the one
that is woken does not preempt the other (sched(7)). Machines inherit the policy of `bin/lab up`.
Prints a Markdown table of wall seconds. Needs what benchmarks/site.py needs; takes three minutes.
"""

import tempfile
from pathlib import Path

from benchmarks.site import pinged, timed, write_inventory
from tests.machines.cluster import PROJECT


def main() -> None:
    print("| policy | `bin/lab up` | `ping` on one machine | on three |\n|---|---|---|---|")
    with tempfile.TemporaryDirectory(prefix="bench-") as scratch:
        inventory = Path(scratch) / "inventory"
        write_inventory(inventory, 3)
        lab = [str(PROJECT / "bin/lab"), "-i", str(inventory)]
        for policy in ("other", "batch") * 2:
            try:
                up, _run = timed(["chrt", f"--{policy}", "0", *lab, "up"])
                one, three = (pinged(inventory, hosts) for hosts in ("m1", "all"))
                print(f"| {policy} | {up:.1f} s | {one:.2f} s | {three:.2f} s |")
            finally:
                timed([*lab, "down"])


if __name__ == "__main__":
    main()
