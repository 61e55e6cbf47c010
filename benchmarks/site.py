"""Times the lab and site.yml on machines of its own: python benchmarks/site.py [--nodes 3 12 48]

Prints a Markdown table with a column for each number of nodes, and where the time of a run with
nothing to do goes. Ends with 1 if a further machine costs such a run more than it may.
Needs what `bin/test` needs (a warm cache, root); 48 machines need 21 GB and more than two cores.
Takes about 8 minutes for three, and says on stderr what has run. Times are wall seconds on the
machine it runs on, with nothing else running.
"""

import argparse
import json
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from tests.machines.cluster import PROJECT, Run, environment

NET = "198.18.9"
LAB = "bench"
NO_OPS = 3
# With more machines a computer is busy with the machines themselves: only what grows is timed.
SEVERAL, MANY = 10, 24
# What each further machine may add to a run with nothing to do.
FURTHER = 0.6  # seconds
LONGEST = 8
# Seen: of 12 machines that share two cores, one needed more than Ansible's 12 s for sudo.
PATIENT = {"ANSIBLE_TIMEOUT": "120"}
IDLE = 10  # seconds
# Lets a run end with the time of each task.
PROFILE = {
    "ANSIBLE_CALLBACKS_ENABLED": "ansible.posix.profile_tasks",
    "PROFILE_TASKS_TASK_OUTPUT_LIMIT": "all",
}


def write_inventory(folder: Path, count: int) -> None:
    """1 manager (3 of several machines) and workers in the zones a, b, c; small ones when many."""
    managers = 3 if count >= SEVERAL else 1
    variables = {} if count < SEVERAL else {"lab_memory": 500 if count < MANY else 430}
    hosts = {
        name: {"ansible_host": f"{NET}.{address}", "zone": "abc"[number % 3], **variables}
        for number, (name, address) in enumerate(
            [(f"m{n}", 10 + n) for n in range(1, managers + 1)]
            + [(f"w{n}", 20 + n) for n in range(1, count - managers + 1)]
        )
    }
    groups = {
        group: {"hosts": {name: of for name, of in hosts.items() if name[0] == group[0]}}
        for group in ("managers", "workers")
    }
    settings = folder / "group_vars" / "all"
    settings.mkdir(parents=True)
    (folder / "hosts.json").write_text(json.dumps(groups))
    lab = {"lab_name": LAB, "lab_subnet": f"{NET}.0/24", "lab_mirror": f"{NET}.1:5000"}
    (settings / "lab.json").write_text(json.dumps(lab))
    for name in ("ssh.yml", "swarm.yml"):
        (settings / name).symlink_to(PROJECT / "inventory/lab/group_vars/all" / name)


def processor_seconds() -> float:
    """Of all children that have ended: what this computer spent, not the machines."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def busy_cores() -> float:
    """How many cores the machines use while nobody asks them anything (proc_uptime(5))."""
    uptime = Path("/proc/uptime")
    began, idle_before = map(float, uptime.read_text().split())
    time.sleep(IDLE)
    ended, idle = map(float, uptime.read_text().split())
    return (os.cpu_count() or 1) - (idle - idle_before) / (ended - began)


def timed(
    command: list[str], /, code: int | None = 0, env: dict[str, str] | None = None
) -> tuple[float, Run]:
    """Wall seconds and the run; ends the benchmark when the command ends with another code.

    With None every code will do."""
    started = time.monotonic()
    done = subprocess.run(
        command,
        cwd=PROJECT,
        env={**environment(), **PATIENT, **(env or {})},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    if code is not None and done.returncode != code:
        sys.exit(f"{' '.join(command)}\n{done.stdout}")
    seconds = time.monotonic() - started
    print(f"{seconds:6.1f} s  {' '.join(command)}", file=sys.stderr)
    return seconds, Run(done.returncode, done.stdout)


def asked(inventory: Path) -> dict[str, str]:
    """How long people wait for answers: status.yml, releases.yml and refusals."""
    run = ["ansible-playbook", "-i", str(inventory)]
    answers = {
        "`status.yml`": ["playbooks/status.yml"],
        "`releases.yml`": ["playbooks/releases.yml"],
        "a refusal by the command line": ["rolling_update.yml", "-e", "tag=a b"],
        "a refusal that asks the hosts": ["playbooks/node_remove.yml", "-e", "node=m1"],
    }
    rows = {}
    for name, words in answers.items():
        refused = int(name.startswith("a refusal"))
        times = [timed([*run, *words], code=2 * refused)[0] for _ in range(NO_OPS)]
        rows[f"{name} (median)"] = f"{statistics.median(times):.1f} s"
    return rows


def all_tasks(output: str) -> list[tuple[str, float]]:
    """(task, seconds) of the list that the callback profile_tasks ends with, longest first."""
    found = re.findall(r"^(.+?) -{3,} +([\d.]+)s$", output, re.MULTILINE)
    return [(name.strip(), float(seconds)) for name, seconds in found]


def diagnosed(inventory: Path) -> str:
    """How long doctor.yml takes, in which every node sends packets to all others."""
    command = ["ansible-playbook", "-i", str(inventory), "playbooks/doctor.yml"]
    # Machines that overload their computer lose packets, and their other figures still count.
    seconds, run = timed(command, code=None)
    pairs = len(run.recap) - 1  # without localhost
    found = ", and it reported errors" if run.code else ""
    return f"{seconds:.0f} s, {pairs * (pairs - 1)} pairs{found}"


def pinged(inventory: Path, hosts: str) -> float:
    """Seconds that Ansible's own smallest module takes on these hosts: no playbook is faster.

    The median, without the start of Ansible."""
    ansible = ["ansible", "-i", str(inventory), hosts, "--become", "-m"]
    return statistics.median(
        timed([*ansible, "ansible.builtin.ping"])[0]
        - timed([*ansible, "ansible.builtin.meta", "-a", "noop"])[0]
        for _ in range(NO_OPS)
    )


def counted(run: Run) -> dict[str, str]:
    """What a run with -vvv asked of each kind of host. With pipelining a module is one command."""
    rows = {}
    for host, kind, address in (("m1", "first manager", 11), ("w1", "a worker", 21)):
        calls = run.output.count(f"<{NET}.{address}> SSH: EXEC ")
        tasks = run.recap[host]
        rows[f"in it, {kind}: calls over SSH; tasks; skipped"] = (
            f"{calls}; {tasks['ok']}; {tasks['skipped']}"
        )
    return rows


class Cost(NamedTuple):
    """Seconds of a run with nothing to do, of the controller's processor in it, and of Ansible's
    `ping` on the same machines; 0 where none ran."""

    wall: float = 0.0
    processor: float = 0.0
    ping: float = 0.0


class Measured(NamedTuple):
    """Rows of the table by name, and the longest tasks of a run with nothing to do."""

    rows: dict[str, str]
    cost: Cost
    longest: list[tuple[str, float]]


def measure(count: int, boot_only: bool) -> Measured:
    """What is measured with so many machines."""
    rows: dict[str, str] = {}
    longest: list[tuple[str, float]] = []
    cost = Cost()
    with tempfile.TemporaryDirectory(prefix="bench-") as scratch:
        inventory = Path(scratch) / "inventory"
        write_inventory(inventory, count)
        lab = [str(PROJECT / "bin/lab"), "-i", str(inventory)]
        site = ["ansible-playbook", "-i", str(inventory), "site.yml"]
        try:
            seconds, _run = timed([*lab, "up"])
            rows["`bin/lab up`"] = f"{seconds:.0f} s"
            if not boot_only:
                seconds, run = timed(site)
                rows["`site.yml`, first run"] = f"{seconds:.0f} s"
                rows["cores that the idle cluster uses"] = f"{busy_cores():.1f}"
                times, before = [], processor_seconds()
                for _ in range(NO_OPS):
                    seconds, run = timed(site)
                    times.append(seconds)
                    assert run.changed == 0, run.output
                quiet = statistics.median(times)
                rows["`site.yml`, nothing to do (median)"] = f"{quiet:.1f} s"
                used = (processor_seconds() - before) / NO_OPS
                rows["in it, the controller's processor (mean)"] = f"{used:.1f} s"
                _seconds, run = timed([*site, "-vvv"])
                rows |= counted(run)
                floors = [pinged(inventory, hosts) for hosts in ("m1", "all")]
                rows["Ansible's `ping`: on m1; on all"] = "{:.1f}; {:.1f} s".format(*floors)
                cost = Cost(quiet, used, floors[-1])
                longest = all_tasks(timed(site, env=PROFILE)[1].output)[:LONGEST]
                # Seen with 12 machines: the run after the doctor's had something to do.
                rows["`doctor.yml`"] = diagnosed(inventory)
                if count < SEVERAL:
                    rows |= asked(inventory)
            for node in ("m1", "w1"):
                _seconds, free = timed([*lab, "ssh", node, "--", "free", "-m"])
                rows[f"memory in use on {node}"] = f"{free.output.split('Mem:')[1].split()[1]} MB"
        finally:
            print(json.dumps(rows, indent=2), file=sys.stderr)  # more machines may fail
            subprocess.run([*lab, "down"], cwd=PROJECT, check=True, stdout=subprocess.DEVNULL)
    return Measured(rows, cost, longest)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--nodes", type=int, nargs="+", default=[3], help="3 to 48 each (default: 3)"
    )
    parser.add_argument("--boot-only", action="store_true", help="leave site.yml out")
    options = parser.parse_args()
    columns = {count: measure(count, options.boot_only) for count in sorted(options.nodes)}
    load = os.getloadavg()[2]
    print(f"{os.cpu_count()} cores, load average of 15 minutes at the end {load:.1f}\n")
    print(f"| | {' | '.join(f'{count} nodes' for count in columns)} |")
    print("|---|" + "---|" * len(columns))
    for name in dict.fromkeys(name for one in columns.values() for name in one.rows):
        print(f"| {name} | {' | '.join(one.rows.get(name, '') for one in columns.values())} |")
    for count, one in columns.items():
        if one.longest:
            print(f"\nWhere the time goes with nothing to do, {count} nodes:")
            for task, seconds in one.longest:
                print(f"* {seconds:.1f} s {task}")
    few, *more = columns
    most = 0.0
    for count in more:
        pairs = zip(columns[count].cost, columns[few].cost, strict=True)
        each = Cost(*((large - small) / (count - few) for large, small in pairs))
        print(
            f"\n{count} nodes: each machine more than {few} costs {each.wall:.2f} s "
            f"(aim {FURTHER}), and {each.processor:.2f} s of the controller's processor. "
            f"It costs Ansible's `ping` {each.ping:.2f} s."
        )
        most = max(most, each.wall)
    if most > FURTHER:
        sys.exit(f"A further machine costs more than {FURTHER} s.")


if __name__ == "__main__":
    main()
