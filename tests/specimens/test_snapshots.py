"""The nightly backups of earlier versions are listed, chosen and restored, with the real restic."""

import sqlite3
import tempfile
from contextlib import closing
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from tests.specimens.files import content, loaded, unpacked
from tests.volume_backup.database_node import DatabaseNode
from tests.volume_backup.node import Node


def snapshots(node, number):
    """Point a node to a specimen's repository, and list that."""
    repository = unpacked(number, "restic.tar.gz", node.root / "specimen")
    node.configure(repository=str(repository))
    return node.snapshots()


def chosen(listed):
    """Return the snapshot that volume_restore.yml gives the volume shop_data in a new swarm."""
    swarm = loaded(7, "swarm.json")
    plan = restores.plan_from_results(
        {"stack": "shop", "stamp": "now", "cluster": "new", "joined": 2**32, "founded": 2**32},
        restores.mounted(swarm["services"], [], swarm["nodes"]),
        {"w1": {"hostname": listed[0]["host"], "swarm": {"node_id": "id-w1"}}},
        {"w1": {"volumes": {}}},
        listed,
        [],
    )
    assert plan["errors"] == []
    (volume,) = plan["hosts"]["w1"]
    return volume["source"]


def fetched(node, snapshot_id):
    return Path(node.run("fetch", snapshot_id, tempfile.mkdtemp(dir=node.root)).strip())


def test_the_newest_snapshot_without_a_cluster_returns_its_files():
    with Node() as node:
        listed = snapshots(node, 3)
        assert [(entry["stack"], entry["cluster"]) for entry in listed] == [("shop", "")] * 2
        volume = fetched(node, chosen(listed))
        files = {"uploads/café.txt": "newer\n", "latest": Path("uploads/café.txt")}
        assert content(volume) == files
        assert (volume / "uploads/café.txt").stat().st_mode & 0o777 == 0o640


def test_a_dump_returns_as_a_server_with_its_rows_and_roles():
    login = {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": "made-up"}
    with DatabaseNode("postgres", PGDATA="/var/lib/postgresql/data", **login) as node:
        (snapshot,) = snapshots(node, 6)
        assert snapshot["dump"]
        volume = fetched(node, snapshot["id"])
        query = "TABLE notes; SELECT usename FROM pg_user ORDER BY 1"
        rows = node.serve("restored", volume).sql(query, *login.values())
        assert rows == ["dumped", "clerk", "shop"]
        assert (volume / "beside.txt").read_text() == "beside the data directory\n"


def test_a_snapshot_keeps_its_cluster_and_the_rows_of_an_open_sqlite_database():
    with Node() as node:
        listed = snapshots(node, 7)
        assert [entry["cluster"] for entry in listed] == ["clusterofthespecimen"]
        with closing(sqlite3.connect(fetched(node, chosen(listed)) / "db.sqlite3")) as database:
            assert database.execute("SELECT * FROM notes").fetchall() == [("in the WAL",)]
