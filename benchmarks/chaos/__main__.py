"""Random faults on three managers, while a client writes to Miniflux on the bundled PostgreSQL.

    source bin/lib.sh; ensure_venv dev
    python -m benchmarks.chaos [--faults 10] [--seed 1991]

It starts and removes its own lab, and writes each pause to artifacts/chaos.json. It ends with an
error if an acknowledged write is lost, or if the writes do not resume without a command.
"""

import argparse
import random
import re
import time
from pathlib import Path

from benchmarks.chaos import cores, endpoints, faults, miniflux
from benchmarks.chaos.faults import Target
from benchmarks.chaos.miniflux import Client
from benchmarks.suite_lab import own_lab
from tests.machines import postgres
from tests.machines.cluster import cluster, note, until
from tests.machines.doctor import Doctor
from tests.machines.postgres import MEMBER

type Events = list[tuple[float, str]]


def check_that_a_loss_is_noticed() -> None:
    with Client() as client:
        client.wait_for_writes()
        title = next(write.title for write in client.writes if write.acknowledged)
        miniflux.sql(f"DELETE FROM categories WHERE title = '{title}'")
        assert client.lost() == {title}


def switch_over(client: Client) -> None:
    before, since = postgres.primary(), time.time()
    postgres.inside(before, MEMBER, "pgcluster switchover")
    client.wait_for_writes()
    note("chaos", "switchover", **client.figures(since))
    assert faults.node_with(Target.PRIMARY) != before
    client.require_every_write()


def inject(client: Client, events: Events, seed: str, count: int) -> None:
    sequence = faults.sequence(seed, count)
    for number, fault in enumerate(sequence, start=1):
        node = faults.node_with(fault.target)
        name = f"{number}: {fault.kind.value}, {node.name} ({fault.target.value})"
        since = time.time()
        events.append((since, name + ", early" * fault.early))
        with faults.injected(fault.kind, node):
            client.wait_for_writes()
            client.require_every_write()
            events.append((time.time(), "the fault ends"))
        faults.wait_until_in_quorum(node)
        events.append((time.time(), f"{node.name} is in the quorum"))
        if number == count or not sequence[number].early:
            postgres.wait_for_members()
            faults.wait_for_all_tasks()
            client.wait_for_writes()
        note("chaos", f"seed {seed}, {name}", early=fault.early, **client.figures(since))
        print(name, client.figures(since), flush=True)
    client.require_every_write()


def check_health() -> None:
    endpoints.wait_for_repairs()
    postgres.wait_for_members()
    errors = Doctor().errors
    assert not errors, errors
    assert postgres.succeed("site.yml").changed == 0
    assert cluster().playbook("site.yml", "--check").changed == 0


def lose_an_endpoint() -> None:
    """A primary without an endpoint takes writes, and the repair replaces only its task."""
    node, spec = cluster().node("m3"), cluster().service(MEMBER)
    with endpoints.unrepaired():
        lost = endpoints.lose(MEMBER, node)
        switch = f"patronictl -c /tmp/patroni.yml switchover --force --candidate {node.name}"
        postgres.wait_for_members()
        postgres.inside(node, MEMBER, switch)
        with Client() as client:
            client.wait_for_writes(120)
        assert postgres.primary() == node
        found = {(one["level"], one["check"], one["where"]) for one in Doctor().report["findings"]}
        assert ("error", "service-discovery", f"service {MEMBER}") in found
        before = cluster().stack_tasks("postgres")

    until(lambda: endpoints.outcomes().get(lost) == "repaired", 420, "the repair")
    assert [len(endpoints.listed(MEMBER, one)) for one in cluster().nodes] == [3, 3, 3]
    (replaced,) = before - cluster().stack_tasks("postgres")
    assert lost.startswith(replaced)
    assert cluster().service(MEMBER) == spec
    status = cluster().playbook("playbooks/status.yml")
    assert re.search(rf"{MEMBER} +repaired .* {node.name}", status.output), status.output


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--faults", type=int, default=10)
    parser.add_argument("--seed", default=str(random.randrange(10_000)))
    options = parser.parse_args()
    print(f"--seed {options.seed} repeats this run's faults.", flush=True)
    events: Events = []
    with own_lab(Path(__file__).parent) as lab, postgres.repository():
        postgres.succeed("site.yml")
        miniflux.add_api_key()
        with cores.shared_equally(lab.machines):
            postgres.wait_for_members()
            check_that_a_loss_is_noticed()
            with Client() as client:
                try:
                    client.wait_for_writes()
                    switch_over(client)
                    postgres.wait_for_members()
                    inject(client, events, options.seed, options.faults)
                finally:
                    for at, text in sorted(events + client.timeline()):
                        print(time.strftime("%H:%M:%S", time.gmtime(at)), text)
            check_health()
            lose_an_endpoint()


if __name__ == "__main__":
    main()
