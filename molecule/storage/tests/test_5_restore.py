"""Restoring into the running cluster, from SFTP and from archives; pruning the registry."""

import io
import json
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive import Keys
from ansible_collections.monsterstack.swarm.tests.unit.earlier_archives import seal
from tests.machines.cluster import cluster, until
from tests.machines.storage import FILL, LISTING, Stack, image, service

BACKUP, RESTORE = "playbooks/volume_backup.yml", "playbooks/volume_restore.yml"
MOUNTS = ("data", "files", "own")


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    """A local volume, a shared one and one with NFS options of its own. m1 is the SFTP server."""
    folder, server = tmp_path_factory.mktemp("shop"), cluster().managers[0]
    stack, key = Stack(folder, "shop"), folder / "key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    server.run(
        "useradd -m -p '*' backups && mkdir -p /home/backups/.ssh /srv/shared/shop/own && "
        f"echo {key.with_suffix('.pub').read_text().strip()} >/home/backups/.ssh/authorized_keys"
    )
    host_key = server.run("cat /etc/ssh/ssh_host_ed25519_key.pub")
    stack.variables = {
        "volume_backup_repository": f"sftp:backups@{server.address}:repository",
        "volume_backup_password": "the password of the tests",
        "volume_backup_ssh_key": key.read_text(),
        "volume_backup_known_hosts": f"{server.address} {host_key}",
        "volume_backup_schedule": "",
        "backup_dir": str(folder / "archives"),
    }
    own = {"type": "nfs", "o": f"addr={server.address},vers=4.2", "device": ":/srv/shared/shop/own"}
    stack.write(
        {
            "web": service(*(f"{name}:/{name}" for name in MOUNTS), on="node.role == worker"),
            "other": service(),
        },
        {"data": {}, "files": {}, "own": {"driver_opts": own}},
        volumes={"files": {"shared": True}},
        backup=[{"name": name, "service": "web"} for name in MOUNTS[:2]],
    )
    try:
        stack.succeed()
        stack.inside("python3", "-c", FILL)
        yield stack
    finally:
        stack.variables = {}
        stack.run("site.yml", "--tags", "volume_backup")
        stack.remove()
        server.run("userdel -rf backups")


def write(stack, text):
    stack.inside("sh", "-c", f"echo {text} | tee /data/note /files/note /own/note")


def notes(stack):
    return stack.inside("cat", *(f"/{name}/note" for name in MOUNTS)).split()


def kept(stack, volume):
    """The notes that restores have put aside, oldest first."""
    return stack.node().run(f"cat /var/lib/docker/volumes/{volume}.before.*/_data/note").split()


def test_a_volume_and_then_the_stack_come_back_from_snapshots(shop):
    write(shop, "saved")
    listing, home, spec = (
        shop.inside("python3", "-c", LISTING),
        shop.node(),
        cluster().service("shop_web"),
    )
    other = cluster().tasks("shop_other")[0]["ID"]
    shop.succeed(BACKUP)
    assert shop.succeed(BACKUP, do="drill").changed == 0
    drilled = json.loads(home.run("cat /var/lib/swarm-backup/drill.status"))["lines"]
    assert sum(line.startswith("shop_") for line in drilled) == len(MOUNTS)
    write(shop, "later")
    shop.inside("rm", "-r", "/data/deep", "/data/secret")

    assert shop.succeed(RESTORE, "--check", volume="data").changed > 0
    assert notes(shop) == ["later"] * 3
    shop.succeed(RESTORE, volume="data")
    assert notes(shop) == ["saved", "later", "later"]
    assert shop.inside("python3", "-c", LISTING) == listing
    assert shop.succeed(RESTORE, volume="data").changed == 0

    shop.succeed(RESTORE)
    assert notes(shop) == ["saved"] * 3
    for volume in ("shop_data", "shop_files-shared", "shop_own"):
        assert kept(shop, volume)[-1] == "later"
    assert (shop.node(), cluster().service("shop_web")) == (home, spec)
    assert cluster().tasks("shop_other")[0]["ID"] == other
    assert "restoring" not in home.run("docker volume ls")


def test_volumes_of_all_stacks_are_archived_without_a_stop_and_both_formats_restore(shop):
    write(shop, "archived")
    since = "systemctl show -p ActiveEnterTimestamp docker"
    engines = [node.run(since) for node in cluster().nodes]
    given = {**shop.variables, "stacks_dir": str(shop.folder.parent), "stacks": ["notes", "shop"]}
    run = cluster().playbook("playbooks/backup.yml", "-e", json.dumps(given), "-e", "only=volumes")
    assert run.code == 0, run.output
    assert [node.run(since) for node in cluster().nodes] == engines
    (archive,) = shop.folder.parents[1].glob("archives/all.stacks.volumes-*.cluster")

    write(shop, "later")
    shop.succeed(RESTORE, archive=str(archive))
    assert notes(shop) == ["archived", "archived", "later"]
    assert kept(shop, "shop_data")[-1] == "later"

    earlier, identity = (
        archive.with_name("earlier.cluster"),
        cluster().credentials / "backup_identity",
    )
    keys = Keys({"identity": "", "identity_file": identity, "key_file": "/nowhere"})
    with archive.open("rb") as source:
        earlier.write_bytes(seal(io.BufferedReader(keys.open(source)).read()))
    write(shop, "latest")
    shop.succeed(RESTORE, archive=str(earlier), volume="data", backup_key="key")
    assert notes(shop) == ["archived", "latest", "latest"]
    assert not (archive.parent / ".restored").exists()


def test_a_backup_prunes_the_registry_and_the_recorded_release_still_comes_back(
    make_stack, tmp_path
):
    stack, manager = make_stack("built"), cluster().managers[0]
    (stack.folder / "web").mkdir()
    web = service(on="node.hostname == m1", image="built/web:${TAG:-1}", build={"context": "web"})
    stack.write({"web": web}, {})
    stack.variables = {"stack_releases_kept": 2, "backup_dir": str(tmp_path / "archives")}
    for tag in "123":
        (stack.folder / "web/version").write_text(tag)
        (stack.folder / "web/Dockerfile").write_text(f"FROM {image()}\nCOPY version /\n")
        stack.succeed("rolling_update.yml", tag=tag)
    storage = "/var/lib/docker/volumes/registry_data/_data/docker/registry/v2"
    tags = f"ls {storage}/repositories/built/web/_manifests/tags | grep -v ^src-"
    blobs = f"ls {storage}/blobs/*/*"
    before = set(manager.run(blobs).split())
    assert stack.succeed("playbooks/registry_prune.yml", "--check").changed == 1
    assert manager.run(tags).split() == ["1", "2", "3"]

    stack.succeed("playbooks/backup.yml")
    assert manager.run(tags).split() == ["2", "3"]
    assert set(manager.run(blobs).split()) < before
    until(lambda: cluster().containers("registry"), 120, "the registry")
    assert stack.succeed("playbooks/registry_prune.yml").changed == 0
    # The node has to pull it.
    exited = "docker ps -aqf status=exited -f name=built_web | xargs -r docker rm"
    images = "docker images -q '*/built/web' | sort -u"
    manager.run(f"{exited}; {images} | xargs -n1 docker rmi -f || :")  # the running one stays
    assert len(manager.run(images).split()) <= 1
    stack.succeed("playbooks/rollback.yml")
    assert stack.inside("cat", "/version") == "2"
