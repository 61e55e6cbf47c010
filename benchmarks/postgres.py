"""PostgreSQL on the lab: the pause of a failover, the proxy's cost, and a member's memory.

    source bin/lib.sh; ensure_venv dev
    bin/lab -i benchmarks/postgres_lab/inventory up --kernel fast
    CLUSTER_INVENTORY=benchmarks/postgres_lab/inventory python -m benchmarks.postgres

A pause is the longest time without an acknowledged write, for the slowest client that stays up.
"""

import argparse
import re
import statistics
import sys

from tests.machines import postgres
from tests.machines.cluster import Node, cluster, note

MOST = {"power loss, s": 30, "switchover, s": 5, "idle member, MB": 200}
LEAST = {"pgbench, proxy / direct": 0.85}


def pause(power_loss: bool) -> float:
    postgres.forget_writes()
    postgres.wait_until_whole()
    primary = postgres.primary()
    clients = postgres.others(primary)
    if power_loss:
        cluster().lab("off", primary.name)
    else:
        postgres.inside(primary, postgres.MEMBER, "pgcluster switchover")
    try:
        postgres.wait_for_writes(clients)
        return postgres.longest_gap(clients)
    finally:
        cluster().lab("on", primary.name)


def throughput_ratio(seconds: int) -> float:
    """Run pgbench's default script from a replica's node, through the proxy and directly."""
    members = postgres.report()["status"]["members"]
    primary = next(entry for entry in members if entry["role"] == "primary")
    node = postgres.others(cluster().node(primary["name"]))[0]
    url = postgres.inside(node, "ledger_writer", "cat /run/secrets/main_url")

    def transactions(service: str, target: str) -> float:
        script = f"pgbench -iq {target} && pgbench --client=6 --time={seconds} {target}"
        output = postgres.inside(node, service, script, seconds + 300)
        return float(re.findall(r"tps = ([\d.]+)", output)[0])

    direct = transactions(postgres.MEMBER, url.replace("postgres-proxy", primary["host"]))
    return transactions("ledger_writer", url) / direct


def memory(node: Node) -> float:
    """Return the proportional set size of a node's PostgreSQL, Patroni, etcd and proxy."""
    script = "for pid in $(pgrep -u 999,65532); do cat /proc/$pid/smaps_rollup || :; done"
    return sum(map(int, re.findall(r"^Pss: +(\d+)", node.run(script), re.MULTILINE))) * 1024 / 1e6


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=20, help="the length of a pgbench run")
    options = parser.parse_args()
    runs = range(options.runs)
    with postgres.repository():
        postgres.succeed("site.yml")
        postgres.wait_until_whole()
        samples = {
            "idle member, MB": [memory(node) for node in cluster().nodes],
            "pgbench, proxy / direct": [throughput_ratio(options.seconds) for _run in runs],
            "switchover, s": [pause(power_loss=False) for _run in runs],
            "power loss, s": [pause(power_loss=True) for _run in runs],
        }
    missed = 0
    for name, values in samples.items():
        median = statistics.median(values)
        is_met = median <= MOST[name] if name in MOST else median >= LEAST[name]
        missed += not is_met
        note("postgres-benchmark", name, median=median, samples=values)
        print(f"{name}: {median:.2f}, aim {(MOST | LEAST)[name]}: {'met' if is_met else 'MISSED'}")
    return missed


if __name__ == "__main__":
    sys.exit(main())
