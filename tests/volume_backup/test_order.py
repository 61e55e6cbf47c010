"""Databases are saved before files, and one that gets no dump is reported."""

import json
import platform
import time

import pytest

from roles.volume_backup.files.swarm_backup import order, unproven
from roles.volume_backup.files.swarm_backup.repository import TAG, Snapshot
from tests.volume_backup.node import Node
from tests.volume_backup.test_sqlite import create

NOW, DAY = 10**6, 86400


def snapshot(age, node="w1", stack="shop", took=40):
    tags = {order.BEGAN: str(NOW - age - took)} if took else {}
    return Snapshot("a", NOW - age, "shop_db", stack, node, node, "/db", 1, tags=tags)


WAITS = {
    "last night's database": ([snapshot(DAY)], 40),
    "one that is saved already": ([snapshot(DAY), snapshot(-5)], 0),
    "files": ([snapshot(DAY, took=0)], 0),
    "this node's": ([snapshot(DAY, node="m1")], 0),
    "another stack's": ([snapshot(DAY, stack="blog")], 0),
    "a dead node's": ([snapshot(3 * DAY)], 0),
}


@pytest.mark.parametrize(("snapshots", "seconds"), WAITS.values(), ids=WAITS)
def test_files_wait_only_for_their_stacks_due_databases_on_other_nodes(snapshots, seconds):
    assert order.patience(snapshots, "shop", "m1", NOW, 2 * DAY) == seconds


@pytest.fixture
def node():
    with Node(skew=0) as one:
        (one.volume("shop_assets") / "photo").write_text("photo")
        one.container("shop_assets", "shop_web")
        one.install()
        yield one


def saved(node):
    """Return the volumes in the order of their snapshots."""
    listed = json.loads(node.run("restic", "snapshots", "--json", f"--tag={TAG}"))
    tags = [tag for one in sorted(listed, key=lambda one: one["time"]) for tag in one["tags"]]
    return [tag.removeprefix("volume=") for tag in tags if tag.startswith("volume=")]


@pytest.mark.extended
def test_databases_and_dumps_are_saved_before_the_files(node):
    create(node.volume("shop_rows") / "db", rows=1)
    node.volume("shop_dump")
    node.container("shop_dump")
    node.hooks("shop_dump", before="true")
    node.run("backup")
    assert saved(node) == ["shop_dump", "shop_rows", "shop_assets"]


@pytest.mark.extended
def test_files_follow_the_database_of_another_node(node):
    def other_node_saves(took):
        tags = f"{TAG},stack=shop,volume=shop_db,used=1,began={int(time.time()) - took}"
        host = f"not-{platform.node()}"
        node.run("restic", "backup", "--host", host, "--tag", tags, str(node.root / "etc"))

    other_node_saves(took=100)
    time.sleep(1)
    with node.start("backup") as job:
        time.sleep(8)
        other_node_saves(took=0)
        assert "no new snapshot" not in job.communicate(timeout=120)[0]
    assert saved(node) == ["shop_db", "shop_db", "shop_assets"]
    assert "no new snapshot" in node.run("backup")
    assert saved(node)[-1] == "shop_assets"


def leveldb(folder):
    folder.mkdir()
    (folder / "CURRENT").write_text("MANIFEST-000002\n")
    (folder / "000003.log").write_text("a row")
    return folder


def test_databases_are_known_by_their_content_and_a_write_changes_their_fingerprint(tmp_path):
    folder = leveldb(tmp_path / "index")
    create(tmp_path / "rows", rows=1)
    (tmp_path / "dump.rdb").write_text("REDIS0011")
    (tmp_path / "CURRENT").write_text("no database")
    kinds = unproven.databases_below(tmp_path)
    assert len(kinds) == 3
    assert unproven.at_risk(kinds) == {folder: "LevelDB or RocksDB"}
    before = unproven.fingerprint([folder])
    (tmp_path / "upload").write_text("beside it")
    assert unproven.fingerprint([folder]) == before
    (folder / "000003.log").write_text("two rows")
    assert unproven.fingerprint([folder]) != before


@pytest.mark.extended
def test_a_database_without_a_dump_is_unproven_while_it_runs_without_a_before_command(node):
    leveldb(node.volume("shop_index") / "data")
    assert "unproven" not in node.run("backup")
    node.container("shop_index")
    assert "shop_index: unproven: a running database (LevelDB or RocksDB)" in node.run("backup")
    assert "unproven" in node.run("drill")
    node.hooks("shop_index", before="true")
    assert "unproven" not in node.run("backup")
    assert (node.root / "var/lib/swarm-backup/unproven.json").read_text() == "[]"
