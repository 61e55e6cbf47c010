"""Nodes leave and join, and each pin stays with its data."""

import re
import subprocess

import pytest

from tests.machines import shop
from tests.machines.cluster import cluster, until
from tests.machines.life import listed, node_of
from tests.machines.shop import PIN, REGISTRY_DATA, SHOP, STORE
from tests.machines.visitors import Visitors, give_address_to

pytestmark = pytest.mark.machines

REMOVE = "playbooks/node_remove.yml"
REGISTRY_PIN = "monsterstack.registry"


def update(node, change):
    cluster().managers[0].run(f"docker node update {change} {node.name}")


def remove_label(node, label):
    if label in shop.inspect(node)["Spec"]["Labels"]:
        update(node, f"--label-rm {label}")


@pytest.mark.read_only
def test_a_node_with_pinned_data_is_not_removed():
    refusal = shop.errors(shop.play(REMOVE, "node=w1"))
    assert PIN in refusal
    assert "a removal separates it from its service" in refusal
    assert listed()["w1"] == "Ready"


def test_a_pin_on_no_node_or_on_two_moves_no_data(undo):
    holder, empty, data = shop.worker(), cluster().managers[0], shop.write_data()

    def obey(refused):
        advised = re.search(r"'(docker node update --label-[^']+)'", shop.errors(refused))
        assert advised, refused.output
        cluster().managers[0].run(advised[1])
        members = shop.members(cluster().managers[0]).values()
        assert [name for name, _role, labels in members if PIN in labels] == [holder.name]
        shop.wait_until_served(data)

    undo(update, holder, f"--label-add {PIN}=true")
    undo(remove_label, empty, PIN)
    update(holder, f"--label-rm {PIN}")
    # The volume is there, so not even data=lost gives the pin to another node.
    obey(shop.play("site.yml", SHOP, "data=lost"))
    update(empty, f"--label-add {PIN}=true")
    obey(shop.play("playbooks/restart.yml", SHOP))
    assert node_of(STORE) == holder
    assert "shop_data" not in empty.run("docker volume ls -q")


def test_a_registry_that_was_moved_by_hand_keeps_its_new_node_and_its_files(undo):
    """With the commands of docs/nodes.md, which leave the old copy in place."""
    old, new = node_of("registry"), shop.spare_manager()
    users = "docker ps -q --filter volume=registry_data"
    stopped = f"while {users} | grep -q .; do sleep 1; done"
    undo(update, old, f"--label-add {REGISTRY_PIN}=true")
    undo(new.run, f"{stopped}; {users} -a | xargs -r docker rm; docker volume rm -f registry_data")
    undo(remove_label, new, REGISTRY_PIN)
    undo(old.run, f"rm -f {REGISTRY_DATA}/moved")
    old.run(f"echo kept >{REGISTRY_DATA}/moved")

    update(old, f"--label-rm {REGISTRY_PIN}")
    old.run(stopped)
    new.run("docker volume create registry_data")
    tar = f"sudo tar -C {REGISTRY_DATA}"
    packed = subprocess.check_output([*old.ssh, f"{tar} -c ."], timeout=120)
    subprocess.run([*new.ssh, f"{tar} -x"], input=packed, check=True, timeout=120)
    update(new, f"--label-add {REGISTRY_PIN}=true")
    until(lambda: list(shop.running("registry").values()) == [new.name], 120, "the registry runs")

    run = cluster().playbook("site.yml", "--tags", "swarm,registry")
    assert run.code == 0, run.output
    members = shop.members(cluster().managers[0]).values()
    assert [name for name, _role, labels in members if REGISTRY_PIN in labels] == [new.name]
    ((node, container),) = cluster().containers("registry")
    assert (node, new.run(users).strip()) == (new, container)
    assert new.run(f"cat {REGISTRY_DATA}/moved") == "kept\n"


def test_a_removed_manager_and_a_worker_that_left_come_back_with_labels_and_data(undo):
    first, gone, worker = cluster().managers[0], shop.spare_manager(), shop.worker()
    data, members, engines = shop.write_data(), shop.members(first), shop.engine_starts()
    give_address_to(next(node for node in cluster().managers[1:] if node != gone))
    undo(shop.converge)
    with Visitors() as seen:
        shop.succeed(REMOVE, f"node={gone.name}")
    assert seen.report["failures"] == []
    assert gone.name not in listed()
    assert shop.swarm_state(gone) == "inactive"
    assert gone.run("systemctl is-active keepalived || :").strip() == "inactive"

    # site.yml follows at once: for a quarter of a minute the stale node is listed as ready.
    worker.run("docker swarm leave")
    assert "another copy" not in shop.succeed("site.yml").text
    shop.wait_until_served(data)
    after = shop.members(first)
    assert sorted(after.values()) == sorted(members.values())
    assert {after[new][0] for new in set(after) - set(members)} == {gone.name, worker.name}
    assert shop.engine_starts() == engines


def test_a_rebalance_gives_an_empty_node_a_replica_and_loses_no_request():
    if shop.is_spread():
        with shop.paused(shop.worker()):
            shop.worker().run(f"docker kill $(docker ps -qf name={shop.WEB})")
            shop.wait_until_moved(shop.worker())
        shop.wait_until_served()
    run = shop.succeed("playbooks/rebalance.yml", SHOP)
    assert run.lost == 0, run.output
    assert shop.is_spread(), run.output


def test_a_new_ca_reaches_every_node():
    manager = cluster().managers[0]
    before = manager.run("docker swarm ca")
    shop.succeed("playbooks/rotate_ca.yml")
    root = manager.run("docker swarm ca")
    assert root != before
    nodes = manager.docker("node inspect $(docker node ls -q)")
    assert {one["Description"]["TLSInfo"]["TrustRoot"].strip() for one in nodes} == {root.strip()}
