"""Host folders in the program on the nodes, and the data that it names as left out."""

import json
import os
import shutil
from pathlib import Path

import pytest

from roles.volume_backup.files.swarm_backup.backup import superseded
from roles.volume_backup.files.swarm_backup.prune import Swarm, removed
from roles.volume_backup.files.swarm_backup.repository import Snapshot
from roles.volume_backup.files.swarm_backup.volumes import find_folders
from tests.volume_backup.node import STACK, Node
from tests.volume_backup.test_program import NFS

ANONYMOUS = "a" * 64


@pytest.fixture
def node():
    with Node() as one:
        one.uploads = one.root / "srv/up,loads-shared"  # restic parts tags at commas
        one.uploads.mkdir(parents=True)
        (one.uploads / "photo").write_text("photo")
        yield one


def named(node, *patterns):
    return [one["name"] for one in json.loads(node.run("left-out", *map(json.dumps, patterns)))]


def service(node, running, source, **more):
    task = {"ContainerSpec": {"Mounts": [{"Source": source, **more}]}}
    spec = {"Name": "shop_job", "Labels": {STACK: "shop"}, "TaskTemplate": task}
    node.services.append({"Spec": spec, "ServiceStatus": {"RunningTasks": running}})


@pytest.mark.parametrize("content", [".ssh", "repository", "docker"])
def test_a_folder_with_what_no_restore_may_replace_is_named_until_the_user_decides(node, content):
    path, inner = str(node.uploads), node.uploads / content
    node.container(path)
    assert named(node) == []
    inner.mkdir()
    if content == "repository":
        node.configure(repository=str(inner))
    if content == "docker":
        node.volume("other", Mountpoint=f"{inner}/volumes/other/_data")
    assert named(node) == [path]
    for pattern in (path, f"{path}/", str(node.uploads.parent), f"{node.root}/*"):
        assert named(node, {"include": [pattern]}) == named(node, {"exclude": [pattern]}) == []
    assert named(node, {"include": [path.removesuffix("-shared"), f"{path}/photo"]}) == [path]


def test_a_folder_that_a_service_writes_to_is_backed_up_by_default_and_nothing_else(node):
    folders = {name: node.root / name for name in ("read", "wal", "cache", "home", "home/.ssh")}
    for folder in folders.values():
        folder.mkdir()
        (folder / "file").touch()
    node.volume("unused", stack="")
    node.install(exclude=[str(folders["cache"])])
    node.container(str(folders["read"]), RW=False)
    node.container(str(folders["wal"]), "postgres_member")
    never = ("repository", "repository/data", "volumes", "var/run/docker.sock", "proc", ".")
    for source in (node.uploads, folders["cache"], folders["home"], "/sys", *never):
        node.container(str(node.root / source))
    node.run("backup")
    assert [one["volume"] for one in node.snapshots()] == [str(node.uploads)]
    assert named(node) == [str(folders["home"]), str(node.root)]


def test_an_included_folder_is_saved_without_the_repository_in_it(node):
    node.install(repository=str(node.uploads / "backups"), include=[str(node.uploads)])
    node.run("backup")
    listed = node.run("restic", "ls", "latest")
    assert ("/photo" in listed, "/backups" in listed) == (True, False)


def test_what_is_no_data_is_not_named(node):
    os.mkfifo(node.root / "pipe")
    (node.root / "link").symlink_to("/etc")
    node.volume("shop_data")
    node.volume("registry_data", stack="")
    node.volume(ANONYMOUS)
    for source in ("pipe", "link", "volumes", "var/run/docker.sock"):
        node.container(str(node.root / source))
    for source in ("/", "/var/log", "shop_data", "registry_data", ANONYMOUS):
        node.container(source)
    node.container(str(node.uploads), RW=False)
    for one in node.containers:
        del one["Labels"][STACK]
    assert named(node) == []


def test_volumes_that_no_backup_takes_are_named(node):
    (node.volume(ANONYMOUS) / "table").touch()
    node.container(ANONYMOUS, Destination="/var/lib/mysql")
    node.volume("legacy", stack="")
    node.container("legacy", "old")
    del node.containers[-1]["Labels"][STACK]
    nfs = {"VolumeOptions": {"DriverConfig": {"Options": NFS}}}
    service(node, 0, "shop_idle", **nfs)
    service(node, 0, "shop_plugin", VolumeOptions={"DriverConfig": {"Name": "x"}})
    service(node, 0, "shop_busy", **nfs)
    service(node, 1, "shop_busy", **nfs)
    service(node, 0, "shop_plain")
    service(node, 0, "shop_of_a_run")
    node.services[-1]["Spec"]["Labels"] = {"monsterstack.swarm.job.stack": "shop"}
    service(node, 0, f"{node.root}/elsewhere/")
    names = ["shop_db:/var/lib/mysql", "legacy", "shop_idle", "shop_plugin"]
    assert named(node) == names
    assert named(node, {"exclude": names}) == []
    assert "legacy" not in named(node, {"include": ["legacy"]})


def test_host_paths_are_backed_up_also_while_their_stack_is_stopped(node, tmp_path):
    file, unused = node.root / "srv/app.db", node.root / "unused"
    file.write_text("rows")
    unused.mkdir()
    (node.root / "srv/alias").symlink_to(node.volume("external", stack=""))
    for source in (node.uploads, file, "external", node.root / "srv/alias"):
        node.container(str(source))
    node.install(include=[str(unused), f"{node.root}/missing"])
    node.run("remember")
    node.containers.clear()
    node.run("backup")
    snapshots = {one["volume"]: one for one in node.snapshots()}
    stacks = {name: one["stack"] for name, one in snapshots.items()}
    assert stacks == dict.fromkeys(["external", str(file), str(node.uploads)], "shop")
    root = node.run("fetch", snapshots[str(node.uploads)]["id"], str(tmp_path)).strip()
    assert Path(root, "photo").read_text() == "photo"
    assert node.run("drill").count("intact; files: 1") == 2

    shutil.rmtree(node.uploads)
    node.run("backup")
    node.run("prune")
    gone = json.loads((node.root / "var/lib/swarm-backup/removed.json").read_text())
    assert list(gone) == [snapshots[str(node.uploads)]["id"]]


def test_a_folder_of_another_stack_on_another_node_replaces_no_snapshot():
    lost = Snapshot("a", 1, "/srv/data", "shop", "w1", "w1", "/srv/data", 1)
    other = Snapshot("b", 2, "/srv/data", "blog", "w2", "w2", "/srv/data", 2)
    swarm = Swarm(frozenset({"w2"}), frozenset({"shop", "blog"}), frozenset({"/srv/data"}))
    assert removed([lost, other], {}, swarm) == []
    (here,) = find_folders([], ["/srv/data"], {}, {}, 3)
    assert not superseded(here, [other], "w1")
