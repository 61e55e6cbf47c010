"""SQLite databases are saved consistently, with the real SQLite and the real restic."""

import contextlib
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest

from roles.volume_backup.files.swarm_backup import sqlite, sqlite_files
from roles.volume_backup.files.swarm_backup.snapshot import Snapshots
from roles.volume_backup.files.swarm_backup.system import BackupError
from tests.volume_backup.database_node import programs
from tests.volume_backup.node import Node

ROWS = 20_000
# Each transaction moves money between distant pages, and is then acknowledged.
WRITER = f"""
import random, sqlite3, sys, time
for number in range(1, 100_000):
    if number == 1 or "reconnect" in sys.argv[2]:
        db = sqlite3.connect(sys.argv[1], timeout=60)
        db.executescript("PRAGMA synchronous = OFF; " + sys.argv[2])
    with db:
        for amount in (7, -7):
            row = random.randrange({ROWS}) + 1
            db.execute("UPDATE accounts SET balance = balance + ? WHERE rowid = ?", (amount, row))
        db.execute("INSERT INTO done VALUES (?)", (number,))
    if "reconnect" in sys.argv[2]:
        db.close()
    print(number, flush=True)
    time.sleep(0.002)
"""
CRASH = """
import os, sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.executescript("PRAGMA cache_size = 1; INSERT INTO done VALUES (1); BEGIN")
db.execute("UPDATE accounts SET balance = 1")
os._exit(0)
"""
MODES = {
    "WAL": ("WAL", ""),
    "WAL with many checkpoints": ("WAL", "PRAGMA wal_autocheckpoint = 8"),
    "WAL with short connections": ("WAL", "-- reconnect"),
    "WAL with an exclusive lock": ("WAL", "PRAGMA locking_mode = EXCLUSIVE"),
    "a rollback journal": ("DELETE", ""),
    "a persistent journal": ("DELETE", "PRAGMA journal_mode = PERSIST"),
}


def query(path, text):
    with contextlib.closing(sqlite3.connect(path)) as db, db:
        return db.execute(text).fetchone()


def create(path, mode="DELETE", rows=ROWS):
    path.parent.mkdir(parents=True, exist_ok=True)
    with contextlib.closing(sqlite3.connect(path)) as db:
        db.executescript(
            f"""PRAGMA synchronous = OFF; PRAGMA journal_mode = {mode}; CREATE TABLE done (number);
            CREATE TABLE accounts AS
              WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {rows})
              SELECT 0 AS balance, randomblob(500) AS notes FROM n;
            CREATE INDEX by_balance ON accounts (balance)"""
        )
    return path


@contextlib.contextmanager
def writing(path, settings):
    """Yield a function that returns the last acknowledged transaction."""
    with tempfile.NamedTemporaryFile() as log:
        command = [sys.executable, "-c", WRITER, path, settings]
        with subprocess.Popen(command, stdout=log) as writer:
            try:
                while writer.poll() is None and not os.path.getsize(log.name):
                    time.sleep(0.01)
                yield lambda: int(Path(log.name).read_text().split()[-1])
                assert writer.poll() is None, "a write failed"
            finally:
                writer.kill()


def assert_consistent(path, acknowledged):
    assert not list(path.parent.glob("*-*"))
    assert query(path, "PRAGMA integrity_check") == ("ok",)
    assert query(path, "SELECT sum(balance) FROM accounts") == (0,)
    assert query(path, "SELECT count(*) FROM done")[0] >= acknowledged


@pytest.fixture
def node():
    with Node() as one:
        one.data = one.volume("shop_data")
        one.container("shop_data")
        one.install()
        yield one


def fetched(node):
    folder = tempfile.mkdtemp(dir=node.root)
    return Path(node.run("fetch", node.snapshots()[-1]["id"], folder).strip())


@pytest.mark.waits
@pytest.mark.parametrize(("mode", "settings"), MODES.values(), ids=MODES)
def test_each_copy_is_consistent_while_the_application_writes(tmp_path, mode, settings):
    live, copy = (
        create(tmp_path / "live/db", mode, 2000 if settings else ROWS),
        tmp_path / "copy/db",
    )
    query(live, f"INSERT INTO accounts SELECT 0, 0 FROM accounts, accounts LIMIT {ROWS}")
    copy.parent.mkdir()
    with writing(live, settings) as acknowledged:
        for _round in range(3):
            before = acknowledged()
            assert sqlite.copy_of(live, copy, is_remote=False)
            assert_consistent(copy, before)
    assert query(copy, "PRAGMA journal_mode") == (mode.lower(),)


@pytest.mark.parametrize("mode", ["WAL", "DELETE"])
@pytest.mark.parametrize("is_remote", [False, True])
def test_a_crashed_writers_files_give_the_committed_data_and_stay(tmp_path, mode, is_remote):
    live, copy = create(tmp_path / "live/db", mode, 500), tmp_path / "copy/db"
    copy.parent.mkdir()
    subprocess.run([sys.executable, "-c", CRASH, live], check=True)
    before = {suffix: one[::2] for suffix, one in sqlite_files.state(live).items()}
    assert sqlite.copy_of(live, copy, is_remote)
    assert_consistent(copy, 1)
    assert {suffix: one[::2] for suffix, one in sqlite_files.state(live).items()} == before
    assert len(before) == 2


def test_databases_are_found_by_content_without_following_links(tmp_path):
    found = create(tmp_path / "volume/a/b/notes.txt", rows=1)
    create(tmp_path / "volume/skipped/db", rows=1)
    (tmp_path / "volume/link").symlink_to(create(tmp_path / "outside/db", rows=1))
    (tmp_path / "volume/folder").symlink_to(tmp_path / "outside")
    (tmp_path / "volume/db.sqlite3").write_bytes(bytes(4096))
    os.mkfifo(tmp_path / "volume/pipe")
    assert sqlite_files.find(tmp_path / "volume", [tmp_path / "volume/skipped"]) == [found]
    assert sqlite_files.find(found) == [found]


def test_the_check_finds_damage_but_accepts_what_needs_the_application(tmp_path):
    path = create(tmp_path / "db", rows=500)
    with contextlib.closing(sqlite3.connect(path)) as db:
        db.executescript(
            """CREATE TABLE offers (ends CHECK (ends > 5)); PRAGMA ignore_check_constraints = ON;
            INSERT INTO offers VALUES (1)"""
        )
        assert sqlite.check(path) == ""
        db.create_function("own", 1, str, deterministic=True)
        db.execute("CREATE INDEX special ON accounts (own(balance))")
    assert "own" in sqlite.check(path)
    with path.open("r+b") as file:
        file.seek(5 * 4096)
        file.write(bytes(4096))
    with pytest.raises(BackupError):
        sqlite.check(path)


def test_an_idle_database_is_copied_only_if_it_changes_during_the_snapshot(tmp_path, monkeypatch):
    path, runs = create(tmp_path / "db", rows=1), []
    snapshots = Snapshots(None, tmp_path, [], int(time.time()) + 5, is_remote=False)
    monkeypatch.setattr(snapshots, "_run", lambda copied, _more: runs.append(copied))
    snapshots.take()
    assert runs == [[]]

    def write(copied, _more):
        runs.append(copied)
        query(path, "INSERT INTO done VALUES (randomblob(9000))")

    monkeypatch.setattr(snapshots, "_run", write)
    snapshots.take()
    assert runs == [[], [], [path]]


@pytest.mark.waits
@pytest.mark.parametrize("mode", ["WAL", "DELETE"])
def test_a_snapshot_has_one_working_file_with_its_owner_and_mode(node, mode):
    name = "a b/[$x]*?#%41/state"
    live = create(node.data / name, mode)
    owner = (1234, 4321) if os.geteuid() == 0 else (os.getuid(), os.getgid())
    os.chown(live, *owner)
    live.chmod(0o640)
    (node.data / "upload-wal").write_text("kept")
    with writing(live, "") as acknowledged:
        before = acknowledged()
        node.run("backup")
    assert "state-" not in node.run("restic", "ls", "latest")
    root = fetched(node)
    status = (root / name).stat()
    assert (status.st_uid, status.st_gid, status.st_mode & 0o777) == (*owner, 0o640)
    assert_consistent(root / name, before)
    assert (root / "upload-wal").read_text() == "kept"
    assert list(node.volumes) == ["shop_data"]


@pytest.mark.extended
@pytest.mark.parametrize("included", ["srv", "srv/db"])
def test_an_included_host_folder_or_file_is_consistent(node, included):
    live = create(node.root / "srv/db", "WAL")
    node.configure(include=[str(node.root / included)], exclude=["shop_data"])
    with writing(live, "") as acknowledged:
        before = acknowledged()
        node.run("backup")
    root = fetched(node)
    assert_consistent(root / "db" if root.is_dir() else root, before)
    assert "SQLite databases: 1" in node.run("drill")


@pytest.mark.extended
def test_a_snapshot_of_plain_files_restores_without_its_wal(node):
    live = create(node.data / "db", "WAL", 500)
    node.run("backup")
    subprocess.run([sys.executable, "-c", CRASH, live], check=True)
    for file in node.data.iterdir():
        os.utime(file, (1, 1))
    time.sleep(1)
    node.run("backup")
    assert "db-wal" in node.run("restic", "ls", "latest")
    assert_consistent(fetched(node) / "db", 1)


@pytest.mark.extended
def test_a_truncated_database_is_saved_and_fails_the_drill(node):
    os.truncate(create(node.data / "db", rows=500), 50_001)
    node.run("backup")
    node.run("drill", code=1)
    assert "db is damaged" in node.status("drill")["errors"][0]
    assert (fetched(node) / "db").stat().st_size == 50_001


@pytest.fixture
def small_disk(node):
    """The volumes are on a disk of 300 MiB, of which the program leaves 256 free."""
    if os.geteuid():
        pytest.skip("a mount needs root")
    shutil.rmtree(node.data)
    subprocess.run(
        ["mount", "-t", "tmpfs", "-o", "size=300m", "-", node.data.parents[1]], check=True
    )
    node.data.mkdir(parents=True)
    yield
    subprocess.run(["umount", node.data.parents[1]], check=True)


@pytest.mark.extended
@pytest.mark.usefixtures("small_disk")
def test_without_room_the_files_are_saved_and_the_drill_only_reads(node):
    create(node.data / "db", rows=60_000)
    node.run("backup", code=1)
    assert "plain files" in node.status("backup")["errors"][0]
    assert "/db" in node.run("restic", "ls", "latest")
    assert "not restored" in node.run("drill")
    packs = (Path(node.config["repository"]) / "data").glob("*/*")
    max(packs, key=os.path.getsize).unlink()
    node.run("drill", code=1)
    assert list(node.volumes) == ["shop_data"]


# It commits 100 rows, and keeps its connection, so they stay in the WAL.
QUIET = """
import sqlite3, sys
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.executemany("INSERT INTO done VALUES (?)", [(n,) for n in range(100)])
print(flush=True)
sys.stdin.read()
"""


@contextlib.contextmanager
def quiet_site(path, source=None):
    """Yield the ID of its process, which has the file `source` mounted at `path`."""
    mount = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" "$1"; shift; exec "$@"', source, path]
    command = [*(mount if source else ()), sys.executable, "-c", QUIET, path]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as site:
        site.stdout.readline()
        yield site.pid


@pytest.mark.extended
def test_an_included_file_has_the_rows_of_its_wal_after_a_day_without_writes(node):
    live = create(node.root / "srv/db", "WAL", 1)
    node.configure(include=[str(live)], exclude=["shop_data"])
    with quiet_site(live):
        for file in live.parent.iterdir():
            os.utime(file, (1, 1))
        for _night in range(2):
            node.run("backup")
    assert_consistent(fetched(node), 100)


@pytest.mark.extended
@pytest.mark.parametrize("included", ["srv", "srv/db"])
def test_a_file_that_is_mounted_alone_has_the_rows_of_the_containers_wal(node, included):
    live, inside = create(node.root / "srv/db", "WAL", 1), node.root / "app/db.sqlite3"
    os.utime(live, (1, 1))
    inside.parent.mkdir()
    inside.touch()
    node.configure(include=[str(node.root / included)], exclude=["shop_data"])
    node.container(str(live), "shop_web", Destination=str(inside))
    with quiet_site(inside, live) as node.pids["shop_web"]:
        for _night in range(2):
            assert "mount its folder" in node.run("backup")
    last = [one for one in node.snapshots() if one["volume"].endswith(included)][-1]
    root = Path(node.run("fetch", last["id"], tempfile.mkdtemp(dir=node.root)).strip())
    assert_consistent(root / "db" if root.is_dir() else root, 100)


NEWER = {
    "JSONB": "CREATE TABLE t AS SELECT jsonb('{\"k\": 1}') d; CREATE INDEX i ON t (d->>'$.k')",
    "a week": "CREATE TABLE t AS SELECT '2026-01-01' d; CREATE INDEX i ON t (strftime('%G-%V', d))",
    "a real": "CREATE TABLE t AS SELECT 0.1 + 0.2 d; CREATE INDEX i ON t (cast(d AS text))",
    "FTS5": "CREATE VIRTUAL TABLE t USING fts5(d, locale=1); INSERT INTO t VALUES ('a')",
}


@pytest.mark.extended
@pytest.mark.parametrize("statements", NEWER.values(), ids=NEWER)
def test_a_newer_sqlites_file_is_called_damaged_only_if_it_is(tmp_path, statements):
    path = create(tmp_path / "db", rows=500)
    subprocess.run([programs("sqlite") / "sqlite3", path, statements], check=True)
    sqlite.check(path)
    with path.open("r+b") as file:
        file.seek(5 * 4096)
        file.write(bytes(4096))
    with pytest.raises(BackupError):
        sqlite.check(path)
