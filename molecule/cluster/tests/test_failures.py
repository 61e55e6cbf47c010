"""Nodes that fail while clients send requests through the others."""

import pytest

from tests.machines import shop
from tests.machines.cluster import cluster, note, until
from tests.machines.life import leader, listed, managers_seen_by
from tests.machines.shop import SUITE, WEB, Clients, rare

pytestmark = [pytest.mark.machines, pytest.mark.scenario("ha")]


def wait_for_another_leader(victim):
    witness = shop.without(victim)[0]
    until(lambda: "Leader" in managers_seen_by(witness, victim.name), 120, "another leader")


def test_the_tasks_of_a_lost_worker_are_replaced(undo):
    victim = shop.spare_worker()
    shop.spread()
    undo(cluster().lab, "on", victim.name)
    with Clients(shop.without(victim)) as clients:
        struck = clients.now()
        shop.power_off(victim)
        shop.wait_until_down(victim)
        detected = clients.now()
        shop.wait_until_moved(victim)
        recovered = clients.now()
        clients.go_on()
        cluster().lab("on", victim.name)
        until(lambda: listed()[victim.name] == "Ready", 120, "the worker is back")
        clients.go_on()
    times = {"detected_after": round(detected - struck, 1)}
    times["recovered_after"] = round(recovered - struck, 1)
    note(SUITE, "a worker: power loss", **times, **clients.figures())
    # Only requests that were routed to its tasks before Swarm missed them may be lost.
    assert not clients.lost(before=struck)
    assert not clients.lost(since=recovered)


def test_the_power_loss_of_the_leader_loses_no_request(undo):
    victim = leader()
    undo(cluster().lab, "on", victim.name)
    with Clients(shop.without(victim)) as clients:
        struck = clients.now()
        shop.power_off(victim)
        wait_for_another_leader(victim)
        elected = clients.now()
        shop.wait_until_down(victim)
        down = clients.now()
        clients.go_on()
    times = {"new_leader_after": round(elected - struck, 1), "down_after": round(down - struck, 1)}
    note(SUITE, "the leader: power loss", **times, **clients.figures())
    assert not clients.lost()


@rare
@pytest.mark.parametrize("who", ["a worker", "the leader"])
def test_a_partitioned_node_rejoins_without_loss(who, undo):
    """An expected failure only with the signature of Docker's bug in docs/known-faults.md."""
    victim = shop.spare_worker() if who == "a worker" else leader()
    others = shop.without(victim)
    shop.spread()
    undo(shop.repair_endpoints)
    undo(cluster().lab, "join", victim.name)
    with Clients(others) as clients:
        cluster().lab("cut", victim.name)
        if who == "a worker":
            shop.wait_until_down(victim)
            shop.wait_until_moved(victim)
            recovered = clients.now()
        else:
            recovered = 0  # it has no task, so nothing may be lost at any time
            wait_for_another_leader(victim)
            until(lambda: "does not have a leader" in managers_seen_by(victim), 120, "a minority")
            change = f"timeout 20 docker node update --label-add x=y {victim.name}"
            assert "refused" in victim.run(f"{change} 2>&1 || echo refused")
        clients.go_on(15)
        tasks, joined = shop.running(WEB, others[0]), clients.now()
        cluster().lab("join", victim.name)
        # The endpoints can come back by themselves, so they are watched all the time.
        forgotten = set()
        while clients.now() < joined + 45:
            forgotten |= {node.name for node in others if shop.forgotten(node, tasks)}
        until(lambda: set(listed(others[0]).values()) == {"Ready"}, 120, "all nodes are ready")
        clients.go_on()
    note(SUITE, f"{who}: partition", endpoints_lost_on=sorted(forgotten), **clients.figures())
    assert "x" not in shop.inspect(victim, others[0])["Spec"]["Labels"]
    assert not clients.lost(since=recovered, before=joined)
    lost = clients.lost(since=joined)
    if lost and forgotten and shop.running(WEB, others[0]) == tasks:
        pytest.xfail(f"Docker lost endpoints of running tasks on {sorted(forgotten)}")
    assert not lost


@rare
def test_site_works_without_the_first_manager(undo):
    first = cluster().managers[0]
    undo(cluster().lab, "on", first.name)
    shop.power_off(first)
    shop.wait_until_down(first)
    run = shop.play("site.yml")
    note(SUITE, "site.yml without the first manager", seconds=run.seconds)
    # An unreachable host is no success, but it does not stop the run.
    assert run.code == 4, run.output
    assert (set(run.result["unreachable"]), run.result["errors"]) == ({first.name}, []), run.output
    assert "stack shop" in run.text, "the run did not come as far as the stack's summary"
