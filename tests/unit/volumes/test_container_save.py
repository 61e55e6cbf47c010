"""A saved copy has a task's data with its owners, and a failed one harms nothing."""

import io
import os
import shutil
import tarfile
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.action._container_save import saved_line
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_writes,
    saved_copies,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_save import (
    Outcome,
    Selection,
    save_all,
)

VOLUME = "shop_web.saved.t1"
SQLITE = "SQLite format 3\0".ljust(4096, "\0")
FILES = {
    "app/media/a/1.txt": "one",
    "app/media/2.txt": "two",
    "app/db": SQLITE,
    "app/db-wal": "log",
}


class Engine:
    """One running task that has written FILES beside its image's code, and its node's volumes."""

    def __init__(self, folder):
        self.folder, self.calls, self.breaks, self.labels = folder, [], False, {}
        self.write({"app/main.py": "code"}, "lower")
        os.utime(folder / "lower/app/main.py", (0, 0))
        self.write(FILES)
        labels = {
            container_writes.STACK: "shop",
            container_writes.SERVICE: "shop_web",
            container_writes.TASK: "t1",
        }
        started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600))
        layers = {"UpperDir": f"{folder}/upper", "LowerDir": f"{folder}/lower"}
        self.responses = {
            "/info": {"DockerRootDir": str(folder)},
            "/containers/json": [{"Id": "c", "Labels": labels}],
            "/containers/c/json": {
                "Id": "c",
                "Created": started,
                "State": {"StartedAt": started, "Running": True, "Paused": False},
                "Config": {"Labels": labels},
                "GraphDriver": {"Data": layers},
            },
        }

    def write(self, files, layer="upper"):
        for name, text in files.items():
            file = self.folder / layer / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)

    @property
    def volume(self):
        return {"Mountpoint": f"{self.folder}/{VOLUME}/_data", "Labels": self.labels}

    def saved(self):
        root = saved_copies.files_of(self.volume)
        return {str(f.relative_to(root)): f.read_text() for f in root.rglob("*") if f.is_file()}

    def volumes(self):
        folders = sorted(self.folder.glob("*/_data"))
        return [{**self.volume, "Name": one.parent.name, "Mountpoint": str(one)} for one in folders]

    def get(self, path, **_query):
        if path == "/volumes":
            return {"Volumes": self.volumes()}
        return self.responses.get(path)

    find = get

    def post(self, path, body):
        if not body:
            return self.calls.append(path.rpartition("/")[2])
        (self.folder / body["Name"] / "_data").mkdir(parents=True, exist_ok=True)
        self.labels = body["Labels"]
        return {**self.volume, "Mountpoint": f"{self.folder}/{body['Name']}/_data"}

    def delete(self, path):
        shutil.rmtree(self.folder / path.rpartition("/")[2])

    def stream(self, _path, query, _seconds):
        layers = (self.folder / f"{layer}{query['path']}" for layer in ("upper", "lower"))
        if not (sources := list(filter(Path.exists, layers))):
            raise EngineError(404, "Could not find the file")
        if self.breaks and self.calls[-1:] == ["pause"]:
            raise EngineError(0, "the response of the Docker Engine broke off")
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as tar:
            for source in sources:
                tar.add(source, source.name)
        yield packed.getvalue()


@pytest.fixture
def engine(tmp_path):
    return Engine(tmp_path)


def test_a_copy_has_the_data_with_its_owners_and_no_code(engine):
    owner = 1234 if os.geteuid() == 0 else os.geteuid()
    os.chown(engine.folder / "upper/app/media/2.txt", owner, -1)
    (outcome,) = save_all(engine, Selection(), dry=False)
    assert (outcome.volume, outcome.failure) == (VOLUME, "")
    assert engine.saved() == FILES
    assert Path(outcome.folder, "app/media/2.txt").stat().st_uid == owner
    assert engine.calls == ["pause", "unpause"]
    copy = saved_copies.read(engine.volume)
    assert (copy.stack, copy.service, copy.task) == ("shop", "web", "t1")
    assert {(one.path, one.is_loose) for one in copy.paths} == {
        ("/app/db", True),
        ("/app/media", False),
    }


def test_a_later_copy_replaces_the_earlier_one_and_its_journal(engine):
    save_all(engine, Selection(), dry=False)
    (engine.folder / "upper/app/db-wal").unlink()
    save_all(engine, Selection(), dry=False)
    assert engine.saved().keys() == FILES.keys() - {"app/db-wal"}


@pytest.mark.parametrize("has_earlier_copy", [False, True])
def test_a_broken_copy_resumes_the_task_and_leaves_only_the_earlier_copy(engine, has_earlier_copy):
    if has_earlier_copy:
        save_all(engine, Selection(), dry=False)
    engine.breaks = True
    (outcome,) = save_all(engine, Selection(), dry=False)
    assert (outcome.volume, engine.calls[-1]) == ("", "unpause")
    assert "broke off" in outcome.failure
    assert engine.saved() == (FILES if has_earlier_copy else {})
    assert (engine.folder / VOLUME).exists() == has_earlier_copy


def test_a_full_disk_gets_no_copy(engine, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda _folder: SimpleNamespace(free=2**20))
    (outcome,) = save_all(engine, Selection(), dry=False)
    assert (outcome.volume, engine.calls) == ("", [])
    assert "1 MiB free" in outcome.failure
    assert not (engine.folder / VOLUME).exists()


def test_a_dry_run_names_the_copy_and_makes_none(engine):
    assert [one.volume for one in save_all(engine, Selection(), dry=True)] == [VOLUME]
    assert not (engine.folder / VOLUME).exists()


@pytest.mark.parametrize(
    ("selection", "saved"),
    [
        (Selection(stack="blog"), set()),
        (Selection(services=["worker"]), set()),
        (Selection(tasks={"t2": []}), set()),
        (Selection(tasks={"t1": ["/app/media"]}), {"app/db", "app/db-wal"}),
        (Selection(disposable={"shop_web": ["/app"]}), {"app/db", "app/db-wal"}),
        (Selection(disposable={"shop_web": ["/app", "/app/db"]}), set()),
        (Selection(passed={"shop": ["container-data"]}), {"app/db", "app/db-wal"}),
    ],
    ids=["stack", "service", "task", "a release's label", "wide label", "label", "ignored rule"],
)
def test_only_the_selected_data_is_saved(engine, selection, saved):
    assert len(save_all(engine, selection, dry=False)) == bool(saved)
    assert engine.saved().keys() == saved


def test_the_message_names_the_volume_and_ends_with_the_command():
    line = saved_line(Outcome("shop", "web", "t1", "2 files", volume=VOLUME), "m1", False, False)
    assert f"{VOLUME} on m1" in line
    assert line.endswith("playbooks/volume_keep.yml -e stack=shop -e service=web")


def test_result_json_has_the_copies_of_all_nodes():
    result, copies = RunResult("rollback.yml", ""), [{"node": "m1"}, {"node": "w1"}]
    result.take("_container_save", "m1", {}, {"results": [{"saved_copies": [c]} for c in copies]})
    assert result.document(1, True, [], [])["saved_copies"] == copies
