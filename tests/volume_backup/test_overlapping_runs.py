"""A file is whole although other runs, a killed run or its application write beside it."""

import os
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import count

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import parts
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.sqlite_files import MAGIC
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import file_restore
from monsterstack.live import downloads

SIZE = 2**16


def contents(folder):
    return {file.name: set(file.read_text()) for file in folder.iterdir()}


def overlapping(first, second, take_turns=True):
    """Start the second run during the first one's download, of a's. The second downloads b's.

    Unless the runs take turns, the first download lasts until the second has begun.
    """
    began = {b"a": threading.Event(), b"b": threading.Event()}

    def download(letter, seconds):
        yield letter * (SIZE // 2)
        began[letter].set()
        assert take_turns or began[b"b"].wait(30)
        time.sleep(seconds)
        yield letter * (SIZE // 2)

    with ThreadPoolExecutor() as pool:
        runs = [pool.submit(first, partial(download, b"a", 0.05))]
        assert began[b"a"].wait(10)
        runs.append(pool.submit(second, partial(download, b"b", 0.1)))
    return [run.result() for run in runs]


@pytest.fixture
def root(tmp_path):
    (tmp_path / "root").mkdir()
    return tmp_path / "root"


@pytest.fixture
def restore(root):
    numbers = count()

    def run(name, download):
        wanted = file_restore.Wanted(name, SIZE, 0o644, (os.getuid(), os.getgid()))
        aside = root.with_name(f"aside-{next(numbers)}")
        return file_restore.restore(root, wanted, download, lambda: aside, dry=False)

    return run


def test_two_restores_in_one_folder_each_give_their_own_file(restore, root):
    overlapping(partial(restore, "a.pdf"), partial(restore, "b.pdf"))
    assert contents(root) == {"a.pdf": {"a"}, "b.pdf": {"b"}}


def test_the_later_restore_of_one_file_keeps_that_of_the_earlier(restore, root):
    outcomes = overlapping(partial(restore, "file"), partial(restore, "file"))
    assert [outcome.kept for outcome in outcomes] == [(), ("file",)]
    assert contents(root) == {"file": {"b"}}
    assert contents(root.with_name("aside-1")) == {"file": {"a"}}


def test_a_run_of_another_node_can_fail_a_restore_but_not_change_its_file(
    restore, root, monkeypatch
):
    monkeypatch.setattr(parts, "locked", lambda _folder: threading.Lock())
    with pytest.raises(FileNotFoundError):
        overlapping(partial(restore, "a.pdf"), partial(restore, "b.pdf"), take_turns=False)
    assert contents(root) == {"b.pdf": {"b"}}


@pytest.mark.filterwarnings("ignore:.*multi-threaded")
def test_the_next_restore_removes_what_a_killed_one_left(restore, root):
    def killed():
        yield b"a"
        os.kill(os.getpid(), signal.SIGKILL)

    if not (child := os.fork()):
        try:
            restore("file", killed)
        finally:
            os._exit(1)
    os.waitpid(child, 0)
    assert [name.startswith(file_restore.UNFINISHED) for name in os.listdir(root)] == [True]
    restore("other", lambda: [b"b" * SIZE])
    assert contents(root) == {"other": {"b"}}


def test_what_the_application_writes_during_the_download_is_kept(restore, root):
    def download(written):
        (root / "file").write_bytes(written)
        yield b"b" * SIZE

    assert restore("file", partial(download, b"new")).kept == ("file",)
    assert (root.with_name("aside-0") / "file").read_text() == "new"
    (root / "file").unlink()
    with pytest.raises(parts.PartError, match="must not change while it is open"):
        restore("file", partial(download, MAGIC))
    assert contents(root) == {"file": set(MAGIC.decode())}


def test_a_download_is_complete_while_a_second_one_of_it_runs(tmp_path, monkeypatch):
    def save(download):
        downloads.save_file(target, download(), SIZE)
        return target.read_bytes()

    monkeypatch.chdir(tmp_path)
    target = downloads.place("shop", 0, "db.sql")
    assert overlapping(save, save) == [b"a" * SIZE] * 2
    assert os.listdir(target.parent) == ["db.sql"]
