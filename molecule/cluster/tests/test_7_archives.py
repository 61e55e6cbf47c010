"""A cluster with autolock is archived, and restored onto empty machines."""

import json
import shutil
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.machines import shop
from tests.machines.cluster import Run, cluster, differences, until
from tests.machines.life import node_of
from tests.machines.shop import AUTOLOCK, DATA, SHOP

pytestmark = pytest.mark.machines

RESTORE = "playbooks/restore.yml"
LOCK = ("site.yml", "--tags", "swarm", "-e", json.dumps({"swarm_autolock": True}))
REGISTRY_NOTE = "/var/lib/docker/volumes/registry_data/_data/note"


def credentials():
    return {one.name: one.read_bytes() for one in cluster().credentials.iterdir() if one.is_file()}


@pytest.fixture(scope="module")
def unlock_key():
    try:
        run = cluster().playbook(*LOCK)
        assert run.code == 0, run.output
        key = credentials()["swarm_unlock_key"].decode().strip()
        assert key.startswith("SWMKEY-")
        assert (key in run.output) is False
        yield key
    finally:
        shop.converge()


def test_a_restarted_manager_is_unlocked_and_the_key_stays_secret(unlock_key):
    node = shop.spare_manager()
    # Each manager encrypts its key by itself, some seconds after the change.
    header = "head -4 /var/lib/docker/swarm/certificates/swarm-node.key"
    until(lambda: "ENCRYPTED" in node.run(header), 60, "an encrypted key")
    node.run("systemctl restart docker", 240)
    assert shop.swarm_state(node) == "locked"
    run = cluster().playbook(*LOCK, "-vv")
    assert run.code == 0, run.output
    assert shop.swarm_state(node) == "active"
    logged = node.run("journalctl --no-pager -q; cat /proc/[0-9]*/cmdline 2>/dev/null; true")
    assert (unlock_key in run.output + logged) is False


@dataclass
class Backup:
    """`saved` is a file of the store from before the backup, and `later` one from after it."""

    run: Run
    archive: Path
    saved: str
    later: str

    @property
    def words(self):
        return SHOP, f"backup_dir={self.archive.parent}", f"archive={self.archive}"


@pytest.fixture(scope="module")
def backup(unlock_key, tmp_path_factory):  # noqa: ARG001  the cluster is locked first
    folder = tmp_path_factory.mktemp("archives") / "backups"
    shop.wait_until_served()
    node_of("registry").run(f"echo saved >{REGISTRY_NOTE}")
    saved = shop.write_data()
    run = shop.succeed("playbooks/backup.yml", f"backup_dir={folder}")
    (archive,) = folder.glob("*.cluster")
    shop.wait_until_served(saved)
    return Backup(run, archive, saved, shop.write_data())


@pytest.mark.read_only
def test_a_backup_shows_no_secret_and_leaves_no_unencrypted_copy(backup):
    archive, kept = backup.archive, credentials()
    files = set(archive.parent.iterdir()) - {archive.with_name(".gitignore")}
    assert files == {archive, archive.with_suffix(".credentials")}
    assert archive.stat().st_mode & 0o777 == 0o600
    for name in ("backup_identity", "swarm_unlock_key", "registry_password", "shop.password"):
        assert (kept[name].decode().split()[-1] in backup.run.output) is False, name
    for node in cluster().nodes:
        assert node.run("ls /var/lib/monsterstack-swarm-archive 2>/dev/null || :").split() == []


@pytest.mark.read_only
@pytest.mark.usefixtures("backup")
def test_a_backup_ends_with_a_new_unlock_key_and_the_after_command(unlock_key):
    key = cluster().managers[0].run("docker swarm unlock-key -q").strip()
    assert (key == credentials()["swarm_unlock_key"].decode().strip() != unlock_key) is True
    assert "being-copied" not in shop.worker().run(f"ls {DATA}")


@pytest.mark.read_only
def test_an_archive_overwrites_no_data_in_a_running_cluster(backup):
    assert "aside=true" in shop.errors(shop.play(RESTORE, *backup.words))
    assert shop.status(shop.worker(), backup.later) == 200


def test_the_archive_and_its_key_rebuild_the_cluster_on_empty_machines(backup, tmp_path, undo):
    manager, worker, registry = cluster().managers[0], shop.worker(), node_of("registry")
    machines = [node.name for node in cluster().nodes]
    swarm, members, specs = shop.identity(manager), shop.members(manager), cluster().specs()
    kept, spare = credentials(), tmp_path / "credentials"
    shutil.move(cluster().credentials, spare)
    undo(lambda: cluster().credentials.exists() or shutil.copytree(spare, cluster().credentials))
    cluster().lab("wipe", *machines)
    cluster().lab("on", *machines)
    shop.succeed(RESTORE, *backup.words, f"backup_identity_file={spare / 'backup_identity'}")

    shop.wait_until_served(backup.saved)
    assert shop.status(worker, "/being-copied") == 200
    assert shop.status(worker, backup.later) == 404
    assert registry.run(f"cat {REGISTRY_NOTE} && rm {REGISTRY_NOTE}").strip() == "saved"
    assert shop.identity(manager) == swarm
    assert sorted(shop.members(manager).values()) == sorted(members.values())
    # At the end site.yml applies the inventory, which has no autolock, and the stack.
    assert not differences(specs, cluster().specs(), [AUTOLOCK, "service .*"])
    del kept["backup_identity"]
    restored = credentials()
    assert [name for name in {*kept, *restored} if kept.get(name) != restored.get(name)] == []
