"""The program on the nodes, with the real restic and a real S3 server."""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest

from roles.volume_backup.files.swarm_backup.backup import superseded
from roles.volume_backup.files.swarm_backup.repository import Snapshot, only_vanished, ssh_target
from roles.volume_backup.files.swarm_backup.volumes import find_volumes
from tests.machines import s3
from tests.volume_backup.node import STACK, Node


@pytest.fixture(scope="module")
def empty_repository():
    with Node() as first:
        first.install()
        yield first.config["repository"]


@pytest.fixture
def node(empty_repository):
    """With the volume shop_data, which the service shop_db uses."""
    with Node() as one:
        shutil.copytree(empty_repository, one.config["repository"])
        one.data = one.volume("shop_data")
        (one.data / "note").write_text("first")
        one.container("shop_data")
        yield one


def stored(node):
    return sorted(Path(node.config["repository"], "snapshots").iterdir())


def test_a_volume_goes_to_s3_and_comes_back_and_bad_settings_change_nothing(node, tmp_path):
    os.setxattr(node.data / "note", "user.colour", b"green")
    node.data.chmod(0o750)
    (node.data / "link").symlink_to("note")
    node.hooks("shop_data", before=f"echo dump >{node.data}/dump", after=f"rm {node.data}/dump")
    node.volume("shop_cache")
    node.volume("of_no_stack", stack="")
    config = node.root / "etc/swarm-backup/config.json"
    with s3.server(tmp_path / "s3") as url:
        node.config |= {"repository": f"s3:{url}/shop", "environment": s3.LOGIN}
        node.install(exclude=["*_cache"])
        node.run("backup")
        working = config.read_text()
        assert "volume_backup_password" in node.install(code=1, password="wrong")
        wrong = {**s3.LOGIN, "AWS_SECRET_ACCESS_KEY": "wrong"}
        assert "volume_backup_environment" in node.install(
            code=1, environment=wrong, connect_timeout=10
        )
        assert config.read_text() == working
        assert sorted(os.listdir(config.parent)) == ["config.json", "stacks"]
        (snapshot,) = node.snapshots()
        root = Path(node.run("fetch", snapshot["id"], str(tmp_path)).strip())
    assert (snapshot["stack"], snapshot["volume"]) == ("shop", "shop_data")
    assert sorted(os.listdir(root)) == ["dump", "link", "note"]
    assert sorted(os.listdir(node.data)) == ["link", "note"]
    assert (root / "link").readlink() == Path("note")
    assert (root / "note").read_text() == "first"
    assert os.getxattr(root / "note", "user.colour") == b"green"
    assert root.stat().st_mode & 0o777 == 0o750

    # The server is gone now. No service is made to wait for it.
    good, commands = node.status("backup")["succeeded"], len(node.commands)
    node.configure(connect_timeout=3)
    assert "The repository is unreachable" in node.run("backup", code=1)
    assert (node.status("backup")["succeeded"], len(node.commands)) == (good, commands)
    metrics = (node.root / "var/local/swarm-backup.prom").read_text()
    assert 'swarm_backup_failed{task="backup"} 1\n' in metrics
    assert f"swarm_backup_last_success_timestamp_seconds {good}\n" in metrics


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM])
def test_after_follows_before_also_when_the_backup_is_killed(node, number):
    before = "touch began; until [ -e go ]; do sleep 0.05; done; echo before >>order"
    node.hooks("shop_data", before=before, after="echo after >>order")
    with node.start("backup") as process:
        while not (node.root / "began").exists():
            assert process.poll() is None
            time.sleep(0.05)
        process.send_signal(number)
        if number == signal.SIGKILL:
            process.wait()
        with node.start("finish") as finish:  # as systemd does
            time.sleep(0.5)
            (node.root / "go").touch()
    assert finish.returncode == 0
    node.run("finish")
    assert (node.root / "order").read_text() == "before\nafter\n"
    assert node.status("backup")["errors"] == ["The backup was interrupted."]
    assert stored(node) == []


def test_a_failed_before_command_and_missing_storage_stop_only_their_volumes(node):
    node.hooks("shop_data", before="echo no database; exit 3", after="touch after")
    node.volume("shop_files-shared", Options={"o": "bind", "device": str(node.root / "gone")})
    node.container("shop_files-shared", "shop_web")
    node.volume("shop_uploads")
    node.run("backup", code=1)
    status = node.status("backup")
    assert [line.partition(":")[0] for line in status["errors"]] == [
        "shop_data",
        "shop_files-shared",
    ]
    assert "exited with 3: no database" in status["errors"][0]
    assert "succeeded" not in status
    assert (node.root / "after").exists()
    assert [one["volume"] for one in node.snapshots()] == ["shop_uploads"]


def test_a_shared_volume_is_taken_once_and_its_old_local_copy_not_at_all(node):
    shared = {"Options": {"type": "none", "o": "bind", "device": str(node.data)}}
    with Node(repository=node.config["repository"]) as second:
        for one in (node, second):
            one.volume("shop_files-shared", **shared)
        second.volume("shop_files")
        del node.volumes["shop_data"]
        node.container("shop_files-shared", slot=2)  # no node has the first task
        node.run("backup")
        second.run("backup")
    taken = [(one["volume"], one["host"]) for one in node.snapshots()]
    assert taken == [("shop_files-shared", "shared-storage")]


def test_the_source_of_a_move_to_shared_storage_is_skipped_from_the_first_night(node):
    folder = node.root / "storage"
    folder.mkdir()
    node.volume("shop_data-shared", Options={"type": "none", "o": "bind", "device": str(folder)})
    node.containers.clear()
    node.container("shop_data-shared")
    node.run("backup")
    assert [one["volume"] for one in node.snapshots()] == ["shop_data-shared"]


def test_the_retention_keeps_each_volume_and_the_drill_finds_damage(node):
    (node.volume("shop_uploads") / "picture").write_bytes(os.urandom(100_000))
    node.run("backup")
    del node.volumes["shop_uploads"]
    (node.data / "note").write_bytes(os.urandom(200_000))
    node.run("backup")
    before = node.snapshots()
    node.run("prune")
    assert node.snapshots() == [
        one for one in before if one["volume"] != "shop_data" or one is before[-1]
    ]
    assert before[-1]["id"][:8] in node.run("drill")
    pack = max(
        Path(node.config["repository"], "data").glob("*/*"), key=lambda one: one.stat().st_size
    )
    pack.chmod(0o600)
    with pack.open("r+b") as file:
        file.seek(1000)
        file.write(b"damage")
    node.run("drill", code=1)
    assert node.status("drill")["errors"][0].startswith("shop_data: ")
    assert list(node.volumes) == ["shop_data"]


@pytest.mark.slow  # an old restic tries again for minutes
@pytest.mark.skipif(os.geteuid() != 0, reason="mounting a small disk needs root")
def test_a_full_disk_leaves_earlier_snapshots_whole(node, tmp_path):
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=3m", "tmpfs", tmp_path], check=True)
    try:
        node.config["repository"] = str(tmp_path)
        node.install()
        node.run("backup")
        (node.data / "large").write_bytes(os.urandom(5_000_000))
        node.hooks("shop_data", after="touch after")
        assert "A disk is full" in node.run("backup", code=1)
        assert (node.root / "after").exists()
        assert "intact; files: 1\n" in node.run("drill")
    finally:
        subprocess.run(["umount", tmp_path], check=True)


def volume(name="shop_data", **more):
    made = {"Driver": "local", "Mountpoint": "/own", "CreatedAt": "1970-01-01T01:00:10+01:00"}
    return {"Name": name, "Labels": {STACK: "shop"}, **made, **more}


def container(state="running", labels=None):
    mounts = [{"Name": "shop_data", "Source": "/plugin"}]
    labels = {STACK: "shop"} if labels is None else labels
    return {"State": state, "Created": 20, "Labels": labels, "Mounts": mounts}


NFS = {"type": "nfs", "o": "addr=192.0.2.1", "device": ":/export"}
BOUND = {"type": "none", "o": "bind", "device": "/srv/data"}
# The volume, its containers, and (path, shared, used) if it is backed up. It is 100 now.
FOUND = {
    "in use": (volume(), [container()], ("/own", False, 100)),
    "its task has exited": (volume(), [container("exited")], ("/own", False, 20)),
    "its stack is stopped": (volume(), [], ("/own", False, 10)),
    "external": (volume(Labels=None), [container()], ("/own", False, 100)),
    "of no stack": (volume(Labels=None), [container(labels={})], None),
    "anonymous": (volume("a" * 64), [], None),
    "in memory": (volume(Options={"type": "tmpfs", "device": "tmpfs"}), [container()], None),
    "a host folder": (volume(Options=BOUND), [], ("/srv/data", False, 10)),
    "shared": (volume("shop_data-shared", Options=BOUND), [], ("/srv/data", True, 10)),
    "NFS in use": (volume(Options=NFS), [container()], ("/own", True, 100)),
    "NFS, not mounted": (volume(Options=NFS), [container("exited")], None),
    **{
        kind: (
            volume(Options={"type": kind, "device": device}),
            [container()],
            ("/own", shared, 100),
        )
        for kind, device, shared in [
            ("glusterfs", "server:/data", True),
            ("lustre", "server@tcp:/data", True),
            ("smb3", "//server/data", True),
            ("fuse.sshfs", "server:/data", True),
            ("fuse.mergerfs", "/srv/disks", False),
            ("ext4", "/dev/sdb", False),
        ]
    },
    "a plugin's": (volume(Driver="x", Mountpoint=""), [container()], ("/plugin", False, 100)),
}


@pytest.mark.parametrize(("given", "containers", "expected"), FOUND.values(), ids=FOUND)
def test_which_volumes_are_found(given, containers, expected):
    found = find_volumes([given], containers, {}, 100)
    assert [(one.path, one.shared, one.used) for one in found] == ([expected] if expected else [])


@pytest.mark.parametrize(
    ("host", "used", "containers", "skipped"),
    [
        ("w2", 60, [], True),
        ("w2", 40, [], False),
        ("w1", 60, [], False),
        ("w2", 200, [container()], False),
    ],
    ids=["moved away", "moved here, then stopped", "the same copy", "in use on both"],
)
def test_an_old_copy_is_skipped(host, used, containers, skipped):
    (here,) = find_volumes([volume()], containers, {"shop_data": 50}, 100)
    snapshot = Snapshot("id", 90, "shop_data", "shop", host, host, "/own", used)
    assert superseded(here, [snapshot], "w1") is skipped


@pytest.mark.parametrize(
    ("repository", "target"),
    [
        ("sftp:me@example.org:/srv/backups", ["me@example.org"]),
        ("sftp://me@example.org:23//srv", ["-l", "me", "-p", "23", "example.org"]),
        ("sftp://[2001:db8::1]/backups", ["-p", "22", "2001:db8::1"]),
    ],
)
def test_the_sftp_server_is_read_from_the_repository(repository, target):
    assert ssh_target(repository) == target


def test_only_files_that_vanished_may_be_missing():
    vanished = "error: lstat /data/tmp: no such file or directory\n"
    end = "Warning: at least one source file could not be read\n"
    assert only_vanished(vanished + end)
    assert not only_vanished(f"{vanished}error: open /data/x: permission denied\n{end}")
    assert not only_vanished(end)
