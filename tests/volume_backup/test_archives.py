"""An archive has dumps in place of running databases' files, with the real servers."""

import tarfile
from types import SimpleNamespace

import pytest

from plugins.module_utils.backup import archive_dumps
from plugins.module_utils.backup.tar_files import DUMP_FOLDER, ArchiveError, pack
from plugins.module_utils.volumes.packing import Packer
from plugins.plugin_utils.backup.zipped_program import zipped_program
from tests.volume_backup.database_node import DatabaseNode
from tests.volume_backup.node import Node
from tests.volume_backup.test_sqlite import assert_consistent, create, writing

pytestmark = pytest.mark.extended
HOME, OWNER = "/var/lib/postgresql", ("postgres", "secret")


def archived(node, monkeypatch):
    """Pack the volume shop_db on a node without nightly backups. Return its entry and warnings."""
    monkeypatch.setenv("SWARM_BACKUP_ROOT", str(node.root))
    (node.root / "etc/swarm-backup/config.json").unlink(missing_ok=True)
    responses = {"/containers/json": node.containers, "/volumes/shop_db": node.volumes["shop_db"]}
    engine = SimpleNamespace(get=lambda path, **_query: responses[path])
    packer = Packer(engine, node.root, zipped_program())
    [entry] = packer.pack_all([{"name": "shop_db", "service": "", "before": [], "after": []}])
    assert list(node.volumes) == ["shop_db"]
    assert not (node.root / "substitutes").exists()
    return entry, packer.warnings


def members(node):
    with tarfile.open(node.root / "shop_db.tar") as tar:
        return " ".join(tar.getnames())


def unpacked(node):
    (root := node.root / "unpacked").mkdir()
    archive_dumps.unpack(zipped_program(), "shop_db", node.root / "shop_db.tar", root)
    assert list(node.root.glob("unpacked*")) == [root]
    return root


def postgres(data):
    node = DatabaseNode("postgres", PGDATA=data, POSTGRES_USER=OWNER[0], POSTGRES_PASSWORD=OWNER[1])
    node.database.sql("CREATE TABLE notes AS SELECT 'first' AS text", *OWNER)
    return node


@pytest.mark.parametrize("data", [HOME, f"{HOME}/17/docker"])
def test_a_dump_is_loaded_on_a_new_node_that_first_pulls_the_image(monkeypatch, data):
    with postgres(data) as node:
        (node.data / "beside").write_text("kept")
        entry, warnings = archived(node, monkeypatch)
        assert (entry["dump"], warnings) == (True, [])
        assert f"{DUMP_FOLDER}/dump.sql" in members(node)
        assert "pg_control" not in members(node)

        node.running.pop("shop_db").stop()
        node.containers.clear()
        node.has_image = False
        (node.root / "var/lib/swarm-backup/servers.json").unlink()
        (docker := node.root / "docker").write_text(f'#!/bin/sh\necho "$@" >{node.root}/pulled')
        docker.chmod(0o755)
        monkeypatch.setenv("PATH", str(node.root), prepend=":")
        root = unpacked(node)
        assert (node.root / "pulled").read_text() == "pull --quiet db\n"
        assert node.serve("restored", root).sql("TABLE notes", *OWNER) == ["first"]
        assert (root / "beside").read_text() == "kept"
        assert not (root / DUMP_FOLDER).exists()


def test_a_database_with_a_private_image_is_restored_without_that_image(monkeypatch):
    with postgres(HOME) as node:
        node.is_public = False
        assert "dump" not in archived(node, monkeypatch)[0]
        assert "postmaster.pid" not in members(node)
        node.loaders.clear()
        assert node.serve("restored", unpacked(node)).sql("TABLE notes", *OWNER) == ["first"]
        assert not node.loaders


def test_a_dump_that_does_not_load_fails_the_archive_of_a_changing_volume(monkeypatch):
    with postgres(HOME) as node:
        node.damage = lambda output: output.replace(b"CREATE TABLE", b"CREATE FABLE")
        monkeypatch.setattr("plugins.module_utils.backup.tar_files.pack", pack_and_write)
        with pytest.raises(ArchiveError, match=r"FABLE.*changed during"):
            archived(node, monkeypatch)


def pack_and_write(source, *arguments):
    (source / "busy").touch()
    return pack(source, *arguments)


def test_a_sqlite_database_is_consistent_and_causes_no_warning_while_it_is_written(monkeypatch):
    with Node() as node:
        live = create(node.volume("shop_db") / "inner/db", "WAL")
        node.container("shop_db")
        with writing(live, "-- reconnect") as acknowledged:
            before = acknowledged()
            assert archived(node, monkeypatch)[1] == []
        assert_consistent(unpacked(node) / "inner/db", before)


def test_a_volumes_own_files_never_pass_for_a_dump():
    with Node() as node:
        (planted := node.volume("shop_db") / DUMP_FOLDER).mkdir()
        pack(planted.parent, node.root / "shop_db.tar")
        assert (unpacked(node) / DUMP_FOLDER).is_dir()
