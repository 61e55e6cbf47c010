"""The backup has the files that tasks wrote outside their volumes, and the saved copies."""

import io
import json
import sqlite3
import tarfile
import time
from contextlib import closing
from pathlib import Path
from urllib.parse import unquote

import pytest

from tests.volume_backup.node import STACK, Node

DISPOSABLE = "monsterstack.swarm.disposable"


class TaskNode(Node):
    """A node with one task, whose writable layer is the folder `layer`."""

    def __init__(self):
        super().__init__()
        self.layer = self.root / "layer"
        self.layer.mkdir()
        self.labels = {
            STACK: "shop",
            "com.docker.swarm.service.name": "shop_web",
            "com.docker.swarm.task.id": "task",
            "com.docker.swarm.task.name": "shop_web.1.task",
        }
        self.containers.append({"Id": "c", "State": "running", "Created": 1, "Labels": self.labels})

    def write(self, name, text):
        (self.layer / name).parent.mkdir(parents=True, exist_ok=True)
        (self.layer / name).write_text(text)

    def respond(self, method, path, body):
        if path == "/containers/c/json":
            started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
            return {
                "Id": "c",
                "Created": started,
                "Config": {"Labels": self.labels},
                "State": {"Running": True, "StartedAt": started},
                "GraphDriver": {"Data": {"UpperDir": str(self.layer)}},
            }
        if not path.startswith("/containers/c/archive"):
            return super().respond(method, path, body)
        source, packed = self.layer / unquote(path.partition("=")[2]).lstrip("/"), io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as tar:
            tar.add(source, source.name)
        return packed.getvalue()

    def restored(self):
        """Return the folders of the last snapshot's saved copies, by their tasks."""
        (target := self.root / "restored").mkdir()
        root = Path(self.run("fetch", self.snapshots()[-1]["id"], str(target)).strip())
        manifests = root.glob("*/saved.json")
        return {json.loads(file.read_text())["task"]: file.parent / "files" for file in manifests}


@pytest.fixture
def node():
    with TaskNode() as made:
        made.install()
        yield made


def test_uploads_a_live_database_and_saved_copies_are_backed_up_and_drilled(node):
    node.write("app/media/1.txt", "one")
    node.write("root/.ssh/known_hosts", "key")
    saved = node.volume("shop_web.saved.old", Labels={"monsterstack.swarm.saved": "shop"})
    (saved / "files").mkdir()
    (saved / "files/2.txt").write_text("two")
    copy = {"stack": "shop", "service": "web", "task": "old", "container": "", "paths": []}
    (saved / "saved.json").write_text(json.dumps({**copy, "created": 1, "time": 2}))
    with closing(sqlite3.connect(node.layer / "app/db", isolation_level=None)) as database:
        database.executescript("PRAGMA journal_mode = WAL; CREATE TABLE t AS SELECT 'row'")
        assert "shop.container-data: backed up" in node.run("backup")
    copies = node.restored()
    assert (copies["task"] / "app/media/1.txt").read_text() == "one"
    assert (copies["task"] / "root/.ssh/known_hosts").read_text() == "key"
    assert (copies["old"] / "2.txt").read_text() == "two"
    assert not (copies["task"] / "app/db-wal").exists()
    with closing(sqlite3.connect(copies["task"] / "app/db")) as database:
        assert database.execute("SELECT * FROM t").fetchall() == [("row",)]
    assert "SQLite databases: 1" in node.run("drill")
    assert list(node.volumes) == ["shop_web.saved.old"]


def test_the_snapshots_are_pruned_and_expire_once_the_files_are_gone(node):
    node.services.append({"Spec": {"Labels": {STACK: "shop"}, "TaskTemplate": {}}})
    node.write("app/media/1.txt", "one")
    node.run("backup")
    node.run("backup")
    node.configure(keep_removed=0)
    node.run("prune")
    assert len(node.snapshots()) == 1
    node.containers.clear()
    node.run("backup")
    node.run("prune")
    assert node.snapshots() == []


def test_a_disposable_path_is_named_as_left_out(node):
    node.labels[DISPOSABLE] = "/app/media"
    node.write("app/media/1.txt", "one")
    assert "shop_web: left out: /app/media" in node.run("backup")
    assert node.snapshots() == []


def test_a_failed_scan_fails_the_backup(node):
    node.layer.rmdir()
    assert "may be in no backup" in node.run("backup", code=1)
