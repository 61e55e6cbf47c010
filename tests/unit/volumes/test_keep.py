"""`volume keep`: the plan, the copy on a node, the stop, and the override file."""

import io
import os
import tarfile
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.node_program import (
    BackupError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import halt
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    KeptData,
    StackConfig,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.mounts import Mount
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_copy,
    keep_plan,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_copy import (
    Copy,
    Filling,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_plan import (
    Item,
    Node,
    RejectedError,
    Request,
    Service,
    Task,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.override_volumes import (
    with_volumes,
)

MEDIA, SQLITE = Item("/app/media", 30, 3000), Item("/app/db.sqlite3", 1, 4096, True, True)
RUNNING = Task("new", "web", "m1", "c2", 200, "", [MEDIA])
ENDED = Task("old", "web", "m1", "c1", 100, "2027-01-04T01:00:00Z", [MEDIA])
BOTH = replace(RUNNING, items=[SQLITE, MEDIA])
UPLOADS, DATA = (f"shop_{volume_key('web', path)}" for path in ("/app/media", "/data"))
WEB = Service("web")
DECLARED = Service("web", [Mount("volume", "shop_files", "/app/media")])
MOUNTED = replace(DECLARED, mounted=["shop_files"])


def plan(tasks, service=WEB, filled=None, free=2**40, **words):
    return keep_plan.plan(
        Request("shop", **words), service, tasks, {"m1": Node(free, filled or {})}
    )


def copies(found):
    return [(one.task, one.volume, one.entries or one.folder) for one in found]


def test_a_running_task_is_copied_only_after_its_stop():
    made = plan([RUNNING])
    assert (made.early, copies(made.copies)) == ([], [("new", UPLOADS, "/app/media")])
    assert made.added == {UPLOADS.removeprefix("shop_"): "/app/media"}


def test_an_ended_task_is_copied_before_the_release():
    assert copies(plan([ENDED]).early) == [("old", UPLOADS, "/app/media")]


def test_a_volume_of_the_stack_file_gets_its_whole_folder():
    made = plan([replace(RUNNING, items=[Item("/app/media/2027", 1, 1)])], DECLARED)
    assert (copies(made.copies), made.added) == ([("new", "shop_files", "/app/media")], {})


def test_a_file_among_the_sources_is_saved_and_nothing_is_released():
    made = plan([BOTH])
    assert (made.copies, made.added) == ([], {})
    assert [(one.volume, one.pauses) for one in made.early] == [(UPLOADS, False), (DATA, True)]
    assert made.advice.endswith("-e to_folder=/data")


def test_the_advised_folder_is_not_one_with_code():
    assert plan([replace(BOTH, used=["/data"])]).advice.endswith("=/var/lib/app-data")


def test_a_moved_file_stops_every_service_of_the_image():
    worker = Task("job", "worker", "m1", "c3", 200, "", [SQLITE])
    made = plan([BOTH, worker], Service("web", siblings=["worker"]), to="/data")
    assert (made.services, made.moves) == (["web", "worker"], {SQLITE.path: "/data/db.sqlite3"})
    assert [(one.task, one.stack) for one in made.copies] == [("new", "shop")] * 2 + [("job", "")]


def test_the_running_tasks_data_is_set_aside_when_an_ended_one_is_chosen():
    made = plan([RUNNING, ENDED], task="ol")
    assert copies(made.copies) == [
        ("old", UPLOADS, "/app/media"),
        ("new", f"{UPLOADS}.task.new", "/app/media"),
    ]


def test_a_second_run_has_nothing_to_do():
    filled = {"shop_files": Filling(["a"], "old", 150, is_final=True)}
    made = plan([ENDED, replace(ENDED, id="older", created=50)], MOUNTED, filled)
    assert (made.early, made.copies, made.advice) == ([], [], "")


def test_an_interrupted_run_continues_with_the_same_task():
    filled = {"shop_files": Filling(["a"], "old", 150, is_final=True, is_untouched=True)}
    made = plan([ENDED], replace(MOUNTED, is_halted=True), filled)
    assert copies(made.copies) == [("old", "shop_files", "/app/media")]


def test_a_mounted_volume_is_replaced_only_after_the_stop():
    made = plan([ENDED], MOUNTED, {"shop_files": Filling(["a"])}, task="old")
    assert (made.early, made.halts_first) == ([], True)


REJECTED = {
    "several tasks": ({"tasks": [RUNNING, ENDED]}, "several of its tasks"),
    "an unknown task": ({"tasks": [RUNNING], "task": "x"}, "no single task"),
    "imported data": ({"tasks": [RUNNING], "filled": {UPLOADS: Filling(["a"])}}, "other data"),
    "the copy of a task that is gone": (
        {"tasks": [RUNNING], "filled": {UPLOADS: Filling(["a"], "gone", 1, True, True)}},
        "other data",
    ),
    "a copy that a task has changed": (
        {"tasks": [RUNNING], "filled": {UPLOADS: Filling(["a"], "new", 1)}},
        "other data",
    ),
    "a full disk": ({"tasks": [RUNNING], "free": 1000}, "MiB"),
    "no task history": ({"tasks": [RUNNING], "service": Service("web", history=1)}, "history"),
    "a host folder": (
        {"tasks": [RUNNING], "service": Service("web", [Mount("bind", "/srv", "/app/media")])},
        "local volumes",
    ),
    "a folder with code": ({"tasks": [replace(BOTH, used=["/app"])], "to": "/app"}, "to_folder"),
    "a folder in a kept one": ({"tasks": [BOTH], "to": "/app/media/db"}, "to_folder"),
    "a system folder": ({"tasks": [BOTH], "to": "/etc"}, "to_folder"),
}


@pytest.mark.parametrize(("given", "text"), REJECTED.values(), ids=REJECTED)
def test_a_plan_that_could_lose_data_is_rejected(given, text):
    with pytest.raises(RejectedError, match=text):
        plan(**given)


def test_a_halted_service_ends_its_tasks_without_being_scaled():
    spec = {"TaskTemplate": {}, "Mode": {"Replicated": {"Replicas": 2}}}
    halted = halt.halted({**spec, "UpdateConfig": {"Order": "start-first"}})
    assert (halted["Mode"], halted["UpdateConfig"]["Order"]) == (spec["Mode"], "stop-first")
    assert halted["TaskTemplate"]["Placement"]["Constraints"] == ["node.id == volume-keep"]
    assert halt.halted(halted) == halted


MOVE = KeptData("web", ["web"], moves={"/app/db": "/data/db"})


@pytest.mark.parametrize(
    ("kept", "running", "change", "is_rejected"),
    [
        (None, {}, {}, False),
        (None, {"halted": True}, {}, True),
        (MOVE, {"halted": True}, {}, False),
        (MOVE, {}, {"reasons": ["config"], "changes": ["volumes /data", "deploy.placement"]}, True),
        (MOVE, {}, {"reasons": ["config"], "changes": ["environment DATABASE_URL"]}, False),
        (MOVE, {}, {"reasons": ["image"]}, False),
    ],
)
def test_no_release_starts_a_service_without_its_data(kept, running, change, is_rejected):
    config = StackConfig("shop", "1", kept=kept)
    assert bool(halt.rejections(config, {"web": running}, {"web": change})) == is_rejected


@pytest.mark.parametrize(
    ("kept", "names", "number"),
    [
        (None, ["migrate"], 0),
        (MOVE, [], 1),
        (MOVE, ["relay"], 2),
        (MOVE, ["relay", "migrate"], 2),
        (MOVE, ["web", "migrate"], 1),
    ],
)
def test_the_site_stops_only_when_a_step_needs_the_data(kept, names, number):
    steps = [
        {"number": count, "services": [name], "job": name == "migrate"}
        for count, name in enumerate(names, 1)
    ]
    assert halt.due_before(kept, steps) == number


class Engine:
    """One container, whose files are in a folder, and the volumes of its node."""

    def __init__(self, folder):
        self.root, self.volumes = folder / "container", folder / "volumes"
        self.state, self.mounts, self.calls = {"Running": False, "Paused": False}, [], []
        self.breaks = False

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def files(self, pattern):
        (data,) = self.volumes.glob(f"{pattern}/_data")
        return {str(f.relative_to(data)): f.read_text() for f in data.rglob("*") if f.is_file()}

    def find(self, path):
        data = self.volumes / path.rpartition("/")[2] / "_data"
        return {"Mountpoint": str(data)} if data.parent.exists() else None

    def get(self, path, **_query):
        if path == "/containers/json":
            return []
        mounts = [{"Destination": point} for point in self.mounts]
        return {"Id": "c", "Created": "2020-01-01T00:00:00Z", "State": self.state, "Mounts": mounts}

    def post(self, path, body=None):
        if body:
            (self.volumes / body["Name"] / "_data").mkdir(parents=True, exist_ok=True)
            return self.find(f"/{body['Name']}")
        return self.calls.append(path.rpartition("/")[2])

    def stream(self, _path, query, _seconds):
        source, packed = self.root / query["path"].lstrip("/"), io.BytesIO()
        if not source.exists():
            raise EngineError(404, "Could not find the file")
        with tarfile.open(fileobj=packed, mode="w") as tar:
            tar.add(source, source.name)
        yield packed.getvalue()[:700]
        if self.breaks:
            raise EngineError(0, "the response of the Docker Engine broke off")
        yield packed.getvalue()[700:]


@pytest.fixture
def engine(tmp_path):
    made = Engine(tmp_path)
    made.write({"app/media/a/1.txt": "one", "app/db": "rows", "app/db-wal": "log"})
    return made


FOLDER = Copy("m1", "task", "c", "shop_media", "shop", "/app/media")
FILE = Copy("m1", "task", "c", "shop_data", "shop", "/data", ["/app/db"], pauses=True)


def test_a_copy_keeps_owners_and_modes_and_leaves_inner_mounts_out(engine):
    engine.write({"app/media/key": "a secret"})
    engine.mounts = ["/app/media/key"]
    owner = 1234 if os.geteuid() == 0 else os.geteuid()
    os.chown(engine.root / "app/media", owner, -1)
    (engine.root / "app/media").chmod(0o750)
    assert container_copy.fill(engine, FOLDER) == ""
    status = (engine.volumes / "shop_media/_data").stat()
    assert (status.st_uid, status.st_mode & 0o777) == (owner, 0o750)
    assert engine.files("shop_media") == {"a/1.txt": "one"}
    assert container_copy.fill(engine, FOLDER) is None


def test_the_final_copy_replaces_an_early_one_and_its_log(engine):
    engine.state["Running"] = True
    container_copy.fill(engine, FILE)
    assert engine.files("shop_data") == {"db": "rows", "db-wal": "log"}
    assert engine.calls == ["pause", "unpause"]
    engine.state["Running"] = False
    engine.write({"app/db": "more rows"})
    (engine.root / "app/db-wal").unlink()
    assert container_copy.fill(engine, FILE) == ""
    assert engine.files("shop_data*") == {"db": "more rows"}


def test_a_copy_that_was_changed_is_set_aside(engine):
    container_copy.fill(engine, FOLDER)
    (engine.volumes / "shop_media/_data/new").write_text("newer")
    aside = container_copy.fill(engine, FOLDER)
    assert engine.files(aside) == {"a/1.txt": "one", "new": "newer"}
    assert engine.files("shop_media") == {"a/1.txt": "one"}


def test_files_copied_into_a_used_volume_keep_its_data_and_mark_it_as_changed(engine):
    data = Path(engine.post("", {"Name": "shop_data"})["Mountpoint"])
    for name in ("other", "db-journal"):
        (data / name).write_text("present")
    assert engine.files(container_copy.fill(engine, FILE)) == {"db-journal": "present"}
    assert engine.files("shop_data") == {"other": "present", "db": "rows", "db-wal": "log"}
    assert not container_copy.filling_of({"Mountpoint": str(data)}).is_untouched


def test_a_broken_copy_keeps_the_earlier_one_and_resumes_the_container(engine):
    engine.state["Running"] = True
    container_copy.fill(engine, FILE)
    engine.breaks = True
    with pytest.raises((BackupError, EngineError)):
        container_copy.fill(engine, FILE)
    assert engine.files("shop_data") == {"db": "rows", "db-wal": "log"}
    assert engine.calls == ["pause", "unpause"] * 2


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
    engine.write({f"app/media/{name}": text})
    if is_of_image:
        os.utime(engine.root / "app/media" / name, (0, 0))
    assert container_copy.has_code(engine, engine.get("/c"), "/app/media") == expected


OVERRIDES = {
    "no services": ("---\n# Mine.\nservices: {}\n", [], False),
    "another service": ("services:\n  db:\n    # Mine.\n    ports: !reset []\n", [], False),
    "no volumes": ("services:\n  web:  # Mine.\n    ports: !reset []\n", [], False),
    "a reset list": ("services:\n  web:\n    # Mine.\n    volumes: !reset []\n", [], True),
    "a replaced list": (
        'services:\n  web:\n    volumes: !override ["a:/a"]\nvolumes:\n  # Mine.\n  a: {}\n',
        ["a:/a"],
        True,
    ),
    "a block with CRLF": (
        "# Mine.\r\nservices:\r\n    web:\r\n        volumes:\r\n        - a:/a\r\nvolumes:\r\n",
        ["a:/a"],
        False,
    ),
}


@pytest.mark.parametrize(("text", "before", "replaces"), OVERRIDES.values(), ids=OVERRIDES)
def test_the_override_file_gains_volumes_and_keeps_its_comments(text, before, replaces):
    new = with_volumes(text, {"web": {"one": "/app/$x", "two": "/data"}})
    document = yaml.load(new, yaml.BaseLoader)
    assert document["services"]["web"]["volumes"] == [*before, "one:/app/$$x", "two:/data"]
    assert {"one", "two"} <= set(document["volumes"])
    assert "# Mine." in new
    assert ("volumes: !override" in new) == replaces


def test_an_override_file_that_cannot_be_edited_is_rejected():
    with pytest.raises(ValueError, match="plain blocks"):
        with_volumes("{services: {web: {init: true}}}\n", {"web": {"one": "/data"}})
