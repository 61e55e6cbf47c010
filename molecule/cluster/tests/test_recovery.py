"""Disaster recovery: a lost quorum, a new CA, locked managers, and backups on empty machines."""

import json
import shutil

import pytest

from tests.machines import health, shop
from tests.machines.cluster import cluster, differences, note, until
from tests.machines.life import node_of
from tests.machines.shop import AUTOLOCK, DATA, REGISTRY_DATA, SUITE, rare

pytestmark = [pytest.mark.machines, pytest.mark.scenario("disaster")]

RECOVER = ("playbooks/recover_quorum.yml", "survivor=m2")
BACKUP, RESTORE = "playbooks/backup.yml", "playbooks/restore.yml"
LOCKED = json.dumps({"swarm_autolock": True})


def has_leader(manager):
    return manager.run("docker node ls >/dev/null 2>&1 && echo yes || echo no").strip() == "yes"


def identity(manager):
    """What makes the swarm the same one: its ID and the IDs of its secrets."""
    return sorted(
        manager.run("docker info -f '{{.Swarm.Cluster.ID}}'; docker secret ls -q").split()
    )


def credentials():
    return {one.name: one.read_bytes() for one in cluster().credentials.iterdir() if one.is_file()}


def test_the_quorum_is_recovered_after_the_loss_of_two_managers(undo):
    m1, m2, m3 = cluster().managers
    worker, data = shop.data_worker(), shop.write_data()
    swarm, members, specs = identity(m2), shop.members(m2), cluster().specs()

    def bring_back():
        cluster().lab("join", "m1", "m3")
        cluster().lab("on", "m1", "m3")
        if health.lasting_problems(cluster(), 30):
            shop.play(*RECOVER)

    undo(shop.repair_endpoints)
    undo(bring_back)
    shop.power_off(m1, m3)
    until(lambda: not has_leader(m2), 120, "m2 has no leader")
    until(lambda: shop.status(worker, data) == 200, 60, "services go on without a quorum")
    run = shop.succeed(*RECOVER)
    note(SUITE, "the quorum recovered", seconds=run.seconds)
    assert "SWMTKN-" not in run.output
    assert identity(m2) == swarm
    until(lambda: shop.status(worker, data) == 200, 60, "services go on after the recovery")

    # They come back together, and elect a leader of the old quorum before they hear of m2.
    cluster().lab("cut", "m1", "m3")
    cluster().lab("on", "m1", "m3")
    until(lambda: len(shop.members(m1)) == len(members), 120, "the old quorum")
    cluster().lab("join", "m1", "m3")
    run = shop.succeed(*RECOVER)
    note(SUITE, "the lost managers joined again", seconds=run.seconds)
    shop.wait_until_served(data)
    after = shop.members(m2)
    assert sorted(after.values()) == sorted(members.values())
    assert sorted(after[new][0] for new in set(after) - set(members)) == ["m1", "m3"]
    assert identity(m1) == swarm
    assert not differences(specs, cluster().specs())

    assert "has a quorum" in shop.errors(shop.play(*RECOVER))
    shop.succeed("site.yml")


@rare
def test_a_new_ca_reaches_every_node(undo):
    manager, worker = cluster().managers[0], shop.spare_worker()
    before = manager.run("docker swarm ca")
    undo(cluster().lab, "on", worker.name)
    shop.power_off(worker)
    shop.wait_until_down(worker)
    assert f"{worker.name} (down)" in shop.errors(shop.play("playbooks/rotate_ca.yml"))
    cluster().lab("on", worker.name)
    shop.wait_until_served()
    dry = cluster().playbook("playbooks/rotate_ca.yml", "--check")
    assert dry.code == 0, dry.output
    assert manager.run("docker swarm ca") == before

    run = shop.succeed("playbooks/rotate_ca.yml")
    note(SUITE, "a new CA", seconds=run.seconds)
    root = manager.run("docker swarm ca")
    assert root != before
    nodes = manager.docker("node inspect $(docker node ls -q)")
    assert {one["Description"]["TLSInfo"]["TrustRoot"].strip() for one in nodes} == {root.strip()}


@rare
@pytest.mark.parametrize("names", ["m3", "m1,m3"])
def test_rebooted_managers_are_unlocked(names, undo):
    nodes = [cluster().node(name) for name in names.split(",")]
    file = cluster().credentials / "swarm_unlock_key"
    hidden = file.with_suffix(".away")

    def reboot(*managers):
        shop.power_off(*managers)
        cluster().lab("on", *(node.name for node in managers))

    undo(shop.converge)
    undo(lambda: hidden.exists() and hidden.rename(file))
    on = shop.succeed("site.yml", LOCKED)
    key = file.read_text().strip()
    assert key.startswith("SWMKEY-")
    assert (key in on.output) is False
    again = shop.succeed("site.yml", LOCKED)
    assert again.changed == 0, again.output

    reboot(*nodes)
    assert {shop.swarm_state(node) for node in nodes} == {"locked"}
    if len(nodes) == 1:
        dry = cluster().playbook("site.yml", "-e", LOCKED, "--check")
        assert dry.changed > 0, dry.output
        file.rename(hidden)
        assert file.name in shop.errors(shop.play("site.yml", LOCKED))
        hidden.rename(file)
        assert shop.swarm_state(nodes[0]) == "locked"
    else:
        until(lambda: not has_leader(cluster().node("m2")), 120, "m2 has no leader")
    run = cluster().playbook("site.yml", "-vv", "-e", LOCKED)
    assert run.code == 0, run.output
    note(SUITE, f"{names} unlocked by site.yml", seconds=run.seconds)
    assert {shop.swarm_state(node) for node in nodes} == {"active"}
    logged = nodes[0].run("journalctl --no-pager -q; cat /proc/[0-9]*/cmdline 2>/dev/null; true")
    assert (key in run.output + logged) is False

    shop.succeed("site.yml")
    # Each manager rewrites its key by itself, some seconds later.
    header = "head -4 /var/lib/docker/swarm/certificates/swarm-node.key | grep -c ENCRYPTED || true"
    for node in cluster().managers:
        until(lambda node=node: node.run(header).strip() == "0", 60, "an unencrypted key")
    reboot(nodes[-1])
    until(lambda: shop.swarm_state(nodes[-1]) == "active", 120, "the manager needs no key")


@rare
def test_settings_that_an_earlier_version_left_at_0_are_repaired(tmp_path, undo):
    before = cluster().specs()

    def changed():
        # ForceRotate is a counter of rotate_ca.yml, and no setting.
        return differences(before, cluster().specs(), ["swarm/CAConfig/ForceRotate"])

    def complaints():
        return [one for one in shop.doctor(tmp_path)[1] if "swarm are 0" in one["problem"]]

    undo(lambda: changed() and cluster().playbook("site.yml", meant=["swarm/.*"]))
    # As community.docker.docker_swarm posts it: one setting, so the rest becomes 0.
    cluster().managers[0].run(
        "version=$(docker info -f '{{.Swarm.Cluster.Version.Index}}');"
        " curl -sf --unix-socket /var/run/docker.sock -H 'Content-Type: application/json'"
        ' -d \'{"Name": "default", "EncryptionConfig": {"AutoLockManagers": false}}\''
        ' "http://docker/v1.41/swarm/update?version=$version"'
    )
    assert "swarm/Raft/SnapshotInterval" in changed()
    assert complaints()
    dry = cluster().playbook("site.yml", "--check")
    assert (dry.code, dry.result["changed"]) == (0, True), dry.output
    run = cluster().playbook("site.yml", meant=["swarm/.*"])
    assert run.code == 0, run.output
    assert not changed()
    again = shop.succeed("site.yml")
    assert again.changed == 0, again.output
    assert not complaints()


@rare
def test_an_archive_overwrites_no_data_in_a_running_cluster(tmp_path, notes):
    manager, folder = cluster().managers[0], f"backup_dir={tmp_path / 'backups'}"
    notes.succeed("site.yml")
    notes.inside("echo saved >/data/note")
    notes.succeed(BACKUP, folder)
    (archive,) = tmp_path.glob("backups/*.cluster")
    shop.wait_until_served()
    notes.inside("echo later >/data/note")
    words = (folder, f"archive={archive}")

    stop = f"docker service scale {notes.service}=0"
    refusal = shop.errors(notes.stack.run(RESTORE, *words))
    assert stop in refusal
    assert "-e aside=true" in refusal
    assert notes.inside("cat /data/note") == "later"

    # The containers of earlier tasks hold the volume too, and Swarm keeps the last five.
    manager.run(f"docker service update --quiet --force {notes.service}")
    home, _container = notes.container()
    manager.run(stop)
    until(lambda: not cluster().containers(notes.service), 60, "the service has stopped")
    run = notes.succeed(RESTORE, *words, "aside=true")
    note(SUITE, "an archive restored into the running cluster", seconds=run.seconds)
    assert notes.inside("cat /data/note") == "saved"

    # The same command again keeps both what was moved aside and what was written since.
    notes.inside("echo newer >/data/note")
    notes.succeed(RESTORE, *words, "aside=true")
    aside = f"/var/lib/docker/volumes/{notes.volume}.before.{archive.stem}/_data"
    assert home.run(f"cat {aside}/note").strip() == "later"
    assert notes.inside("cat /data/note") == "newer"


def test_backups_of_a_locked_cluster_are_restored_onto_empty_machines(tmp_path, notes, undo):
    manager, holder, registry = cluster().managers[0], shop.data_worker(), node_of("registry")
    backups, machines = tmp_path / "backups", [node.name for node in cluster().nodes]
    undo(shop.converge)
    notes.succeed("site.yml", LOCKED)
    notes.inside("echo saved >/data/note")
    registry.run(f"echo saved > {REGISTRY_DATA}/note")
    saved, first_key = shop.write_data(), credentials()["swarm_unlock_key"]

    run = shop.succeed(BACKUP, f"backup_dir={backups}")
    (archive,) = backups.glob("*.cluster")
    note(SUITE, "backup", seconds=run.seconds, mebibytes=round(archive.stat().st_size / 2**20, 1))
    files = set(backups.iterdir()) - {backups / ".gitignore"}
    assert files == {archive, archive.with_suffix(".credentials")}
    assert archive.stat().st_mode & 0o777 == 0o600
    kept = credentials()
    password = cluster().secret("password", "shop").name
    for name in ("backup_identity", "swarm_unlock_key", "registry_password", password):
        assert (kept[name].decode().split()[-1] in run.output) is False, name
    # The managers are locked again, with a new key.
    key = manager.run("docker swarm unlock-key -q").strip().encode()
    assert (key == kept["swarm_unlock_key"].strip() != first_key.strip()) is True
    for node in cluster().nodes:
        assert node.run("ls /var/lib/monsterstack-swarm-archive 2>/dev/null || :").split() == []
    assert "being-copied" not in holder.run(f"ls {DATA}")
    shop.wait_until_served(saved)

    notes.succeed(BACKUP, f"backup_dir={backups / 'notes'}")
    (second,) = backups.glob("notes/*.cluster")
    shop.wait_until_served(saved)
    later = shop.write_data()
    notes.inside("echo later >/data/note")
    swarm, members, specs = identity(manager), shop.members(manager), cluster().specs()

    # The machines and the controller's credentials are lost. Only the backups' key is left.
    kept, spare = credentials(), tmp_path / "credentials"
    shutil.move(cluster().credentials, spare)
    undo(lambda: cluster().credentials.exists() or shutil.copytree(spare, cluster().credentials))
    cluster().lab("wipe", *machines)
    cluster().lab("on", *machines)
    run = shop.succeed(
        RESTORE,
        f"backup_dir={backups}",
        f"backup_identity_file={spare / 'backup_identity'}",
        f"archive={archive},{second}",
    )
    note(SUITE, "restored onto empty machines", seconds=run.seconds)

    shop.wait_until_served(saved)
    assert shop.status(holder, "/being-copied") == 200
    assert shop.status(holder, later) == 404
    assert notes.inside("cat /data/note") == "saved"
    assert registry.run(f"cat {REGISTRY_DATA}/note && rm {REGISTRY_DATA}/note").strip() == "saved"
    assert identity(manager) == swarm
    assert sorted(shop.members(manager).values()) == sorted(members.values())
    # At the end site.yml applies the inventory, which has no autolock, and the stack.
    assert not differences(specs, cluster().specs(), [AUTOLOCK, "service .*"])
    del kept["backup_identity"]
    restored = credentials()
    assert [name for name in {*kept, *restored} if kept.get(name) != restored.get(name)] == []
