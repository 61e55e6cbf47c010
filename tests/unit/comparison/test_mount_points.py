"""A file that is deleted from a mounted folder leaves no empty one in the folder's volume."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import mount_points
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    MountPoints,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from ansible_collections.monsterstack.swarm.plugins.modules._stack import remove_empty_file
from tests.unit.dialect.test_translation import read, web
from tests.unit.rollout.test_verdict import NODES, NOW, service, task

VOLUME = "shop_dir-public"


@pytest.fixture
def file(tmp_path_factory):
    """Translate a Compose file whose mounted folder has these files."""

    def translated(*names, mount="./public:/srv/public"):
        files = {**web(volumes=[mount]), **{f"public/{name}": "text" for name in names}}
        return json.loads(json.dumps(read(tmp_path_factory.mktemp("shop"), files).document))

    return translated


def running(*names, more=()):
    found = service()
    found["Spec"]["TaskTemplate"]["ContainerSpec"] |= {
        "Mounts": [{"Type": "volume", "Source": VOLUME, "Target": "/srv/public"}, *more],
        "Configs": [{"File": {"Name": f"/srv/public/{name}"}} for name in names],
    }
    return Snapshot([found], [task("old"), task("older", "shutdown")], frozenset(), NODES, NOW)


def test_a_renamed_file_leaves_before_the_release_and_its_new_name_before_a_rollback(file):
    earlier = [file("a", "old/b"), file("a", "first")]
    found = mount_points.of_release("shop", file("a", "c"), earlier, running("a", "old/b"))
    assert found == MountPoints({VOLUME: ["first", "old/b"]}, {VOLUME: ["c"]}, ["old"])


def test_an_interrupted_release_without_a_record_leaves_no_file(file):
    found = mount_points.of_release("shop", file("a"), [], running("a", "b"))
    assert found.leaving == {VOLUME: ["b"]}


def test_other_releases_have_no_work_on_the_nodes(file):
    earlier = [file("a"), file("a", "first")]
    inner = running("a", "ro/b", more=[{"Type": "tmpfs", "Target": "/srv/public/ro"}])
    assert mount_points.of_release("shop", file("a"), earlier, inner) == MountPoints()
    read_only = file("a", mount="./public:/srv/public:ro")
    assert mount_points.of_release("shop", read_only, earlier, running("a")) == MountPoints()


@pytest.mark.parametrize(
    ("path", "gone"),
    [
        ("a/b/empty", {"a/b/empty", "a/b"}),
        *(
            (path, set())
            for path in ("a/upload", "a", "missing/x", "a/upload/x", "link/empty", "link")
        ),
    ],
)
def test_a_node_removes_only_an_empty_file_and_its_empty_folders(tmp_path, path, gone):
    (tmp_path / "a/b").mkdir(parents=True)
    (tmp_path / "a/b/empty").touch()
    (tmp_path / "a/upload").write_text("data")
    (tmp_path / "link").symlink_to(tmp_path / "a/b")

    def paths():
        return {one.relative_to(tmp_path).as_posix() for one in tmp_path.rglob("*")}

    folder, before = str(tmp_path), paths()
    assert (remove_empty_file(folder, path, dry=True), paths()) == (bool(gone), before)
    assert (remove_empty_file(folder, path, dry=False), paths()) == (bool(gone), before - gone)
    assert not remove_empty_file(folder, path, dry=False)
