"""An atomic write leaves the old content or the new one, with the right mode, owner and links."""

import os
import stat

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import private_files

WRITERS = pytest.mark.parametrize("write", [private_files.write, private_files.rewrite])


def mode_of(path):
    return stat.S_IMODE(path.stat().st_mode)


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "values"
    path.write_text("old")
    path.chmod(0o640)
    return path


@pytest.fixture(params=[0o000, 0o077])
def _umask(request):
    before = os.umask(request.param)
    yield
    os.umask(before)


@pytest.mark.usefixtures("_umask")
def test_a_file_gets_the_mode_that_is_asked_for_with_any_umask(file):
    private_files.rewrite(file, b"kept")
    assert (file.read_text(), mode_of(file)) == ("kept", 0o640)
    private_files.write(file, "public", 0o644)
    assert (file.read_text(), mode_of(file)) == ("public", 0o644)
    private_files.write(file, "é\r\n")
    assert (file.read_bytes(), mode_of(file)) == (b"\xc3\xa9\r\n", 0o600)


@WRITERS
@pytest.mark.usefixtures("_umask")
def test_a_new_file_is_private_and_flushed_before_it_gets_its_name(tmp_path, monkeypatch, write):
    path, flushed = tmp_path / "key", []

    def fsync(descriptor):
        status = os.fstat(descriptor)
        flushed.append((status.st_size, stat.S_IMODE(status.st_mode), path.exists()))

    monkeypatch.setattr(os, "fsync", fsync)
    write(path, "secret")
    assert flushed == [(6, 0o600, False)]
    assert list(tmp_path.iterdir()) == [path]


@WRITERS
def test_a_failed_write_leaves_only_the_old_file(file, monkeypatch, write):
    def fsync(_descriptor):
        raise OSError("No space left on device")

    monkeypatch.setattr(os, "fsync", fsync)
    with pytest.raises(OSError, match="No space"):
        write(file, "new")
    assert (list(file.parent.iterdir()), file.read_text()) == ([file], "old")


@pytest.mark.parametrize(
    ("write", "follows"), [(private_files.write, False), (private_files.rewrite, True)]
)
def test_only_a_rewrite_follows_a_link(file, write, follows):
    link = file.with_name("link")
    link.symlink_to(file.name)
    write(link, "new")
    assert (link.is_symlink(), link.read_text()) == (follows, "new")
    assert file.read_text() == ("new" if follows else "old")


@WRITERS
def test_what_an_interrupted_write_left_is_removed_and_not_followed(file, write):
    other = file.with_name("other")
    private_files.part_of(file).symlink_to(other)
    write(file, "new")
    assert (list(file.parent.iterdir()), file.read_text()) == ([file], "new")


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a file to another user")
def test_a_rewrite_by_root_keeps_the_owner(file):
    os.chown(file, 1234, 5678)
    private_files.rewrite(file, "new")
    assert (file.stat().st_uid, file.stat().st_gid, mode_of(file)) == (1234, 5678, 0o640)


def test_a_shared_write_survives_another_process_that_writes_meanwhile(file, monkeypatch):
    def fsync(_descriptor):
        monkeypatch.undo()
        monkeypatch.setattr(os, "getpid", lambda: 1)
        private_files.write(file, "second", is_shared=True)

    monkeypatch.setattr(os, "fsync", fsync)
    private_files.write(file, "first", is_shared=True)
    assert (list(file.parent.iterdir()), file.read_text()) == ([file], "first")
