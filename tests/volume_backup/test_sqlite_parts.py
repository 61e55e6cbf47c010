"""A downloaded or restored SQLite database has all its commits, with the real restic and SQLite."""

import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import sys
import time
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import parts, restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import file_restore
from monsterstack.live import downloads
from tests.volume_backup.node import PROGRAM, Node
from tests.volume_backup.test_sqlite import CRASH, assert_consistent, create, query

DATABASES = ["wal.db", "hot.db"]


def crashed(path, mode):
    """Leave one commit and a part of the next transaction."""
    subprocess.run([sys.executable, "-c", CRASH, create(path, mode, 500)], check=True)


@pytest.fixture(scope="module")
def backups():
    """The first snapshot has consistent copies, and the second has the idle databases' files."""
    with Node() as node:
        node.install()
        data = node.volume("shop_data")
        crashed(data / "wal.db", "WAL")
        crashed(data / "hot.db", "DELETE")
        (data / "cipher.db").write_bytes(b"encrypted" * 512)
        shutil.copy(data / "wal.db-wal", data / "cipher.db-wal")
        (data / "duck").write_bytes(b"checksumDUCK")
        (data / "duck.wal").write_text("commits")
        (data / "travel").write_text("a text")
        (data / "travel-journal").write_text("another text")
        for file in data.iterdir():
            os.utime(file, (time.time() - 86400,) * 2)
        node.run("backup")
        time.sleep(1)  # the second snapshot gets a later second
        node.run("backup")

        def program(words):
            yield subprocess.check_output([sys.executable, PROGRAM, *words], env=node.environment)

        listed = {**json.loads(node.run("snapshots")), "founded": 0}
        sources = restores.sources_of(listed["snapshots"])
        idle, copied = parts.candidates("shop_data", sources, restores.request_of(listed, {}))
        yield SimpleNamespace(program=program, idle=idle, copied=copied)


@pytest.fixture
def download(backups, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(inner, snapshot="idle"):
        part = parts.find(backups.program, [getattr(backups, snapshot)], inner, measures=True)
        target = downloads.place("shop", 0, "data") / inner
        downloads.save_part(target, backups.program, part)
        return target, part

    return run


@pytest.mark.parametrize(
    ("name", "snapshot", "journals"),
    [("wal.db", "idle", ("-wal",)), ("hot.db", "idle", ("-journal",)), ("wal.db", "copied", ())],
)
def test_a_downloaded_database_is_one_file_with_its_commits(download, name, snapshot, journals):
    file, part = download(name, snapshot)
    assert (part.journals, file.stat().st_mode & 0o777) == (journals, 0o600)
    assert_consistent(file, 1)


def test_a_downloaded_folder_keeps_only_the_journals_that_sqlite_cannot_apply(download, capfd):
    folder, _part = download("")
    others = ["cipher.db", "cipher.db-wal", "duck", "duck.wal", "travel", "travel-journal"]
    assert sorted(os.listdir(folder)) == sorted([*DATABASES, *others])
    assert capfd.readouterr().err.count("with its journal") == 2
    for name in others:
        (folder / name).unlink()
    for name in DATABASES:
        assert_consistent(folder / name, 1)


@pytest.mark.parametrize(("name", "wal"), [("cipher.db", "cipher.db-wal"), ("duck", "duck.wal")])
def test_a_wal_that_sqlite_cannot_apply_comes_only_with_its_database(download, capfd, name, wal):
    file, _part = download(name)
    assert sorted(os.listdir(file.parent)) == [name, wal]
    assert f"Keep {name} with its journal" in capfd.readouterr().err
    with pytest.raises(parts.PartError, match=f"Name {name}, which"):
        download(wal)
    file.with_name(wal).unlink()  # its application has applied it
    assert wal not in os.listdir(download("")[0])


def test_an_edited_download_stays_and_a_deleted_ones_wal_is_not_applied(download, capfd):
    file, _part = download("wal.db")
    edit = "import os, sqlite3, sys; db = sqlite3.connect(sys.argv[1]); "
    edit += "db.executescript('DELETE FROM done'); os._exit(0)"
    subprocess.run([sys.executable, "-c", edit, file], check=True)
    download("wal.db")
    assert "is an earlier download" in capfd.readouterr().err
    assert Path(f"{file}-wal").stat().st_size
    file.unlink()
    download("wal.db")
    assert_consistent(file, 1)


@pytest.fixture
def restore(backups, tmp_path, monkeypatch):
    """Restore a file into the folder `root`, and return what the user reads."""
    monkeypatch.setattr(file_restore, "SCRATCH", tmp_path / "scratch")
    for name in ("root", "scratch"):
        (tmp_path / name).mkdir()

    def run(inner, dry=False):
        part = parts.find(backups.program, [backups.idle], inner)
        wanted = asdict(file_restore.Wanted(inner, part.size, 0o640, part.entry.owner))
        saved = part.entry.path, part.journals, wanted
        file = file_restore.Located("shop_data", "old", part.source.id, "S", *saved)
        with file_restore.fetched(backups.program, file) as found:
            outcome = file_restore.restore(
                tmp_path / "root", *found, lambda: tmp_path / "aside", dry
            )
        return "\n".join(outcome.lines("shop", inner, file, dry))

    yield run
    assert not os.listdir(tmp_path / "scratch")


@pytest.mark.parametrize("name", DATABASES)
def test_a_deleted_database_returns_with_its_commits_once(restore, tmp_path, name):
    (file_restore.SCRATCH / f"{file_restore.UNFINISHED}-of-a-killed-run").mkdir()
    assert "playbooks/restart.yml -e stack=shop" in restore(name)
    assert "is already as in" in restore(name)
    assert_consistent(tmp_path / "root" / name, 1)


@pytest.mark.parametrize("is_emptied", [False, True], ids=["deleted", "emptied"])
def test_the_wal_of_a_lost_database_is_set_aside_while_a_task_has_it_open(
    restore, tmp_path, is_emptied
):
    file = create(tmp_path / "root/wal.db", "WAL", 5)
    with contextlib.closing(sqlite3.connect(file)) as task:
        task.executescript("DROP TABLE done")
        file.unlink()
        if is_emptied:
            file.touch()
        lost = sorted(os.listdir(file.parent))
        assert "wal.db-wal would be kept" in restore("wal.db", dry=True)
        assert sorted(os.listdir(file.parent)) == lost
        restore("wal.db")
    assert sorted(os.listdir(tmp_path / "aside")) == lost
    assert_consistent(file, 1)


@pytest.mark.parametrize("inner", ["wal.db", "wal.db-wal", "wal.db-shm", "cipher.db", "duck"])
def test_no_restore_touches_an_open_database_or_leaves_a_journal_out(restore, tmp_path, inner):
    file = create(tmp_path / "root/wal.db", "WAL", 5)
    with contextlib.closing(sqlite3.connect(file)) as task:
        task.executescript("INSERT INTO done VALUES (7)")
        with pytest.raises(parts.PartError, match=r"Restore its volume|Name wal\.db, which"):
            restore(inner)
        assert sorted(os.listdir(file.parent)) == ["wal.db", "wal.db-shm", "wal.db-wal"]
    assert query(file, "SELECT * FROM done") == (7,)


def test_no_file_replaces_a_duckdb_database(restore, tmp_path):
    present = {"travel": b"checksumDUCK", "travel.wal": b"commits"}
    for name, content in present.items():
        (tmp_path / "root" / name).write_bytes(content)
    with pytest.raises(parts.PartError, match="travel is a database"):
        restore("travel")
    assert {file.name: file.read_bytes() for file in (tmp_path / "root").iterdir()} == present


def test_a_file_that_is_only_named_like_a_journal_is_an_ordinary_file(restore, tmp_path):
    (tmp_path / "root/travel-journal").write_text("edited")
    assert restore("travel") == "travel is restored from S."
    assert (tmp_path / "root/travel-journal").read_text() == "edited"
    assert "is kept" in restore("travel-journal")
