"""What an encrypted overlay network costs: pgbench on one node, and PostgreSQL on another.

    source bin/lib.sh; ensure_venv dev; molecule create -s three-servers
    python -m benchmarks.encryption

The same server is on a plain and an encrypted network, and the runs alternate between them.
"""

import argparse
import contextlib
import re
import statistics
from collections.abc import Iterator

from benchmarks.suite_lab import use_lab
from tests.machines import postgres, servers
from tests.machines.cluster import Node, cluster, note, until

NAME = "pgbench"
NETWORKS = {"plain": "", "encrypted": "--opt encrypted=true"}
SCRIPTS = {"default script": "", "select only": "--select-only"}
SERVER = (
    "PATH=$PATH:/usr/lib/postgresql/18/bin; initdb -D /tmp/data -U postgres"
    " && echo host all all all trust >>/tmp/data/pg_hba.conf && exec postgres -D /tmp/data -h \\*"
    " -k /tmp"
)


def remove_network(manager: Node, name: str) -> None:
    """Remove a network once its tasks have left, which takes a moment."""
    until(lambda: bool(manager.run(f"docker network rm {name}")), 60)


@contextlib.contextmanager
def pair(server: Node, client: Node) -> Iterator[None]:
    """Run a service on each node. On each network, the server has the network's kind as name."""
    with contextlib.ExitStack() as removals:
        for kind, option in NETWORKS.items():
            server.run(f"docker network create --driver overlay {option} {NAME}_{kind}")
            removals.callback(remove_network, server, f"{NAME}_{kind}")
        for node, script in ((server, SERVER), (client, "exec sleep 7200")):
            name, alias = f"{NAME}_{node.name}", ",alias={}" if node == server else ""
            options = [f"--network name={NAME}_{kind}{alias.format(kind)}" for kind in NETWORKS]
            options += [f"--name {name} --constraint node.hostname=={node.name} --init"]
            options += ["--user postgres"]
            task = f"{' '.join(options)} {servers.database_image()} sh -c '{script}'"
            server.run(f"docker service create --detach {task}")
            removals.callback(server.run, f"docker service rm {name}")
        until(lambda: bool(pgbench(client, "plain", "--initialize --scale=2")), 120, "the server")
        yield


def pgbench(client: Node, network: str, options: str) -> str:
    script = f"pgbench -h {network} -U postgres {options} 2>&1"
    return postgres.inside(client, f"{NAME}_{client.name}", script, 600)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=10, help="the length of a pgbench run")
    options = parser.parse_args()
    use_lab("three-servers")
    server, client, _third = cluster().managers
    servers.deployed(cluster().managers)
    with pair(server, client):
        for title, script in SCRIPTS.items():
            rates: dict[str, list[float]] = {kind: [] for kind in NETWORKS}
            for kind in [*NETWORKS] * options.runs:
                output = pgbench(client, kind, f"{script} --client=6 --time={options.seconds}")
                rates[kind].append(float(re.findall(r"tps = ([\d.]+)", output)[0]))
            pairs = zip(rates["plain"], rates["encrypted"], strict=True)
            ratios = [encrypted / plain for plain, encrypted in pairs]
            note("encryption-benchmark", title, ratio=statistics.median(ratios), **rates)
            medians = (f"{kind} {statistics.median(tps):.0f} tps" for kind, tps in rates.items())
            print(
                f"{title}: {', '.join(medians)}; encrypted / plain "
                f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
            )


if __name__ == "__main__":
    main()
