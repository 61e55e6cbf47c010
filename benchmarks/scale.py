"""Times the playbooks on many nodes: python benchmarks/scale.py [--nodes 3 30]

The nodes are containers on your Docker (docs/contributing/lab.md), and the stack needs no routing
mesh. Prints a Markdown table with a column for each number of nodes. Ends with 1 unless
* each further node costs a no-op site.yml at most 1.5 times what it costs Ansible's `ping`, and
* the controller's memory grows no faster than the number of nodes.
It also prints how much longer the first site.yml and doctor.yml take than on the fewest nodes, and
writes their output and the time of each task to artifacts/scale/.
Times are wall seconds; the nodes share the controller's processors. 30 nodes need about 5 GB.
"""

import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from benchmarks.site import processor_seconds, timed
from lab import drivers
from tests.machines.cluster import PROJECT, Run

NET = "198.18.52"
FURTHER = 1.5  # times what a further node costs `ping`
RATIO_AIMS = {"site.yml": 5, "doctor.yml": 4}  # for 30 nodes against 3
PROFILES = PROJECT / "artifacts/scale"
SEVERAL = 10  # from so many nodes on, three are managers
# One task on every node, reached at that node's own port.
STACK = {
    "services": {
        "web": {
            "image": "${IMAGE}",
            "command": ["python3", "-m", "http.server", "8000"],
            "ports": [{"target": 8000, "published": 8000, "mode": "host"}],
            "deploy": {"mode": "global", "endpoint_mode": "dnsrr"},
        }
    }
}
SETTINGS = {
    "lab_name": "scale",
    "lab_subnet": f"{NET}.0/24",
    "lab_mirror": f"{NET}.1:5000",
    "docker_engine_insecure_registries": ["{{ lab_mirror }}"],
    # The cluster's own registry is reached through the routing mesh. The mirror takes any login.
    "registry_mode": "external",
    "registry_host": f"{NET}.1",
    "registry_port": 5000,
    "registry_password": "not-checked-by-the-mirror",
    "swarm_encryption": False,
    "stacks": ["web"],
    "web_env": {"IMAGE": "{{ lab_mirror }}/debian-python:3.13"},
}


class Measured(NamedTuple):
    """Rows of the table, median seconds of a no-op and of `ping`, and the no-op's MB."""

    rows: dict[str, str]
    no_op: float
    ping: float
    memory: float
    seconds: dict[str, float]  # of each playbook's first run


def write_project(folder: Path, count: int) -> Path:
    """The stack and an inventory of so many nodes, which is returned."""
    stack = folder / "stacks/web"
    stack.mkdir(parents=True)
    (stack / "docker-stack.yml").write_text(json.dumps(STACK))
    managers = 3 if count >= SEVERAL else 1
    hosts = [
        (f"n{number + 1}", {"ansible_host": f"{NET}.{number + 11}", "zone": "abc"[number % 3]})
        for number in range(count)
    ]
    groups = {"managers": hosts[:managers], "workers": hosts[managers:]}
    inventory = folder / "inventory"
    settings = inventory / "group_vars/all"
    settings.mkdir(parents=True)
    listed = {group: {"hosts": dict(members)} for group, members in groups.items()}
    (inventory / "hosts.json").write_text(json.dumps(listed))
    (settings / "scale.json").write_text(json.dumps({**SETTINGS, "stacks_dir": str(stack.parent)}))
    for name in ("ssh.yml", "slow.yml"):
        (settings / name).symlink_to(PROJECT / "inventory/lab/group_vars/all" / name)
    return inventory


def mappings_below(pid: int) -> Iterator[str]:
    """Yield the text of /proc/PID/smaps_rollup for each descendant of a process."""
    for listed in Path(f"/proc/{pid}/task").glob("*/children"):
        with suppress(OSError):  # it has just ended
            for child in map(int, listed.read_text().split()):
                with suppress(OSError):
                    yield Path(f"/proc/{child}/smaps_rollup").read_text()
                    yield from mappings_below(child)


def memory_below(pid: int) -> float:
    """MB of a process's descendants. A page that forks share counts once (Pss)."""
    mappings = "".join(mappings_below(pid))
    return sum(map(int, re.findall(r"^Pss: +(\d+)", mappings, re.MULTILINE))) / 1024


def peak_memory(work: Callable[[], object]) -> float:
    """In a run of its own, because the sampling costs time.

    A peak must last for two samples: until its exec, a child of vfork reports its parent's memory.
    """
    peak = last = 0.0
    with ThreadPoolExecutor(1) as pool:
        run = pool.submit(work)
        while not run.done():
            now = memory_below(os.getpid())
            peak, last = max(peak, min(now, last)), now
            time.sleep(0.1)
        run.result()
    return peak


def profiled(command: list[str], count: int, code: int | None = 0) -> tuple[float, Run]:
    """Time the playbook that ends the command, and save its output and its tasks' times."""
    PROFILES.mkdir(parents=True, exist_ok=True)
    profile = PROFILES / f"{Path(command[-1]).stem}-{count}.tsv"
    callbacks = Path(__file__).resolve().with_name("callback_plugins")
    env = {"ANSIBLE_CALLBACK_PLUGINS": str(callbacks), "TASK_TIMES": str(profile)}
    seconds, run = timed(command, code=code, env=env)
    profile.with_suffix(".log").write_text(run.output)
    return seconds, run


def measure(count: int, repeats: int) -> Measured:
    rows: dict[str, str] = {}
    with tempfile.TemporaryDirectory(prefix="scale-") as scratch:
        inventory = ["-i", str(write_project(Path(scratch), count))]
        lab = [str(PROJECT / "bin/lab"), *inventory]
        play = ["ansible-playbook", *inventory]
        site = [*play, "site.yml"]
        ping = ["ansible", *inventory, "all", "--become", "-m", "ansible.builtin.ping"]
        try:
            rows["`bin/lab up`"] = f"{timed([*lab, 'up'])[0]:.0f} s"
            first = {"site.yml": profiled(site, count)[0]}
            rows["`site.yml`, first run"] = f"{first['site.yml']:.0f} s"
            memory = peak_memory(partial(timed, site))  # it also opens the SSH connections
            no_ops, pings, used = [], [], []
            for _ in range(repeats):
                before = processor_seconds()
                seconds, run = timed(site)
                used.append(processor_seconds() - before)
                assert run.changed == 0, run.output
                no_ops.append(seconds)
                pings.append(timed(ping)[0])
            for name, times in (
                ("`site.yml`, no-op", no_ops),
                ("in it, the controller's processor", used),
                ("Ansible's `ping`", pings),
            ):
                rows[name] = ", ".join(f"{one:.1f}" for one in times) + " s"
            rows["the controller's memory in a no-op, at most"] = f"{memory:.0f} MB"
            for name in ("status.yml", "doctor.yml"):
                first[name], run = profiled([*play, f"playbooks/{name}"], count, code=None)
                rows[f"`{name}`"] = f"{first[name]:.1f} s" + (", with errors" if run.code else "")
                if run.code:
                    print(run.output, file=sys.stderr)
        finally:
            print(json.dumps(rows, indent=2), file=sys.stderr)  # more nodes may fail
            subprocess.run([*lab, "down"], check=True)
    return Measured(rows, statistics.median(no_ops), statistics.median(pings), memory, first)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, nargs="+", default=[3, 30], help="2 to 200 each")
    parser.add_argument("--repeats", type=int, default=3, help="of the no-op and of ping")
    options = parser.parse_args()
    if options.repeats < 1 or not all(2 <= count <= 200 for count in options.nodes):
        parser.error("--nodes takes 2 to 200, and --repeats at least 1")
    os.environ[drivers.VARIABLE] = drivers.CONTAINERS
    columns = {count: measure(count, options.repeats) for count in sorted(set(options.nodes))}
    print(f"{os.cpu_count()} cores, load average of 5 minutes at the end {os.getloadavg()[1]:.1f}")
    print(f"\n| | {' | '.join(f'{count} nodes' for count in columns)} |")
    print("|---|" + "---|" * len(columns))
    (few, small), *more = columns.items()
    for name in small.rows:
        print(f"| {name} | {' | '.join(one.rows[name] for one in columns.values())} |")
    missed = []
    for count, large in more:
        no_op = (large.no_op - small.no_op) / (count - few)
        ping = (large.ping - small.ping) / (count - few)
        growth = large.memory / small.memory
        print(
            f"\n{count} nodes: each one more than {few} costs a no-op {no_op:.2f} s and `ping` "
            f"{ping:.2f} s (aim: at most {FURTHER} times). {count / few:.1f} times the nodes take "
            f"{growth:.1f} times the memory."
        )
        for name, aim in RATIO_AIMS.items():
            ratio = large.seconds[name] / small.seconds[name]
            beside = f" (aim: at most {aim})" if (few, count) == (3, 30) else ""
            print(f"The first {name} takes {ratio:.1f} times as long as on {few} nodes{beside}.")
        missed += [f"time with {count} nodes"] if no_op > FURTHER * ping else []
        missed += [f"memory with {count} nodes"] if growth > count / few else []
    if missed:
        sys.exit(f"Aims missed: {', '.join(missed)}.")


if __name__ == "__main__":
    main()
