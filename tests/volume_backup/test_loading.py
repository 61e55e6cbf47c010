"""A dump loads into empty folders, and then joins the volume's other files."""

import re

import pytest

from roles.volume_backup.files.swarm_backup import dumps
from roles.volume_backup.files.swarm_backup.databases import Server
from roles.volume_backup.files.swarm_backup.loader import Loader, Manifest, cause_in
from roles.volume_backup.files.swarm_backup.repository import Repository, Snapshot
from roles.volume_backup.files.swarm_backup.system import BackupError
from tests.volume_backup.database_node import frame
from tests.volume_backup.node import CONFIG

# The data directory of the dump and of the present server, the snapshot's files, what the server
# writes beside its data directory, and where the snapshot's files are afterwards.
LAYOUTS = {
    "the volume's root": (".", ".", [], [], []),
    "beside an old server": ("18/docker", "18/docker", ["17/docker/base"], [], ["17/docker/base"]),
    "a newer layout": (".", "18/docker", [], [], []),
    "an older layout": ("18/docker", ".", ["exports/a"], [], ["exports/a"]),
    "onto an older server": (
        "18/docker", "17/docker", ["17/docker/base", "17/a"], [], ["17/a", "aside/17/docker/base"],
    ),
    "onto an older server at the root": (
        "new", ".", ["base", "standby.signal"], [], ["aside/base", "aside/standby.signal"],
    ),
    "with its WAL elsewhere": ("data", "data", ["wal/old"], ["wal/new"], ["aside/wal/old"]),
}  # fmt: skip


def server_at(data):
    return Server("shop_db", "postgres", ["db"], "", "/volume", f"/volume/{data}", {})


def write(root, names, text):
    for name in names:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def files_of(root):
    return {
        re.sub(r"^\.replaced\.\w+", "aside", str(file.relative_to(root))): file.read_text()
        for file in root.rglob("*")
        if file.is_file()
    }


@pytest.mark.parametrize(("then", "now", "saved", "beside", "kept"), LAYOUTS.values(), ids=LAYOUTS)
def test_a_load_sees_no_file_and_loses_none(tmp_path, monkeypatch, then, now, saved, beside, kept):
    def load(loader, _manifest, _folder):
        assert not files_of(loader.root)
        assert loader.server.folder(loader.root).is_dir()
        write(loader.root, written, "loaded")

    root, written = tmp_path / "root", [f"{now}/base".removeprefix("./"), *beside]
    (root / then).mkdir(0o700, parents=True)
    write(root, saved, "saved")
    (tmp_path / "dump" / dumps.KEPT).mkdir(parents=True)
    monkeypatch.setattr(Loader, "load", load)
    manifest = Manifest(server_at(then), [], {}, 0)
    dumps.load_into(Loader(server_at(now), root, 1, trial=False), manifest, tmp_path / "dump")
    assert files_of(root) == dict.fromkeys(kept, "saved") | dict.fromkeys(written, "loaded")
    assert (root / now).stat().st_mode & 0o777 == 0o700
    assert now == "." or root.stat().st_mode & 0o001, "a server with another user ID must pass"
    assert sorted(entry.name for entry in tmp_path.iterdir()) == ["dump", "root"]


@pytest.mark.parametrize(
    ("lines", "beginning"),
    [
        (["Error: an old database", *["and a long explanation of that"] * 25], "Error: an old"),
        (["FATAL:  the database system is starting up", "PANIC: no space", "LOG: end"], "PANIC"),
        (['{"s":"I","msg":"start"}', '{"s":"F","msg":"no AVX"}'], '{"s":"F"'),
        (list("abcdefg"), "c d e f g"),
    ],
)
def test_a_failed_start_is_reported_from_its_cause_on(lines, beginning):
    log = b"".join(frame(2, f"{line}\n".encode()) for line in lines)
    assert cause_in(log).startswith(beginning)


PROGRESS, SIZE = "[0:00] 100.00%  1 / 1 snapshots, 1 files, 56 B\n", '{"total_size":56}\n'


@pytest.mark.parametrize("output", [SIZE, PROGRESS + SIZE, SIZE + PROGRESS, PROGRESS])
def test_the_size_of_a_snapshot_is_read_despite_the_progress_of_restic_0_19(tmp_path, output):
    repository = Repository({**CONFIG, "repository": str(tmp_path)}, tmp_path)
    repository.command = ["sh", "-c", 'printf %s "$0"', output]
    snapshot = Snapshot("1", 1, "db", "shop", "m1", "m1", "/db", 1)
    if SIZE in output:
        assert repository.size_of(snapshot) == 56
    else:
        with pytest.raises(BackupError, match="no size"):
            repository.size_of(snapshot)
