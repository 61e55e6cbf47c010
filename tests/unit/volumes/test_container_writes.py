"""The scan finds a container's data, and nothing else."""

import os
import sqlite3
import subprocess
import sys
import time
from contextlib import closing
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_layers,
    container_walk,
    container_writes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_data import (
    DISPOSABLE,
)

BUILT, STARTED, LATER = -86400, 1_700_000_000, 3600
SQLITE = b"SQLite format 3\0".ljust(4096, b"\0")
# These bytes are from files that PostgreSQL 17, MariaDB 10.11 and Redis 7.0 wrote.
PG_CONTROL = bytes.fromhex("c5860eb675193b6b1405000025770d0c")
INNODB = bytes.fromhex("0000000000000000ffffffffffffffff000000000000ae320008000000000000")
RDB = bytes.fromhex(
    "524544495330303130fa0972656469732d76657206372e302e3135fa056374696d65c273193b6b"
)
LASTING_KEYS, EXPIRING_KEYS = RDB + bytes.fromhex("fe00fb0201"), RDB + bytes.fromhex("fe00fb0101")
AOF = b"*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n"


def stamp(second):
    return time.strftime("%Y-%m-%dT%H:%M:%S.000000000Z", time.gmtime(STARTED + second))


class Container:
    """Layers on disk. No program can set a ctime, so `lstat` takes it from `ctimes`."""

    def __init__(self, folder):
        self.folder, self.ctimes, self.api = folder, {}, {}
        labels = {
            container_writes.STACK: "shop",
            container_writes.SERVICE: "shop_web",
            container_writes.TASK: "t1",
            container_writes.TASK_NAME: "shop_web.2.t1",
        }
        self.inspected = {
            "Id": "c1",
            "Created": stamp(-1),
            "State": {"StartedAt": stamp(0), "Running": True},
            "Config": {"Labels": labels},
            "GraphDriver": {"Data": {"UpperDir": f"{folder}/upper", "LowerDir": f"{folder}/lower"}},
        }
        self.api["/containers/json"] = [{"Id": "c1", "Labels": labels}]
        self.api["/containers/c1/json"] = self.inspected
        (folder / "upper").mkdir()
        self.ship("/app/manage.py")
        self.ship("/app/shop/models.py")

    def write(self, path, second, content=b"data", mtime=None, layer="upper"):
        file = self.folder / f"{layer}{path}"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        os.utime(file, (0, STARTED + (second if mtime is None else mtime)))
        self.ctimes[str(file)] = STARTED + second
        return file

    def ship(self, path, content=b"code"):
        self.write(path, BUILT, content, layer="lower")

    def becomes_healthy(self, second):
        self.inspected["State"]["Health"] = {"Status": "healthy"}
        self.api["/tasks/t1"] = {"Status": {"State": "running", "Timestamp": stamp(second)}}

    def has_anonymous_volume(self, path):
        source = self.folder / f"volume{path}"
        mount = {"Type": "volume", "Name": "a" * 64, "Source": str(source), "Destination": path}
        self.inspected["Mounts"] = [mount]

    def scan(self, seconds=60):
        return container_writes.Scanner(self.api.get).container(self.inspected, seconds)

    def found(self):
        return {one.path: one.database or one.files for one in self.scan().written}


@pytest.fixture
def web(tmp_path, monkeypatch):
    container, real = Container(tmp_path), os.lstat

    def lstat(path, **options):
        status = real(path, **options)
        if path not in container.ctimes:
            return status
        kept = {name: getattr(status, name) for name in ("st_mode", "st_size", "st_mtime")}
        return SimpleNamespace(**kept, st_ctime=container.ctimes[path])

    monkeypatch.setattr(os, "lstat", lstat)
    return container


@pytest.mark.parametrize(
    ("file", "head", "path", "kind"),
    [
        ("/app/state", SQLITE, "/app/state", "SQLite"),
        ("/app/events.log", SQLITE, "/app/events.log", "SQLite"),
        ("/srv/pg/global/pg_control", PG_CONTROL, "/srv/pg", "PostgreSQL"),
        ("/srv/my/ibdata1", INNODB, "/srv/my", "MySQL"),
        ("/srv/my/shop/orders.ibd", INNODB, "/srv/my", "MySQL"),
        ("/srv/mongo/WiredTiger", b"WiredTiger\nWiredTiger 11.2.0", "/srv/mongo", "MongoDB"),
        ("/data/dump.rdb", LASTING_KEYS, "/data/dump.rdb", "Redis"),
        ("/data/appendonly.aof", AOF, "/data/appendonly.aof", "Redis AOF"),
        ("/data/store", bytes(16) + b"\xed\xda\x0c\xed", "/data/store", "bolt"),
        ("/data/level/CURRENT", b"MANIFEST-000004\n", "/data/level", "LevelDB or RocksDB"),
        ("/app/db.sqlite3", b"only its name", "/app/db.sqlite3", 1),
    ],
)
def test_a_database_is_recognised_by_its_content(web, file, head, path, kind):
    web.write(file, LATER, head)
    assert web.found() == {path: kind}


def test_the_empty_files_that_docker_cp_leaves_get_no_finding(web):
    web.write("/etc/hosts", LATER, b"")
    assert web.found() == {}


def test_a_database_folder_counts_all_its_files_once(web):
    web.becomes_healthy(20)
    web.write("/data/level/CURRENT", 5, b"MANIFEST-000004\n")
    assert web.found() == {}
    web.write("/data/level/000003.log", LATER, bytes(100))
    assert [(one.path, one.files, one.size) for one in web.scan().written] == [
        ("/data/level", 2, 116)
    ]


@pytest.mark.parametrize(("second", "found"), [(8, {}), (21, {"/app/db.sqlite3": "SQLite"})])
def test_a_migrated_database_counts_once_it_changes_after_the_start(web, second, found):
    web.becomes_healthy(20)
    web.write("/app/db.sqlite3", second, SQLITE)
    assert web.found() == found


def test_rows_in_the_log_of_a_shipped_database_count(web, tmp_path):
    with closing(sqlite3.connect(tmp_path / "real")) as database:
        database.executescript("PRAGMA journal_mode=WAL; CREATE TABLE notes (text)")
    content = (tmp_path / "real").read_bytes()
    web.ship("/app/db", content)
    web.write("/app/db", LATER, content, mtime=BUILT)
    web.write("/app/db-shm", LATER, bytes(32768))
    web.write("/app/db-wal", LATER, b"")
    assert web.found() == {}
    web.write("/app/db-wal", LATER, bytes(4152))
    assert web.found() == {"/app/db": "SQLite"}


@pytest.mark.parametrize(
    ("second", "mtime", "found"),
    [(1, BUILT, {}), (LATER, BUILT, {}), (LATER, LATER, {"/app/db": "SQLite"})],
    ids=["chown at the start", "opened later", "changed"],
)
def test_a_shipped_database_counts_only_if_it_has_changed(web, second, mtime, found):
    web.ship("/app/db", SQLITE)
    web.write("/app/db", second, SQLITE, mtime)
    assert web.found() == found


def test_a_file_that_was_copied_in_with_its_old_time_counts(web):
    web.write("/app/db", LATER, SQLITE, mtime=BUILT)
    assert web.found() == {"/app/db": "SQLite"}


@pytest.mark.parametrize(
    "path",
    [
        "/tmp/upload-1",
        "/run/nginx.state",
        "/var/cache/nginx/a/b",
        "/var/log/apache2/access",
        "/app/shop/__pycache__/models.cpython-313.pyc",
        "/app/debug.log.1",
        "/app/.next/server/index.html",
        "/app/storage/framework/views/a.php",
        "/etc/s6/gitea/supervise/status",
        "/root/.bash_history",
        "/root/.wget-hsts",
        "/root/.mongodb/mongosh/config",
        "/var/lib/php83/sessions/sess_1",
        "/app/var/sessions/prod/sess_0123456789abcdef0123456789",
        "/app/flask_session/2029240f6d1128be89ddc32729463129",
    ],
)
def test_temporary_files_caches_logs_and_bytecode_get_no_finding(web, path):
    web.write(path, LATER)
    assert web.found() == {}


def test_celerys_schedule_is_ignored_and_a_database_in_a_temporary_folder_is_a_guess(web):
    web.write("/app/celerybeat-schedule", LATER, SQLITE)
    web.write("/tmp/test.db", LATER, SQLITE)
    assert web.found() == {"/tmp/test.db": 1}
    assert (web.scan().written[0].is_guess, web.scan().written[0].is_temporary) == (True, True)


@pytest.mark.parametrize(
    ("file", "content", "words", "found"),
    [
        ("dump.rdb", EXPIRING_KEYS, [], {}),
        ("dump.rdb", RDB + b"\xff", [], {}),
        ("dump.rdb", LASTING_KEYS, ["--maxmemory-policy", "allkeys-lru"], {}),
        ("dump.rdb", LASTING_KEYS, [], {"/data/dump.rdb": 1}),
        ("appendonly.aof", AOF, [], {"/data/appendonly.aof": "Redis AOF"}),
    ],
    ids=["expiring keys", "empty", "evicts all keys", "lasting keys", "append only"],
)
def test_redis_as_a_cache_gets_no_finding(web, file, content, words, found):
    web.has_anonymous_volume("/data")
    web.inspected["Args"] = ["redis-server", *words]
    web.write(f"/data/{file}", LATER, content, layer="volume")
    assert web.found() == found
    assert all(entry.is_guess == (file == "dump.rdb") for entry in web.scan().written)


def test_an_upload_soon_after_the_start_counts_and_the_files_of_the_start_do_not(web):
    web.becomes_healthy(20)
    web.write("/app/public/built/logo.png", 18)
    web.write("/etc/app.conf", 1)
    web.write("/app/public/uploads/a.png", 22)
    assert web.found() == {"/app/public": 1}


def test_collectstatic_gets_no_finding_where_nothing_shows_the_end_of_the_start(web):
    for number, name in enumerate(("css/base.css", "js/core.js", "img/icon.svg")):
        web.write(f"/app/static/admin/{name}", 40 + number)
    web.write("/app/media/a.png", 43)
    web.write("/app/media/b.png", 44)
    assert web.found() == {"/app/media": 2}


@pytest.mark.parametrize(
    ("shipped", "folder", "among_sources"),
    [
        ("/app/README", "/app/media", False),
        ("/app/media/.gitkeep", "/app/media", False),
        ("/app/media/2027/.gitkeep", "/app/media", False),
        ("/app/media/2027/01/sample.png", "/app/media/2027/01", True),
    ],
)
def test_the_reported_folder_is_the_highest_without_image_files(
    web, shipped, folder, among_sources
):
    web.ship(shipped)
    for number in range(30):
        web.write(f"/app/media/2027/01/{number}.png", LATER, bytes(10))
    (found,) = web.scan().written
    assert (found.path, found.folder, found.among_sources) == (folder, folder, among_sources)
    assert (found.files, found.size) == (30, 300)


@pytest.mark.parametrize(
    ("count", "found"), [(2, {"/app/0.csv": 1, "/app/1.csv": 1}), (9, {"/app": 9})]
)
def test_a_few_files_among_the_sources_are_named_one_by_one(web, count, found):
    web.write("/app/settings.ini", 1)
    for number in range(count):
        web.write(f"/app/{number}.csv", LATER)
    assert web.found() == found


@pytest.mark.parametrize("on_service", [False, True])
def test_the_label_marks_paths_as_disposable(web, on_service):
    label = {DISPOSABLE: "/app/thumbs/, /app/*.db"}
    if on_service:
        web.api["/services/shop_web"] = {"Spec": {"Labels": label}}
    else:
        web.inspected["Config"]["Labels"] |= label
    for path in ("/app/thumbs/a", "/app/thumbs/b", "/app/thumbs2/a", "/app/thumbs2/b"):
        web.write(path, LATER)
    web.write("/app/index.db", LATER, SQLITE)
    assert web.found() == {"/app/thumbs2": 2}


def test_links_and_pipes_are_not_followed_and_odd_names_are_printable(web, tmp_path):
    outside = web.write("/host.db", LATER, SQLITE, layer="host")
    folder = web.write(os.fsdecode(b"/app/a\x1b\xff/x"), LATER).parent
    (folder / "link.db").symlink_to(outside)
    (folder / "host").symlink_to(tmp_path / "host")
    os.mkfifo(folder / "pipe.db")
    assert web.found() == {"/app/a??/x": 1}


@pytest.mark.parametrize("name", ["{}", "{}/a"], ids=["files", "folders"])
def test_a_timed_out_scan_still_finds_a_database_beside_a_large_folder(web, name):
    for number in range(1200):
        web.write(f"/app/media/{name.format(number)}", LATER)
    web.write("/app/var/data/shop", LATER, SQLITE)
    task = web.scan(seconds=0)
    assert not task.complete
    assert [one.path for one in task.written] == ["/app/var/data/shop", "/app/media"]
    assert task.written[1].files <= container_walk.LEAST_STEPS
    assert web.found()["/app/media"] == 1200


@pytest.fixture
def cut_short(web, monkeypatch):
    """A scan that ends among the files that the start wrote."""
    monkeypatch.setattr(container_walk, "MOST_ENTRIES", 600)
    for number in range(1200):
        web.write(f"/app/generated/{number}", 1)
    return web.scan()


def test_a_folder_that_the_scan_did_not_finish_is_a_finding(cut_short):
    assert [(one.path, one.files) for one in cut_short.written] == [("/app/generated", 0)]
    assert not cut_short.complete


def test_a_scan_is_complete_once_its_unfinished_folder_is_disposable(cut_short):
    task = cut_short.without(["/app/generated"])
    assert (task.written, task.complete, task.is_unknown) == ((), True, False)


def test_a_container_without_readable_layers_is_unknown_unless_all_is_disposable(web):
    web.inspected["GraphDriver"]["Data"]["UpperDir"] += "/missing"
    assert web.scan().without(["/app"]).is_unknown
    web.inspected["Config"]["Labels"][DISPOSABLE] = "/"
    assert not web.scan().is_unknown


def test_a_running_container_that_the_engine_does_not_describe_is_unknown(web):
    del web.api["/containers/c1/json"]
    (task,) = container_writes.Scanner(web.api.__getitem__).tasks(5)
    assert (task.service, task.is_unknown) == ("shop_web", True)


def test_an_engine_that_lists_no_containers_fails_the_scan():
    with pytest.raises(container_writes.ScanError):
        container_writes.Scanner({}.__getitem__).tasks(5)


def test_many_findings_become_a_few_with_the_same_total(web, monkeypatch):
    monkeypatch.setattr(container_writes, "MOST_FINDINGS", 12)
    for number in range(40):
        web.write(f"/app/folder{number}/a", LATER)
    written = web.scan().written
    assert len(written) == container_writes.MOST_FINDINGS + 1
    assert sum(one.files for one in written) == 40


def test_only_the_named_stacks_are_scanned(web):
    web.write("/app/db", LATER, SQLITE)
    scanner = container_writes.Scanner(web.api.get)
    assert scanner.tasks(5, ["blog"]) == []
    assert [(one.service, one.slot) for one in scanner.tasks(5, ["shop"])] == [("shop_web", 2)]


@pytest.mark.parametrize(
    ("options", "lower"),
    [
        ("rw,lowerdir=/c/s/2/fs:/c/s/1/fs", ("/c/s/2/fs", "/c/s/1/fs")),
        ("rw,lowerdir=2/fs:1/fs", ("/c/s/2/fs", "/c/s/1/fs")),
        (r"rw,lowerdir+=/a\040b,lowerdir+=/c/s/1/fs", ("/a b", "/c/s/1/fs")),
    ],
)
def test_the_layers_are_read_from_the_mount_options(options, lower):
    line = f"1 2 0:3 / / rw - overlay overlay {options},upperdir=/c/s/3/fs,workdir=/c/s/3/work"
    assert container_layers.parse_overlay(line) == container_layers.Layers("/c/s/3/fs", lower)


SERVER = """
import socket, sys, threading
server = socket.create_server(("127.0.0.1", 0))
threading.Thread(target=sys.stdin.read).start()
print(flush=True)
"""


@pytest.mark.waits
@pytest.mark.parametrize(("how", "is_certain"), [('"$@"; true', True), ('exec "$@"', False)])
def test_startup_ends_when_the_entrypoint_script_starts_its_server(monkeypatch, how, is_certain):
    monkeypatch.setattr(container_layers, "LASTING_SECONDS", 0)
    command = ["sh", "-c", f"sleep 1; {how}", "sh", sys.executable, "-c", SERVER]
    started = time.time()
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as script:
        script.stdout.readline()
        listens = time.time()
        time.sleep(0.1)
        certain, probable = container_layers.start_ended(
            script.pid, started, container_layers.processes()
        )
    assert started + 0.9 < probable < listens + 0.1
    assert (certain == probable) == is_certain


@pytest.mark.parametrize(
    ("second", "image", "found"),
    [(LATER, "same", ["/app/db"]), (25, "same", []), (LATER, "new", [])],
    ids=["crash", "only migrated", "release"],
)
def test_a_database_that_a_crash_left_in_an_ended_task_is_found(web, second, image, found):
    web.write("/app/db", second, SQLITE)
    web.write("/app/media/a", LATER)
    web.becomes_healthy(20)
    labels = web.inspected["Config"]["Labels"]
    web.api["/containers/c2/json"] = {**web.inspected, "Image": image}
    web.inspected |= {"Image": "same", "State": {"StartedAt": stamp(0), "Running": False}}
    web.api["/containers/json?all=true"] = [
        {"Id": "c2", "State": "running", "Labels": labels},
        {"Id": "c1", "State": "exited", "Labels": labels},
    ]
    tasks = container_writes.Scanner(web.api.get).ended(5)
    assert [one.path for task in tasks for one in task.written] == found
