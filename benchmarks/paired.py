"""Compares us with two peers, in turn: python -m benchmarks.paired [INVENTORY]

* A release of one changed variable in a one-task stack, against a plain playbook of `copy` and
  `docker_stack` with `detach: false` (benchmarks/plain.yml).
* A no-op `site.yml`, against pyinfra with the same checks (benchmarks/peer.py).

Needs a lab that runs MonsterStack, such as `bin/demo`, and nothing else running. It removes its
two stacks again. Prints a Markdown table of medians, and takes about five minutes.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import tempfile
from collections.abc import Callable, Mapping
from pathlib import Path

from benchmarks.site import processor_seconds, timed
from tests.machines.cluster import PROJECT, Cluster, cluster

ROUNDS = 3
# What pyinfra compares with, by the names in its folder.
EXPECTED = {
    "daemon.json": "/etc/docker/daemon.json",
    "sysctl": "/etc/sysctl.d/90-monsterstack-swarm.conf",
    "compose.yml": "/var/lib/monsterstack-swarm/stacks/monsterstack/compose.yml",
}
OURS, PLAIN = "paired-ours", "paired-plain"


def in_turn(title: str, commands: Mapping[str, list[str]], prepare: Callable[[int], None]) -> str:
    """A table row: the medians of two commands, after a round that is not counted."""
    wall: dict[str, list[float]] = {name: [] for name in commands}
    used: dict[str, list[float]] = {name: [] for name in commands}
    for number in range(ROUNDS + 1):
        prepare(number)
        for name, command in commands.items():
            before = processor_seconds()
            wall[name].append(timed(command)[0])
            used[name].append(processor_seconds() - before)
    cells = [title]
    for measured in (wall, used):
        ours, theirs = (statistics.median(seconds[1:]) for seconds in measured.values())
        cells.append(f"{ours:.1f} s; {theirs:.1f} s; {ours / theirs:.2f}")
    return f"| {' | '.join(cells)} |"


def releases(lab: Cluster, folder: Path) -> str:
    file = folder / OURS / "docker-stack.yml"
    file.parent.mkdir()

    def edit(number: int) -> None:
        service = {
            "image": f"{lab.machines.gateway}:{lab.machines.mirror_port}/debian-python:3.13",
            "command": ["sleep", "infinity"],
            "init": True,
            "environment": {"ROUND": str(number)},
        }
        file.write_text(json.dumps({"services": {"task": service}}), encoding="utf-8")

    play = ["ansible-playbook", "-i", str(lab.inventory)]
    commands = {
        OURS: [*play, "rolling_update.yml", "-e", f"stack={OURS}", "-e", f"stacks_dir={folder}"],
        PLAIN: [*play, "benchmarks/plain.yml", "-e", f"stack={PLAIN}", "-e", f"file={file}"],
    }
    try:
        row = in_turn("`rolling_update.yml`; a plain playbook", commands, edit)
        for stack in commands:
            deployed = lab.service(f"{stack}_task")["TaskTemplate"]["ContainerSpec"]["Env"]
            assert deployed == [f"ROUND={ROUNDS}"], f"{stack} runs {deployed}"
        return row
    finally:
        lab.managers[0].run(f"docker stack rm {OURS} {PLAIN} 2>&1; rm -f /root/{PLAIN}.yml")


def no_ops(lab: Cluster, folder: Path) -> str:
    expected = folder / "expected"
    expected.mkdir()
    for name, path in EXPECTED.items():
        (expected / name).write_text(lab.managers[0].run(f"cat {path}"), encoding="utf-8")
    keys = Path("/run/monsterstack-lab", lab.machines.name, "ssh")
    common = {
        "ssh_user": "ops",
        "ssh_key": str(keys / "id_ed25519"),
        "ssh_known_hosts_file": str(keys / "known_hosts"),
        "expected": str(expected),
        "page": 5000,
    }
    hosts = folder / "peer_hosts.py"
    with hosts.open("w", encoding="utf-8") as file:
        for group, nodes in (("managers", lab.managers), ("workers", lab.workers)):
            listed = [(node.name, {**common, "ssh_hostname": node.address}) for node in nodes]
            file.write(f"{group} = {listed!r}\n")
    _seconds, found = timed(["bash", "-c", "source bin/lib.sh; ensure_venv pyinfra; which pyinfra"])
    commands = {
        "ours": ["ansible-playbook", "-i", str(lab.inventory), "site.yml"],
        "pyinfra": [found.output.splitlines()[-1], "-y", str(hosts), "benchmarks/peer.py"],
    }
    return in_turn("A no-op `site.yml`; pyinfra", commands, lambda _number: None)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("inventory", nargs="?", default=str(PROJECT / "inventory/lab"))
    os.environ["CLUSTER_INVENTORY"] = parser.parse_args().inventory
    print("| | Time: ours; theirs; ratio | The controller's processor time |\n|---|---|---|")
    with tempfile.TemporaryDirectory(prefix="paired-") as scratch:
        for compare in (releases, no_ops):
            print(compare(cluster(), Path(scratch)), flush=True)


if __name__ == "__main__":
    main()
