"""Miniflux takes writes again after each fault without a command, and loses none."""

import os
import time

import pytest

from tests.machines import endpoints, faults, miniflux, postgres
from tests.machines.cluster import cluster, note
from tests.machines.doctor import Doctor
from tests.machines.faults import Target

pytestmark = pytest.mark.machines
FAULTS = int(os.environ.get("FAULTS", "10"))


@pytest.fixture
def events():
    return []


@pytest.fixture
def client(events, seed):
    """pytest shows the printed timeline if the test fails."""
    postgres.wait_for_members()
    with miniflux.Client() as client:
        client.wait_for_writes()
        yield client
    print(f"SEED={seed}")
    for at, text in sorted(events + client.timeline()):
        print(time.strftime("%H:%M:%S", time.gmtime(at)), text)


def test_a_lost_write_is_noticed(client):
    title = next(write.title for write in client.writes if write.acknowledged)
    miniflux.sql(f"DELETE FROM categories WHERE title = '{title}'")
    assert client.lost() == {title}


def test_a_switchover_loses_no_write(client):
    before, since = postgres.primary(), time.time()
    postgres.inside(before, postgres.MEMBER, "pgcluster switchover")
    client.wait_for_writes()
    note("chaos", "switchover", **client.figures(since))
    assert faults.node_with(Target.PRIMARY) != before
    assert not client.lost()


def test_writes_resume_after_each_fault_and_none_is_lost(client, events, seed):
    sequence = faults.sequence(seed, FAULTS)
    for number, fault in enumerate(sequence, start=1):
        node = faults.node_with(fault.target)
        name = f"{number}: {fault.kind.value}, {node.name} ({fault.target.value})"
        since = time.time()
        events.append((since, name + ", early" * fault.early))
        with faults.injected(fault.kind, node):
            client.wait_for_writes()
            assert not client.lost()
            events.append((time.time(), "the fault ends"))
        faults.wait_until_in_quorum(node)
        events.append((time.time(), f"{node.name} is in the quorum"))
        if number == FAULTS or not sequence[number].early:
            postgres.wait_for_members()
            faults.wait_for_all_tasks()
            client.wait_for_writes()
        note("chaos", f"seed {seed}, {name}", early=fault.early, **client.figures(since))
    assert not client.lost()


def test_the_cluster_is_healthy_and_a_second_run_changes_nothing():
    endpoints.wait_for_repairs()
    postgres.wait_for_members()
    assert Doctor().errors == []
    assert postgres.succeed("site.yml").changed == 0
    assert cluster().playbook("site.yml", "--check").changed == 0
