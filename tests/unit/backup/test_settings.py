"""Wrong settings and files of backups are named in the user's words."""

import io
import tarfile

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import age, archive
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.checks import check_backup

IDENTITY = age.make_identity()
KEY = str(IDENTITY.to_public())
# The variable, its value, and whether a backup and a restore reject it.
SETTINGS = {
    "a list": ("backup_recipients", [KEY], False, False),
    "one key": ("backup_recipients", KEY, False, False),
    "a mapping": ("backup_recipients", {"ann": KEY}, True, True),
    "a list of mappings": ("backup_recipients", [{"ann": KEY}], True, True),
    "a secret key": ("backup_recipients", [str(IDENTITY)], True, False),
    "a new folder": ("backup_dir", "new/backups", False, False),
    "below a file": ("backup_dir", f"{__file__}/backups", True, False),
}


@pytest.mark.parametrize(("name", "value", "backup", "restore"), SETTINGS.values(), ids=SETTINGS)
def test_invalid_backup_settings_are_reported_by_variable_name(
    name, value, backup, restore, tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    found = check_backup({name: value}, writing=True)
    assert [one.where for one in found] == [name] * backup
    assert [one.where for one in check_backup({name: value}, writing=False)] == [name] * restore
    assert str(IDENTITY) not in str(found)
    assert list(tmp_path.iterdir()) == []


def packed(content):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz") as tar:
        info = tarfile.TarInfo("notes")
        info.size = len(content)
        tar.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


@pytest.mark.parametrize(
    "content",
    [b"a letter", packed(b"a letter"), packed(b"\xff\xfe\xfd"), packed(b"[1]"), packed(b'{"a":1}')],
    ids=["text", "a tar of text", "a tar of bytes", "a JSON list", "other JSON"],
)
def test_an_age_file_that_is_not_a_backup_is_rejected_with_its_path(content, tmp_path):
    path = tmp_path / "other.cluster"
    with path.open("wb") as raw, age.Writer(raw, [IDENTITY.to_public()]) as writer:
        writer.write(content)
    with pytest.raises(archive.ArchiveError, match=str(path)):
        archive.unseal(path, lambda raw: age.Reader(raw, [IDENTITY]), None)


def test_a_binary_identity_file_is_rejected_with_its_path(tmp_path):
    path = tmp_path / "identity"
    path.write_bytes(b"\xff\xfe\x00")
    with pytest.raises(archive.ArchiveError, match=str(path)):
        archive.secret_of(path, "identity")
