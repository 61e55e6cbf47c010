"""Files and folders come out of real snapshots, by the application's paths."""

import json
import os
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    parts,
    restores,
    sqlite_files,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.parts import (
    PartError,
    Place,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import file_restore
from monsterstack.live import downloads
from tests.volume_backup.node import PROGRAM, Node

NAME = "crème [1] *.txt"
PLACES = [
    Place("shop_media", "/app/media", "web"),
    Place("shop_media", "/app/media", "worker"),
    Place("shop_cache", "/app/media/cache", "web"),
    Place("shop_redis", "/data", "redis"),
    Place("shop_minio", "/data", "minio"),
]


@pytest.mark.parametrize(
    ("path", "service", "expected"),
    [
        ("/app/media", "", ("shop_media", "")),
        ("/app//media/a/../b.png", "", ("shop_media", "b.png")),
        ("/app/media/cache/a", "web", ("shop_cache", "a")),
        ("/data/a/", "minio", ("shop_minio", "a")),
        ("/data/a", "", "-e service=minio or -e service=redis"),
        ("/app/media/../../etc/passwd", "", "is in no volume"),
        ("/app/media2", "", "is in no volume"),
    ],
)
def test_a_path_leads_to_the_one_volume_that_has_it(path, service, expected):
    if isinstance(expected, str):
        with pytest.raises(PartError, match=expected):
            parts.locate(PLACES, path, service)
    else:
        place, inner = parts.locate(PLACES, path, service)
        assert (place.volume, inner) == expected


@pytest.fixture(scope="module")
def backups():
    """Return the node's program and two snapshots, newest first. Only the older one has NAME."""
    with Node() as node:
        node.install()
        folder = node.volume("shop_media") / "2027"
        folder.mkdir()
        (folder / "kept").write_text("kept")
        (folder / "outside").symlink_to("/etc/passwd")
        (folder / NAME).write_text("deleted later")
        (folder / NAME).chmod(0o640)
        node.run("backup")
        (folder / NAME).unlink()
        node.run("restic", "check")  # the second snapshot gets a later second
        node.run("backup")

        def program(words):
            output = subprocess.check_output(
                [sys.executable, PROGRAM, *words], env=node.environment
            )
            yield from (output[at : at + 100] for at in range(0, len(output), 100))

        listed = {**json.loads(node.run("snapshots")), "founded": 0}
        sources = restores.sources_of(listed["snapshots"])
        yield program, parts.candidates("shop_media", sources, restores.request_of(listed, {}))


def test_a_deleted_file_comes_from_the_last_snapshot_that_has_it(backups):
    program, sources = backups
    part = parts.find(program, sources, f"2027/{NAME}")
    assert (part.source, part.entry.mode) == (sources[1], 0o640)
    assert b"".join(parts.contents(program, part.source.id, part.entry.path)) == b"deleted later"
    with pytest.raises(PartError, match="or an earlier one"):
        parts.find(program, sources, "2027/kep")


def test_a_folders_download_is_private_ignored_and_without_links_to_the_laptop(
    backups, tmp_path, monkeypatch
):
    program, sources = backups
    monkeypatch.chdir(tmp_path)
    part = parts.find(program, sources[1:], "", measures=True)
    target = downloads.place("shop", part.source.time, "app/media")
    for _time in range(2):
        pieces = parts.contents(program, part.source.id, part.entry.path)
        downloads.save_folder(target, pieces, part.size, part.entry.path)
    files = {str(file.relative_to(target)) for file in target.rglob("*")}
    assert (files, part.size) == ({"2027", "2027/kept", f"2027/{NAME}"}, 17)
    assert downloads.FOLDER.stat().st_mode & 0o777 == 0o700
    assert (downloads.FOLDER / ".gitignore").read_text() == "*\n"


def broken():
    yield b"half"
    raise PartError("the connection was lost")


def test_a_broken_or_oversized_download_leaves_no_file(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    target = downloads.place("shop", 0, "db.sql")
    with pytest.raises(PartError):
        downloads.save_file(target, broken(), 8)
    with pytest.raises(Exception, match="The download needs"):
        downloads.save_file(target, broken(), 2**60)
    assert not list(target.parent.iterdir())


@pytest.fixture
def restore(tmp_path):
    (tmp_path / "root").mkdir()

    def run(inner, download=lambda: [b"old"], dry=False):
        wanted = file_restore.Wanted(inner, 3, 0o640, (os.getuid(), os.getgid()))
        aside = partial(Path, tmp_path / "aside")
        outcome = file_restore.restore(tmp_path / "root", wanted, download, aside, dry)
        return outcome.changed, bool(outcome.kept)

    return run


def test_a_restored_file_sets_the_present_one_aside_and_a_repetition_changes_nothing(
    restore, tmp_path
):
    file = tmp_path / "root/a/b/file"
    assert (restore("a/b/file", dry=True), file.parent.exists()) == ((True, False), False)
    assert restore("a/b/file") == (True, False)
    file.write_text("new")
    assert restore("a/b/file") == (True, True)
    assert restore("a/b/file") == (False, False)
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("old", 0o640)
    assert (tmp_path / "aside/a/b/file").read_text() == "new"


@pytest.mark.parametrize(
    ("inner", "download"),
    [
        *((name, list) for name in ("link/file", "link")),
        *((name, lambda: [b"old"]) for name in ("index.db", "index.db-wal")),
        *(("file", download) for download in (broken, list)),
    ],
    ids=["through a link", "onto a link", "SQLite", "its WAL", "broken", "short"],
)
def test_a_rejected_restore_changes_no_file(restore, tmp_path, inner, download):
    (tmp_path / "host").mkdir()
    (tmp_path / "root/link").symlink_to(tmp_path / "host")
    (tmp_path / "root/index.db").write_bytes(sqlite_files.MAGIC)
    (tmp_path / "root/file").write_text("present")
    before = sorted(tmp_path.rglob("*"))
    with pytest.raises(PartError):
        restore(inner, download)
    assert (sorted(tmp_path.rglob("*")), (tmp_path / "root/file").read_text()) == (
        before,
        "present",
    )
