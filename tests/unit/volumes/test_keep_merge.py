"""`volume keep` on a node: the listings, the conflicts, and the merge into a volume."""

import io
import os
import shutil
import tarfile
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_copy,
    keep_choice,
    keep_merge,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_model import (
    Merge,
    Part,
)

SQLITE = "SQLite format 3\0"
LEVELDB = "MANIFEST-000001\n"


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


class Engine:
    """Containers whose files are in folders, and the volumes of their node."""

    def __init__(self, folder):
        self.containers, self.volumes = folder / "containers", folder / "volumes"
        self.mounts, self.breaks = [], False

    def files(self, pattern):
        folders = self.volumes.glob(f"{pattern}/_data")
        files = ((data, file) for data in folders for file in data.rglob("*") if file.is_file())
        return {str(file.relative_to(data)): file.read_text() for data, file in files}

    def find(self, path):
        name = path.rpartition("/")[2]
        data = self.volumes / name / "_data"
        return {"Name": name, "Mountpoint": str(data)} if data.exists() else None

    def get(self, path, **_query):
        if path == "/volumes":
            return {"Volumes": [self.find(volume.name) for volume in self.volumes.glob("*")]}
        if path.startswith("/volumes/"):
            return self.find(path)
        if path == "/containers/json":
            return []
        mounts = [{"Destination": point} for point in self.mounts]
        return {"Id": path.split("/")[2], "Created": "2020-01-01T00:00:00Z", "Mounts": mounts}

    def post(self, _path, body):
        (self.volumes / body["Name"] / "_data").mkdir(parents=True, exist_ok=True)
        return self.find(body["Name"])

    def delete(self, path):
        shutil.rmtree(self.volumes / path.rpartition("/")[2])

    def stream(self, path, query, _seconds):
        source = self.containers / path.split("/")[2] / query["path"].lstrip("/")
        if not source.exists():
            raise EngineError(404, "Could not find the file")
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as tar:
            tar.add(source, source.name)
        yield packed.getvalue()[:700]
        if self.breaks:
            raise EngineError(0, "the response of the Docker Engine broke off")
        yield packed.getvalue()[700:]

    def merge_of(self, task, saved, present, entries=()):
        """Fill /app/media of a task, of a saved copy and of the volume."""
        write(self.containers / "c/app/media", task)
        copy = self.post("", {"Name": "shop_web.saved.copy"})["Mountpoint"]
        write(Path(copy, "files/app/media"), saved)
        write(Path(self.post("", {"Name": "media"})["Mountpoint"]), present)
        parts = [
            Part("task", "m1", "c", "", "/app/media", entries),
            Part("copy", "m1", "", copy, "/app/media", entries),
        ]
        return Merge("media", "m1", parts, ["volume", "task", "copy"], has_files=True)

    def run(self, merge):
        keep_merge.export(self, merge, "m1")
        lines = keep_merge.fill(self, "shop", merge)
        keep_merge.clean_up(self, [merge], "m1")
        return lines


@pytest.fixture
def engine(tmp_path):
    return Engine(tmp_path)


def conflicts(engine, merge):
    disputes = keep_choice.disputes_of(merge, keep_merge.listings_of(engine, merge, "m1"))
    return [path for dispute in disputes for path in dispute.paths]


def test_different_and_identical_files_of_all_sources_come_together(engine):
    same = {"a/same": "x"}
    merge = engine.merge_of({"a/1": "1", **same}, {"a/2": "2", **same}, {"3": "3", **same})
    assert conflicts(engine, merge) == []
    assert engine.run(merge) == []
    assert engine.files("media") == {"a/1": "1", "a/2": "2", "3": "3", **same}
    assert [volume.name for volume in engine.volumes.iterdir()] == ["media"]
    assert keep_merge.read_mark(engine.find("media")).merged == {"task": ["/app/media"]}


def test_an_ended_task_is_merged_from_its_copy_once_swarm_has_deleted_it(engine):
    engine.merge_of({}, {"1": "1"}, {})
    part = Part("task", "m1", "gone", "", "/app/media", copy_volume="shop_web.saved.copy")
    engine.run(Merge("media", "m1", [part], ["volume", "task"]))
    assert engine.files("*") == {"1": "1"}


VERSIONS = {
    "a file": ({"a": "1"}, {"a": "2"}, "a"),
    "a file and a folder": ({"a": "1"}, {"a/b/c": "2", "a/d": "3"}, "a"),
    "only the journal differs": ({"db": SQLITE}, {"db": SQLITE, "db-wal": "rows"}, "db"),
    "two journals": (
        {"db": f"{SQLITE}1", "db-journal": "1"},
        {"db": f"{SQLITE}2", "db-wal": "2", "db-shm": "2"},
        "db",
    ),
    "a database's folder": (
        {"db/CURRENT": LEVELDB, "db/1.ldb": "1"},
        {"db/CURRENT": LEVELDB, "db/2.ldb": "2"},
        "db",
    ),
    "the whole volume": (
        {"CURRENT": LEVELDB, "1.ldb": "1"},
        {"CURRENT": LEVELDB, "2.ldb": "2"},
        "",
    ),
}


@pytest.mark.parametrize("loser", ["copy", "volume"])
@pytest.mark.parametrize("is_swapped", [False, True])
@pytest.mark.parametrize(("wins", "loses", "unit"), VERSIONS.values(), ids=VERSIONS)
def test_the_losing_version_is_set_aside_whole(engine, wins, loses, unit, is_swapped, loser):
    wins, loses = (loses, wins) if is_swapped else (wins, loses)
    merge = engine.merge_of(wins, *((loses, {}) if loser == "copy" else ({}, loses)))
    assert conflicts(engine, merge) == [unit]
    (line,) = engine.run(keep_choice.decided(merge, ["task"]))
    assert engine.files("media") == wins
    assert engine.files("media.conflicts.*") == {f"{loser}/{k}": text for k, text in loses.items()}
    assert "media.conflicts." in line


def test_a_databases_index_is_no_conflict(engine):
    merge = engine.merge_of({"db": SQLITE, "db-shm": "1"}, {"db": SQLITE, "db-shm": "2"}, {})
    assert conflicts(engine, merge) == []


def test_a_file_among_the_sources_takes_its_journal_and_nothing_else(engine):
    database = {"db": SQLITE, "db-wal": "rows"}
    merge = engine.merge_of({**database, "a.py": ""}, database, {"other": "1"}, ["/app/media/db"])
    assert conflicts(engine, merge) == []
    engine.run(merge)
    assert engine.files("media") == {**database, "other": "1"}


def test_a_link_in_the_volume_is_not_followed(engine, tmp_path):
    merge = engine.merge_of({"a/1": "1"}, {}, {})
    (outside := tmp_path / "outside").mkdir()
    (engine.volumes / "media/_data/a").symlink_to(outside)
    engine.run(keep_choice.decided(merge, ["task"]))
    assert (engine.files("media"), list(outside.iterdir())) == ({"a/1": "1"}, [])


def test_a_merge_keeps_owners_and_modes_and_leaves_inner_mounts_out(engine):
    merge = engine.merge_of({"a/1": "1", "key": "a secret"}, {}, {})
    engine.mounts = ["/app/media/key"]
    owner = 1234 if os.geteuid() == 0 else os.geteuid()
    os.chown(engine.containers / "c/app/media/a", owner, -1)
    (engine.containers / "c/app/media/a").chmod(0o750)
    engine.run(merge)
    status = (engine.volumes / "media/_data/a").stat()
    assert (status.st_uid, status.st_mode & 0o777) == (owner, 0o750)
    assert engine.files("media") == {"a/1": "1"}


def test_a_broken_copy_changes_no_source_and_can_be_repeated(engine):
    merge = engine.merge_of({"1": "1"}, {"2": "2"}, {"3": "3"})
    engine.breaks = True
    with pytest.raises((OSError, EngineError)):
        engine.run(merge)
    assert engine.files("media") == {"3": "3"}
    engine.breaks = False
    engine.run(merge)
    assert engine.files("media") == {"1": "1", "2": "2", "3": "3"}


@pytest.mark.parametrize(
    ("name", "text", "is_of_image", "expected"),
    [
        ("views.py", "", True, True),
        ("server", "\x7fELF", True, True),
        ("default.png", "PNG", True, False),
        ("uploaded.py", "", False, False),
    ],
)
def test_only_programs_of_the_image_count_as_code(engine, name, text, is_of_image, expected):
    write(engine.containers / "c/app/media", {name: text})
    if is_of_image:
        os.utime(engine.containers / "c/app/media" / name, (0, 0))
    files = container_copy.files_of(engine, engine.get("/containers/c/json"))
    assert files.has_code("/app/media") == expected
