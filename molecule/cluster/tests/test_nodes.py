"""Nodes that come and go, are reinstalled and change their role, and the pins of their data."""

import re
import subprocess

import pytest

from tests.machines import shop
from tests.machines.cluster import PROJECT, cluster, note, until
from tests.machines.life import listed, node_of
from tests.machines.shop import PIN, REGISTRY_DATA, STORE, SUITE, rare

pytestmark = [pytest.mark.machines, pytest.mark.scenario("nodes")]

REMOVE = "playbooks/node_remove.yml"


def update(node, change):
    cluster().managers[0].run(f"docker node update {change} {node.name}")


def remove_labels(node, *labels):
    for label in set(labels) & set(shop.inspect(node)["Spec"]["Labels"]):
        update(node, f"--label-rm {label}")


def test_a_node_is_removed_and_added(undo):
    gone = shop.spare_worker()
    shop.spread()
    undo(shop.converge)
    run = shop.succeed(REMOVE, f"node={gone.name}")
    note(SUITE, "a node removed", **shop.figures(run))
    assert run.lost == 0, run.output
    assert gone.name not in listed()
    assert shop.swarm_state(gone) == "inactive"
    shop.wait_until_moved(gone)

    before = shop.engine_starts(), cluster().stack_tasks("shop")
    run = shop.succeed("site.yml")
    note(SUITE, "a node added", seconds=run.seconds)
    assert listed() == {node.name: "Ready" for node in cluster().nodes}
    assert shop.inspect(gone)["Spec"]["Labels"] == {"zone": gone.zone}
    assert (shop.engine_starts(), cluster().stack_tasks("shop")) == before, run.output

    run = shop.succeed("playbooks/rebalance.yml")
    note(SUITE, "rebalance", **shop.figures(run))
    assert run.lost == 0, run.output
    assert shop.is_spread(), run.output


@rare
@pytest.mark.parametrize("role", ["worker", "manager"])
def test_a_reinstalled_machine_takes_its_place(role, undo):
    victim = shop.spare_worker() if role == "worker" else shop.spare_manager()
    witness = shop.without(victim)[0]
    undo(remove_labels, victim, "mine")
    undo(shop.converge)
    update(victim, "--label-add mine=kept")
    before = shop.members(witness)
    cluster().lab("wipe", victim.name)
    cluster().lab("on", victim.name)
    run = shop.succeed("playbooks/node_replace.yml", f"node={victim.name}")
    note(SUITE, f"a reinstalled {role} replaced", seconds=run.seconds)
    after = shop.members(witness)
    assert sorted(after.values()) == sorted(before.values())
    assert [after[new][0] for new in set(after) - set(before)] == [victim.name]
    shop.wait_until_served()
    again = shop.succeed("site.yml")
    assert again.changed == 0, again.output


@rare
def test_a_worker_that_leaves_comes_back_with_labels_and_data(undo):
    """site.yml follows at once: for a quarter of a minute the stale node is listed as ready."""
    holder, data = shop.data_worker(), shop.write_data()
    before = shop.inspect(holder)
    undo(shop.converge)
    holder.run("docker swarm leave")
    run = shop.succeed("site.yml")
    assert "another copy" not in run.text
    after = shop.inspect(holder)
    assert after["ID"] != before["ID"]
    assert after["Spec"]["Labels"] == before["Spec"]["Labels"]
    shop.wait_until_served(data)


@rare
def test_a_dead_node_is_removed_and_may_come_back(undo):
    victim, leave = shop.spare_worker(), "docker swarm leave --force"

    def bring_back():
        cluster().lab("on", victim.name)
        if victim.name not in listed():
            victim.run(f"{leave} || true")
        shop.converge()

    undo(bring_back)
    shop.power_off(victim)
    shop.wait_until_down(victim)
    run = shop.succeed(REMOVE, f"node={victim.name}", "dead=true")
    note(SUITE, "a dead node removed", seconds=run.seconds)
    assert victim.name not in listed()
    # It still considers itself a member.
    cluster().lab("on", victim.name)
    assert f"'{leave}' on {victim.name}" in shop.errors(shop.play("site.yml"))
    victim.run(leave)
    shop.succeed("site.yml")
    assert listed()[victim.name] == "Ready"


@rare
def test_hosts_change_their_roles_and_a_purge_of_labels_leaves_the_pin(tmp_path, undo):
    up, down, data = shop.data_worker(), shop.spare_manager(), shop.write_data()
    first = cluster().managers[0]
    managers = [node for node in cluster().managers if node != down] + [up]
    workers = [shop.spare_worker(), down]
    groups = {"managers": {one: {} for one in managers}, "workers": {one: {} for one in workers}}

    def seen_as_managers():
        return {name for name, role, _labels in shop.members(first).values() if role == "manager"}

    undo(remove_labels, down, "old", "blog.db")
    undo(shop.converge)
    # No service is bound to blog.db, so it is no pin.
    update(down, "--label-add old=x --label-add blog.db=true")
    purge, purged = '{"swarm_purge_labels": true}', f"node {down.name}/Labels/(old|blog[.]db)"
    run = shop.site_with(tmp_path, groups, "-e", purge, meant=[purged])
    assert run.code == 0, run.output
    note(SUITE, "two roles changed", seconds=run.seconds)
    assert seen_as_managers() == {node.name for node in managers}
    assert set(shop.running(shop.WEB).values()) <= {node.name for node in workers}
    assert shop.inspect(down)["Spec"]["Labels"] == {"zone": down.zone}
    assert shop.inspect(up)["Spec"]["Labels"][PIN] == "true"
    assert node_of(STORE) == up

    shop.succeed("site.yml")
    assert seen_as_managers() == {node.name for node in cluster().managers}
    shop.wait_until_served(data)


@rare
def test_a_pin_on_no_node_or_on_two_moves_no_data(undo):
    holder, empty, data = shop.data_worker(), shop.spare_worker(), shop.write_data()

    def obey(refused):
        advised = re.search(r"'(docker node update --label-[^']+)'", shop.errors(refused))
        assert advised, refused.output
        cluster().managers[0].run(advised[1])
        members = shop.members(cluster().managers[0]).values()
        assert [name for name, _role, labels in members if PIN in labels] == [holder.name]
        shop.wait_until_served(data)

    undo(update, holder, f"--label-add {PIN}=true")
    undo(remove_labels, empty, PIN)
    update(holder, f"--label-rm {PIN}")
    # The volume is there, so not even data=lost gives the pin to another node.
    obey(shop.play("site.yml", "data=lost"))
    update(empty, f"--label-add {PIN}=true")
    obey(shop.play("playbooks/restart.yml"))
    shop.succeed("site.yml")
    assert node_of(STORE) == holder
    assert "shop_data" not in empty.run("docker volume ls -q")


@rare
def test_the_registry_is_moved_by_hand(undo):
    """With the commands of docs/nodes.md."""
    old, new, pin = node_of("registry"), shop.spare_manager(), "monsterstack.registry"
    users = "docker ps -q --filter volume=registry_data"
    stopped = f"while {users} | grep -q .; do sleep 1; done"
    undo(update, old, f"--label-add {pin}=true")
    undo(new.run, f"{stopped}; {users} -a | xargs -r docker rm; docker volume rm -f registry_data")
    undo(remove_labels, new, pin)
    undo(old.run, f"rm -f {REGISTRY_DATA}/moved")
    old.run(f"echo kept > {REGISTRY_DATA}/moved")

    update(old, f"--label-rm {pin}")
    old.run(stopped)
    new.run("docker volume create registry_data")
    ssh, tar = f"{PROJECT}/bin/lab -i {cluster().inventory} ssh", f"sudo tar -C {REGISTRY_DATA}"
    copy = f"{ssh} {old.name} -- {tar} -c . | {ssh} {new.name} -- {tar} -x"
    subprocess.run(["sh", "-c", copy], check=True, timeout=120)
    update(new, f"--label-add {pin}=true")

    until(lambda: list(shop.running("registry").values()) == [new.name], 120, "the registry runs")
    assert new.run(f"cat {REGISTRY_DATA}/moved").strip() == "kept"
    shop.succeed("site.yml")
    assert node_of("registry") == new
