"""Formats 3, 6 and 7: run the nightly backup with restic, on that commit's stand-in for a node."""

import sqlite3
import subprocess
import sys
from pathlib import Path

from tests.volume_backup.node import Node

TARGET = Path(sys.argv[1])


def keep(node):
    tar = ["tar", "-czf", TARGET / "restic.tar.gz", "-C", node.root / "repository", "."]
    subprocess.run(tar, check=True)


def files():
    with Node() as node:
        folder = node.volume("shop_data")
        node.container("shop_data")
        node.install_with_real_key()
        (folder / "uploads").mkdir()
        (folder / "latest").symlink_to("uploads/café.txt")
        for text in ("older\n", "newer\n"):
            (folder / "uploads/café.txt").write_text(text)
            (folder / "uploads/café.txt").chmod(0o640)
            node.run("backup")
        keep(node)


def dump():
    from tests.volume_backup.database_node import DatabaseNode

    login = {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": "made-up"}
    with DatabaseNode("postgres", PGDATA="/var/lib/postgresql/data", **login) as node:
        script = "CREATE TABLE notes AS SELECT 'dumped' AS note; CREATE USER clerk"
        node.database.sql(script, *login.values())
        (node.data / "beside.txt").write_text("beside the data directory\n")
        print(node.run("backup"))
        keep(node)


def open_sqlite():
    class SwarmNode(Node):
        def respond(self, method, path, body):
            if path == "/info":
                cluster = {"ID": "clusterofthespecimen", "CreatedAt": "2020-01-01T00:00:00Z"}
                return {"Swarm": {"LocalNodeState": "active", "Cluster": cluster}}
            return super().respond(method, path, body)

    with SwarmNode() as node:
        folder = node.volume("shop_data")
        node.container("shop_data")
        node.install_with_real_key()
        database = sqlite3.connect(folder / "db.sqlite3", isolation_level=None)
        database.executescript(
            "PRAGMA journal_mode = WAL; CREATE TABLE notes AS SELECT 'in the WAL'"
        )
        print(node.run("backup"), node.snapshots())
        keep(node)


{"format-3": files, "format-6": dump, "format-7": open_sqlite}[TARGET.name]()
