"""Every way out of a snapshot gives every kind of data whole, with the real restic and servers."""

import contextlib
import os
import subprocess
import sys

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.parts import PartError
from roles.volume_backup.files.swarm_backup import saved_copies
from tests.volume_backup.database_node import DatabaseNode
from tests.volume_backup.node import Node
from tests.volume_backup.test_sqlite import CRASH, create, query, quiet_site
from tests.volume_backup.ways import VOLUME, Ways

# Each kind of file, and what its application reads: a text, or the numbers of rows and of changes
# that were never committed.
FILES = {"upload": "a text", "closed.db": (0, 0), "idle.db": (100, 0), "crashed": (1, 0)}
ROOT = {"MONGO_INITDB_ROOT_USERNAME": "root", "MONGO_INITDB_ROOT_PASSWORD": "secret"}
POSTGRES = {"POSTGRES_USER": "root", "POSTGRES_PASSWORD": "secret", "POSTGRES_DB": "postgres"}
MYSQL = {"MYSQL_ROOT_PASSWORD": "secret"}
# Each kind of server: its image and options, its variables, and whether FILES lie beside its data.
SERVERS = {
    "PostgreSQL": (["postgres"], {**POSTGRES, "PGDATA": "/var/lib/postgresql"}, False),
    "PostgreSQL after pg_upgrade": (
        ["postgres:18"],
        {**POSTGRES, "PGDATA": "/var/lib/postgresql/18/docker"},
        True,
    ),
    "MariaDB": (["mariadbd"], MYSQL, False),
    "MySQL": (["mysqld"], MYSQL, False),
    "MongoDB": (["mongod", "--auth"], ROOT, False),
}
KINDS = [
    "files",
    *(
        pytest.param(kind, marks=[pytest.mark.extended, *[pytest.mark.slow] * (kind == "MySQL")])
        for kind in SERVERS
    ),
]
OLD_SERVER = "17/docker"


@contextlib.contextmanager
def idle_files(folder):
    """Write FILES, a day before the backup. The application of idle.db still has it open."""
    create(folder / "closed.db", "WAL", 1)
    (folder / "upload").write_text(FILES["upload"])
    subprocess.run([sys.executable, "-c", CRASH, create(folder / "crashed", rows=500)], check=True)
    with quiet_site(create(folder / "idle.db", "WAL", 1)):
        for file in folder.iterdir():
            os.utime(file, (1, 1))
        yield


def read(folder):
    """Read the files as their applications do. A journal would be a further entry."""
    rows = "SELECT (SELECT count(*) FROM done), sum(balance) FROM accounts"
    return {
        file.name: query(file, rows) if file.name in FILES.keys() - {"upload"} else file.read_text()
        for file in list(folder.iterdir())
    }


def notes(node, server, writes=False):
    if node.program == "mongod":
        if writes:
            server.mongo().admin.command("createUser", "root", pwd="secret", roles=["root"])
            server.mongo("root", "secret").shop.notes.insert_one({"_id": "first"})
        return server.mongo("root", "secret").shop.notes.distinct("_id")
    writing = "CREATE SCHEMA shop; CREATE TABLE shop.notes AS SELECT 'first' AS text;" * writes
    return server.sql(f"{writing} SELECT * FROM shop.notes", "root", "secret")


@pytest.fixture(scope="module", params=KINDS)
def node(request):
    """Its last snapshot has the idle databases with their journals, as in each quiet hour."""
    words, variables, has_files = SERVERS.get(request.param, (None, {}, True))
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(DatabaseNode(*words, **variables) if words else Node())
        node.has_server, node.has_files = bool(words), has_files
        if words:
            assert notes(node, node.database, writes=True) == ["first"]
        else:
            node.data, node.target = node.volume(VOLUME), "/data"
            node.install()
        if words and has_files:
            (node.data / OLD_SERVER / "global").mkdir(parents=True)
            (node.data / OLD_SERVER / "PG_VERSION").write_text("17\n")
            (node.data / OLD_SERVER / "global/pg_control").write_bytes(bytes(8192))
        if has_files:
            stack.enter_context(idle_files(node.data / "app"))
            node.run("backup")
        node.run("backup")
        listing = node.run("restic", "ls", "latest")
        assert ("idle.db-wal" in listing, "crashed-journal" in listing) == (has_files, has_files)
        node.last = node.snapshots()[-1]["id"]
        yield node


@pytest.fixture
def ways(node, tmp_path, monkeypatch):
    return Ways(node, node.target, node.last, tmp_path, monkeypatch)


@pytest.mark.parametrize("way", [Ways.restore, Ways.fill, Ways.load], ids=lambda way: way.__name__)
def test_a_whole_volume_has_all_files_and_rows(node, ways, way):
    root = way(ways)
    if node.has_files:
        assert read(root / "app") == FILES
    if node.has_server:
        assert notes(node, node.serve("restored", root)) == ["first"]
        node.running.pop("restored").stop()
        # Staging must not get the passwords in the older server's files.
        assert (root / OLD_SERVER).exists() == (node.has_files and way is not Ways.load)


@pytest.mark.parametrize("way", [Ways.download, Ways.restore_file], ids=lambda way: way.__name__)
def test_a_single_file_has_all_rows_and_no_part_of_a_database_comes_alone(node, ways, way):
    if node.has_files:
        (folder,) = {way(ways, f"{node.target}/app/{name}").parent for name in FILES}
        with pytest.raises(PartError, match=r"Name idle\.db, which"):
            way(ways, f"{node.target}/app/idle.db-wal")
        assert read(folder) == FILES
    if node.has_server:
        with pytest.raises(PartError, match=r"has a (dump|database)"):
            way(ways, f"{node.variables.get('PGDATA', node.target)}/file")


def test_a_downloaded_folder_or_dump_has_all_rows(node, ways):
    if node.has_files:
        assert read(ways.download(f"{node.target}/app")) == FILES
    if node.has_server:
        assert b"first" in ways.download("db").read_bytes()
        with pytest.raises(PartError, match="has a dump"):
            ways.download(node.target)


def test_the_drill_restores_the_same(node):
    proofs = ["is intact", "its dump loads" if node.has_server else f"files: {len(FILES)}"]
    proofs += ["SQLite databases: 3"] * node.has_files
    assert node.run("drill").strip().endswith("; ".join(proofs))


@pytest.mark.extended
def test_the_databases_in_a_saved_copy_return_whole(tmp_path, monkeypatch):
    copy = saved_copies.SavedCopy("shop", "web", "task", "container", 1, 2, ())
    with Node() as node:
        node.install()
        data = node.volume(copy.volume, stack="", Labels={saved_copies.LABEL: "shop"})
        copy.write(data)
        with idle_files(data / "files/app"):
            node.run("backup")
        (snapshot,) = node.snapshots()
        root = Ways(node, "/data", snapshot["id"], tmp_path, monkeypatch).fill()
    assert read(*root.glob("*/files/app")) == FILES
