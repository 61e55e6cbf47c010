"""MongoDB is dumped, drilled and restored, with the real server, its tools and the real restic."""

import json

import pytest

from tests.volume_backup.database_node import DatabaseNode

pytestmark = pytest.mark.extended
PASSWORD = "a $ecret; of #1"
ROOT = {"MONGO_INITDB_ROOT_USERNAME": "root", "MONGO_INITDB_ROOT_PASSWORD": PASSWORD}


def test_mongodb_returns_with_its_documents_indexes_and_accounts():
    with DatabaseNode("mongod", "--auth", "--directoryperdb", **ROOT) as node:
        node.database.mongo().admin.command("createUser", "root", pwd=PASSWORD, roles=["root"])
        shop = node.database.mongo("root", PASSWORD).shop
        shop.command("createUser", "clerk", pwd="own", roles=["read"])
        shop.notes.insert_many([{"_id": number, "text": f"🙂{number}"} for number in range(100)])
        shop.notes.create_index("text", unique=True)
        shop.command("collMod", "notes", validator={"added_later": {"$exists": True}})
        (node.data / "keyfile").write_text("kept")
        assert "with a dump of shop_db, which loads" in node.run("backup")
        shop.notes.insert_one({"_id": 100, "added_later": True})
        assert node.run("backup").strip() == "shop_db: backed up, with a dump of shop_db"
        assert "WiredTiger" not in node.run("restic", "ls", "latest")
        assert "its dump loads" in node.run("drill")
        assert not [one for one in node.commands if PASSWORD in str(one["Cmd"])]

        server = node.restored()
        notes = server.mongo("clerk", "own", "shop").shop.notes
        assert list(notes.find().sort("_id")) == list(shop.notes.find().sort("_id"))
        assert notes.index_information()["text_1"]["unique"]
        assert "shop" in server.mongo("root", PASSWORD).list_database_names()
        assert (server.mounts["/data/db"] / "keyfile").read_text() == "kept"

        node.damage = lambda output: output[: output.index("🙂50".encode())]
        assert "ends before" in node.run("backup", code=1)
        node.variables["MONGO_INITDB_ROOT_PASSWORD"] = "wrong"
        assert "MONGO_INITDB_ROOT_PASSWORD" in node.run("backup", code=1)
        assert len(node.snapshots()) == 2


def test_a_server_without_accounts_is_dumped_and_a_new_index_is_loaded():
    with DatabaseNode("mongod") as node:
        notes = node.database.mongo().shop.notes
        notes.insert_one({"text": "first"})
        node.run("backup")
        notes.create_index("text")
        assert "which loads" in node.run("backup")


def test_a_member_of_a_replica_set_is_copied_and_reported_as_unproven():
    with DatabaseNode("mongod", "--replSet=one") as node:
        node.database.mongo().admin.command("replSetInitiate")
        assert "shop_db: unproven: a running database (MongoDB)" in node.run("backup")
        assert [(one["dump"], one["unproven"]) for one in node.snapshots()] == [("", "MongoDB")]
        assert "unproven" in node.run("drill")
        assert json.loads((node.root / "var/lib/swarm-backup/unproven.json").read_text())
