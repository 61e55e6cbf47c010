"""Times our playbooks against plainer tools: python -m benchmarks.paired [INVENTORY] [--rows ...]

  no-op          site.yml without changes, against pyinfra (benchmarks/peer.py)
  one, five      a release of one changed variable in one service or in five, against `copy` and
                 `docker_stack` (benchmarks/plain.yml), with the same `monitor` on both sides
  one-defaults, five-defaults
                 the same without `monitor`: we watch new tasks for 10 s, and Docker for 5 s
  teardown       teardown.yml of the one-task stack, against `docker stack rm` over SSH until no
                 node has the stack's network

Needs a converged lab and an idle controller; the row no-op needs MonsterStack. Prints a Markdown
table of medians, and removes its two stacks. The output of each playbook ends with the time of
every task, and goes to artifacts/paired/.
"""

import argparse
import json
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from benchmarks.site import PROFILE, processor_seconds, timed
from lab import login
from tests.machines.cluster import (
    ARTIFACTS,
    PAGE_PORT,
    PROJECT,
    Cluster,
    Node,
    Run,
    cluster,
    extra,
    until,
)

# The manager's files that pyinfra compares, by their names in its folder.
EXPECTED = {
    "daemon.json": "/etc/docker/daemon.json",
    "sysctl": "/etc/sysctl.d/90-monsterstack-swarm.conf",
    "compose.yml": "/var/lib/monsterstack-swarm/stacks/monsterstack/compose.yml",
}
OURS, PLAIN = "paired-ours", "paired-plain"
MONITOR = "10s"  # the shortest time for which we watch a task without a health check
TASK_TIMES = {**PROFILE, "PROFILE_TASKS_SORT_ORDER": "none", "PROFILE_TASKS_SUMMARY_ONLY": "true"}


class Sample(NamedTuple):
    """The wall seconds of one run, the controller's processor seconds, and the output."""

    wall: float
    processor: float
    output: str = ""


Pair = tuple[Sample, Sample]  # ours, theirs


def measure(command: list[str], env: dict[str, str] | None = None) -> Sample:
    before = processor_seconds()
    seconds, run = timed(command, env=env)
    return Sample(seconds, processor_seconds() - before, run.output)


class Bench:
    """Keeps two equal stacks on a lab: one for our playbooks, and one for the peers."""

    def __init__(self, lab: Cluster, folder: Path) -> None:
        self.lab, self.folder = lab, folder
        self._file = folder / OURS / "docker-stack.yml"
        self._file.parent.mkdir()
        self._play = ["ansible-playbook", "-i", str(lab.inventory)]
        self._revision = 0
        self._deployed_services = 0

    def releases(self, services: int, monitor: str | None) -> Iterator[Pair]:
        self._ensure_deployed(services)
        while True:
            self._write_next_revision(services, monitor)
            pair = self._run_ours("rolling_update.yml"), self._run_plain()
            assert self._revision_runs(services), "a release ended before its tasks ran"
            yield pair

    def teardowns(self) -> Iterator[Pair]:
        while True:
            self._ensure_deployed(1)
            self._deployed_services = 0
            ours = self._run_ours("playbooks/teardown.yml", f"confirm={OURS}")
            theirs = self._remove_with_docker(PLAIN)
            left = self.lab.managers[0].run("docker service ls; docker network ls")
            assert OURS not in left, left
            yield ours, theirs

    def no_ops(self) -> Iterator[Pair]:
        pyinfra = pyinfra_command(self.lab, self.folder)
        # The first runs open Ansible's connections and fill the caches.
        timed([*self._play, "site.yml"])
        timed(pyinfra)
        while True:
            ours = measure([*self._play, "site.yml"], TASK_TIMES)
            assert Run(0, ours.output).changed == 0, ours.output
            yield ours, measure(pyinfra)

    def clean_up(self) -> None:
        self._deployed_services = 0
        deployed = self.lab.managers[0].run("docker stack ls").split()
        for stack in {OURS, PLAIN}.intersection(deployed):
            self._remove_with_docker(stack)
        self.lab.managers[0].run(
            f"rm -rf /root/{PLAIN}.yml /var/lib/monsterstack-swarm/stacks/{OURS}"
        )

    @property
    def _image(self) -> str:
        return f"{self.lab.machines.gateway}:{self.lab.machines.mirror_port}/debian-python:3.13"

    def _ensure_deployed(self, services: int) -> None:
        """Create both stacks with so many services, unless an earlier row left them."""
        if services == self._deployed_services:
            return
        self.clean_up()
        if not self._revision:  # otherwise the first side to use a node would pay for the pull
            for node in self.lab.nodes:
                node.run(f"docker pull -q {self._image}", 300)
        self._write_next_revision(services, None)
        self._run_plain("detach=true")
        self._run_ours("rolling_update.yml")
        until(partial(self._revision_runs, services), 120, "both stacks run")
        self._deployed_services = services

    def _write_next_revision(self, services: int, monitor: str | None) -> None:
        self._revision += 1
        service = {
            "image": self._image,
            "command": ["sleep", "infinity"],
            "init": True,
            "environment": {"REVISION": str(self._revision)},
            **({"deploy": {"update_config": {"monitor": monitor}}} if monitor else {}),
        }
        document = {"services": {f"task{number}": service for number in range(services)}}
        self._file.write_text(json.dumps(document), encoding="utf-8")

    def _revision_runs(self, services: int) -> bool:
        """Return whether every service of both stacks runs a task of the last revision."""
        listing = "docker stack ps -q --filter desired-state=running"
        tasks = self.lab.managers[0].docker(
            f"inspect --type task $({listing} {OURS}) $({listing} {PLAIN})"
        )
        states = [(task["Status"]["State"], task["Spec"]["ContainerSpec"]["Env"]) for task in tasks]
        return states == [("running", [f"REVISION={self._revision}"])] * (2 * services)

    def _run_ours(self, playbook: str, *variables: str) -> Sample:
        arguments = extra(f"stack={OURS}", f"stacks_dir={self.folder}", *variables)
        return measure([*self._play, playbook, *arguments], TASK_TIMES)

    def _run_plain(self, *variables: str) -> Sample:
        arguments = extra(f"stack={PLAIN}", f"file={self._file}", *variables)
        return measure([*self._play, "benchmarks/plain.yml", *arguments], TASK_TIMES)

    def _remove_with_docker(self, stack: str) -> Sample:
        """Run `docker stack rm`, and wait on all nodes at once until the network is gone."""
        # The command fails if it reaches the network before Swarm has marked the tasks.
        remove = f"until docker stack rm {stack}; do sleep 0.2; done"
        wait = f"while docker network inspect {stack}_default >/dev/null; do sleep 0.2; done"

        def run_on(node: Node) -> str:
            script = f"{remove}; {wait}" if node == self.lab.managers[0] else wait
            return node.run(f"timeout 90 sh -c {shlex.quote(script)}")

        started, before = time.monotonic(), processor_seconds()
        with ThreadPoolExecutor(len(self.lab.nodes)) as pool:
            list(pool.map(run_on, self.lab.nodes))
        return Sample(time.monotonic() - started, processor_seconds() - before)


# In this order, neighbouring rows share their deployed stacks.
ROWS: dict[str, Callable[[Bench], Iterator[Pair]]] = {
    "no-op": Bench.no_ops,
    "one": partial(Bench.releases, services=1, monitor=MONITOR),
    "one-defaults": partial(Bench.releases, services=1, monitor=None),
    "teardown": Bench.teardowns,
    "five": partial(Bench.releases, services=5, monitor=MONITOR),
    "five-defaults": partial(Bench.releases, services=5, monitor=None),
}


def pyinfra_command(lab: Cluster, folder: Path) -> list[str]:
    """Install pyinfra, write its inventory into `folder`, and return its command line."""
    expected = folder / "expected"
    expected.mkdir()
    for name, path in EXPECTED.items():
        (expected / name).write_text(lab.managers[0].run(f"cat {path}"), encoding="utf-8")
    key = login.key(lab.machines)
    common = {
        "ssh_user": "ops",
        "ssh_key": str(key),
        "ssh_known_hosts_file": str(key.with_name("known_hosts")),
        "expected": str(expected),
        "page": PAGE_PORT,
    }
    hosts = folder / "peer_hosts.py"
    with hosts.open("w", encoding="utf-8") as file:
        for group, nodes in (("managers", lab.managers), ("workers", lab.workers)):
            listed = [(node.name, {**common, "ssh_hostname": node.address}) for node in nodes]
            file.write(f"{group} = {listed!r}\n")
    _seconds, found = timed(["bash", "-c", "source bin/lib.sh; ensure_venv pyinfra; which pyinfra"])
    return [found.output.splitlines()[-1], "-y", str(hosts), "benchmarks/peer.py"]


def run_row(bench: Bench, row: str, repeats: int) -> list[Pair]:
    """Measure a row, and store the output of each run as soon as its pair has ended."""
    logs = ARTIFACTS / "paired"
    logs.mkdir(parents=True, exist_ok=True)
    pairs = []
    for pair in islice(ROWS[row](bench), repeats):
        pairs.append(pair)
        for side, sample in zip(("ours", "theirs"), pair, strict=True):
            total = f"Total: {sample.wall:.2f} s, processor {sample.processor:.2f} s\n"
            (logs / f"{row}-{len(pairs)}-{side}.log").write_text(sample.output + total, "utf-8")
    return pairs


def table_row(row: str, pairs: Sequence[Pair]) -> str:
    sides = list(zip(*pairs, strict=True))
    ours, theirs = (statistics.median(sample.wall for sample in side) for side in sides)
    used = (statistics.median(sample.processor for sample in side) for side in sides)
    return (
        f"| {row} | {len(pairs)} | {ours:.1f} s | {theirs:.1f} s | {ours / theirs:.2f} "
        f"| {'; '.join(f'{seconds:.1f} s' for seconds in used)} |"
    )


def parse_arguments() -> tuple[str, dict[str, int]]:
    """Return the inventory, and the number of repeats by row."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("inventory", nargs="?", default=str(PROJECT / "inventory/lab"))
    parser.add_argument("--rows", nargs="+", default=list(ROWS), metavar="ROW[=REPEATS]")
    parser.add_argument("--repeats", default="3", help="for rows without a number (default: 3)")
    options = parser.parse_args()
    repeats = {}
    for choice in options.rows:
        row, _equals, count = choice.partition("=")
        count = count or options.repeats
        if row not in ROWS or not count.isdecimal() or int(count) < 1:
            parser.error(f"{row}={count}: rows are {', '.join(ROWS)}, with 1 or more repeats")
        repeats[row] = int(count)
    return options.inventory, repeats


def main() -> None:
    os.environ["CLUSTER_INVENTORY"], repeats = parse_arguments()
    print("| Row | Runs | Ours | Theirs | Ratio | The controller's processor: ours; theirs |")
    print("|---|---|---|---|---|---|")
    failed = []
    with tempfile.TemporaryDirectory(prefix="paired-") as scratch:
        bench = Bench(cluster(), Path(scratch))
        try:
            for row, count in repeats.items():
                try:
                    print(table_row(row, run_row(bench, row, count)), flush=True)
                # `timed` exits when a command fails. The other rows can still be measured.
                except (SystemExit, AssertionError, subprocess.TimeoutExpired) as error:
                    print(f"The row {row} failed: {error}", file=sys.stderr)
                    failed.append(row)
        finally:
            bench.clean_up()
    if failed:
        sys.exit(f"Failed rows: {', '.join(failed)}")


if __name__ == "__main__":
    main()
