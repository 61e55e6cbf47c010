"""The encrypted file: made, opened, refused; older ones of the same cluster's stack go."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import age, sealed
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import archive as archives
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.age import SealedError
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive import (
    ArchiveError,
    Kept,
    Keys,
    head_of,
    keep_pair,
    names_in,
    old_ones,
    passed_over,
    read,
    safe,
    seal,
    unseal,
)
from ansible_collections.monsterstack.swarm.tests.unit.earlier_archives import EARLIER

MINE, OTHER = age.make_identity(), age.make_identity()


def given(folder: Path, **more: Any) -> dict[str, Any]:
    """The option `keys`, with files in the folder."""
    files = {"identity_file": str(folder / "identity"), "key_file": str(folder / "key")}
    return {"recipients": [], "identity": None, "key": None, **files, **more}


def opener(identity: Any = MINE) -> Any:
    return Keys(given(Path("/nowhere"), identity=str(identity))).open


@pytest.fixture
def archive(tmp_path: Path) -> Path:
    folder = tmp_path / "folder"
    (folder / "m1").mkdir(parents=True)
    (folder / "m1" / "state.tar").write_bytes(b"s" * 3_000_000)
    (folder / "backup_key").write_text("secret")
    path = tmp_path / "backups" / "shop-2.cluster"
    names = names_in(folder, ["backup_key"])
    made = seal(path, folder, names, [MINE.to_public()], {"at": "now"})
    assert list(made["files"]) == ["m1/state.tar"]
    assert [left.name for left in path.parent.iterdir()] == ["shop-2.cluster"]
    assert path.stat().st_mode & 0o777 == 0o600
    return path


def test_an_archive_restores_its_files_and_manifest_but_no_excluded_file(
    archive: Path, tmp_path: Path
) -> None:
    found = read(archive, opener(), tmp_path / "out")
    assert found["manifest"] == {"at": "now"}
    assert (tmp_path / "out/m1/state.tar").read_bytes() == b"s" * 3_000_000
    assert not (tmp_path / "out/backup_key").exists()


def test_extraction_does_not_overwrite_an_existing_file(archive: Path, tmp_path: Path) -> None:
    (tmp_path / "out/m1").mkdir(parents=True)
    (tmp_path / "out/m1/state.tar").write_text("mine")
    with pytest.raises(ArchiveError, match=r"has m1/state\.tar already"):
        read(archive, opener(), tmp_path / "out")
    assert (tmp_path / "out/m1/state.tar").read_text() == "mine"


def test_a_wrong_identity_is_rejected(archive: Path) -> None:
    with pytest.raises(SealedError, match="the identity is another one"):
        read(archive, opener(OTHER), None)


# Each row: the text of the file, whether an archive is made (or opened), what is said.
IDENTITIES: dict[str, tuple[str | None, bool, str]] = {
    "missing, to open": (None, False, "without it no archive can be opened"),
    "empty": ("\n", True, "is empty"),
    "a key of an earlier version": ("0f" * 32, True, "holds no identity of age"),
}


@pytest.mark.parametrize(("text", "make", "why"), IDENTITIES.values(), ids=IDENTITIES)
def test_a_missing_empty_or_invalid_identity_file_is_rejected(
    text: str | None, make: bool, why: str, archive: Path, tmp_path: Path
) -> None:
    if text is not None:
        (tmp_path / "identity").write_text(text)
    keys = Keys(given(tmp_path))
    with pytest.raises(ArchiveError, match=why):
        keys.recipients(make=True) if make else read(archive, keys.open, None)


def test_an_identity_is_made_once(tmp_path: Path) -> None:
    keys, path = Keys(given(tmp_path)), tmp_path / "identity"
    assert keys.recipients(make=False)[1]
    assert not path.exists()
    (recipient,), made = keys.recipients(make=True)
    assert made
    (again,), made = keys.recipients(make=True)
    assert (str(again), made) == (str(recipient), False)
    assert f"# public key: {recipient}\n" in path.read_text()
    assert path.stat().st_mode & 0o777 == 0o600


def kept(path: Path, keys: dict[str, Any], count: int = 0, **manifest: Any) -> Kept:
    """A pair of an empty folder, and of the credentials in another one."""
    folder, credentials = path.parent / "folder", path.parent / "credentials"
    folder.mkdir(exist_ok=True)
    return keep_pair(path, folder, [], manifest, credentials, Keys(keys), count)


def test_an_archive_for_recipients_opens_only_with_their_identities(tmp_path: Path) -> None:
    """Also where the cluster has an identity of its own, from the time before."""
    (tmp_path / "identity").write_text(f"{OTHER}\n")
    keys = given(tmp_path, recipients=[str(MINE.to_public())])
    path = tmp_path / "shop-1.cluster"
    assert not kept(path, keys, at="now").key_made
    assert read(path, opener(MINE), None)["manifest"] == {"at": "now"}
    with pytest.raises(SealedError, match="the identity is another one") as raised:
        read(path, Keys(keys).open, None)
    assert f"tried is {tmp_path / 'identity'}. " in str(raised.value)
    assert "backup_identity_file" in str(raised.value)


# Each row: what the inventory gives, and what is said before anything is copied.
REFUSED: dict[str, tuple[dict[str, Any], str]] = {
    "no public key": ({"recipients": ["age1x"]}, "backup_recipients: entry 1 is not a public key"),
    "no identity": ({"identity": "x"}, "backup_identity of the inventory holds no identity of age"),
    # Its file would be made on a controller that may keep none.
    "only the key of earlier versions": ({"key": "x"}, "give backup_recipients or backup_identity"),
}


@pytest.mark.parametrize(("inventory", "why"), REFUSED.values(), ids=REFUSED)
def test_invalid_keys_in_the_inventory_are_rejected(
    inventory: dict[str, Any], why: str, tmp_path: Path
) -> None:
    with pytest.raises(ArchiveError, match=re.escape(why)):
        Keys(given(tmp_path, **inventory)).recipients(make=False)


def test_checking_the_keys_writes_no_file(tmp_path: Path) -> None:
    Keys(given(tmp_path)).recipients(make=False)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize("of_the_inventory", [True, False], ids=["given", "in a file"])
def test_an_archive_of_an_earlier_version_opens(of_the_inventory: bool, tmp_path: Path) -> None:
    path = tmp_path / "shop-20260101T000000Z.cluster"
    path.write_bytes(EARLIER)
    (tmp_path / "key").write_text("another\n" if of_the_inventory else "key\n")
    keys = given(tmp_path, key="key" if of_the_inventory else None)
    opened = unseal(path, Keys(keys).open, tmp_path / "out")
    assert opened["manifest"] == {"stack": "shop", "cluster_id": "A"}
    assert (tmp_path / "out/note").read_text() == "kept\n"


def test_an_archive_of_an_earlier_version_needs_its_key(tmp_path: Path) -> None:
    path = tmp_path / "shop-1.cluster"
    path.write_bytes(EARLIER)
    (tmp_path / "identity").write_text(f"{MINE}\n")
    keys = Keys(given(tmp_path))
    with pytest.raises(ArchiveError, match="set its path in backup_key_file"):
        read(path, keys.open, None)
    (tmp_path / "key").write_text("another")
    with pytest.raises(SealedError, match="the key is another one"):
        read(path, keys.open, None)


def test_a_file_of_another_format_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "shop-1.cluster").write_bytes(b"PK\x03\x04" * 100)
    with pytest.raises(SealedError, match="not a sealed archive"):
        read(tmp_path / "shop-1.cluster", opener(), None)


def test_an_archive_gets_its_final_name_only_after_verification(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    class Careless(age.Writer):
        """A disk that forgets the end."""

        def __init__(self, target: Any, to: Any) -> None:
            super().__init__(target, to)
            self._file = target

        def close(self) -> None:
            if not self.closed:
                super().close()
                self._file.truncate(self._file.tell() - 1)

    monkeypatch.setattr(age, "Writer", Careless)
    (tmp_path / "folder").mkdir()
    (tmp_path / "folder/note").write_text("kept")
    path = tmp_path / "shop-1.cluster"
    with pytest.raises(SealedError, match="changed or cut off"):
        seal(path, tmp_path / "folder", ["note"], [MINE.to_public()], {})
    assert not path.exists()


def test_a_missing_library_is_named_with_its_remedy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sealed, "HAS_CRYPTOGRAPHY", False)
    (tmp_path / "shop-1.cluster").write_bytes(EARLIER)
    with pytest.raises(ArchiveError, match="-m pip install cryptography"):
        read(tmp_path / "shop-1.cluster", opener(), None)


def make(folder: Path, name: str, identity: Any = MINE, **manifest: str) -> Path:
    """An archive of a stack and its cluster, with its credentials beside it."""
    (folder / "empty").mkdir(exist_ok=True, parents=True)
    said = {"stack": name.rpartition("-")[0], "cluster_id": "A", **manifest}
    path = folder / f"{name}.cluster"
    seal(path, folder / "empty", [], [identity.to_public()], said)
    path.with_suffix(".credentials").write_bytes(b"sealed too")
    return path


def test_only_older_archives_of_the_same_stack_and_cluster_are_pruned(tmp_path: Path) -> None:
    old = make(tmp_path, "shop-20260101T000000Z")
    new = make(tmp_path, "shop-20260103T000000Z")
    # None of these is a backup of this cluster's shop.
    make(tmp_path, "alpha-20260101T000000Z")
    make(tmp_path, "shop-20260102T000000Z", cluster_id="B")
    make(tmp_path, "shop-20260101T000001Z", identity=OTHER)
    (tmp_path / "shop-20260101T000002Z.cluster").write_text("cut off")
    assert old_ones(new, 1, opener()) == [old.with_suffix(".credentials"), old]
    assert head_of(new, opener()) == {"stack": "shop", "cluster_id": "A"}
    assert old_ones(new, 0, opener()) == []


def test_retention_counts_archives_of_both_formats(tmp_path: Path) -> None:
    earlier = tmp_path / "shop-20260101T000000Z.cluster"
    earlier.write_bytes(EARLIER)
    second = make(tmp_path, "shop-20260102T000000Z")
    new = make(tmp_path, "shop-20260103T000000Z")
    both = Keys(given(tmp_path, identity=str(MINE), key="key")).open
    assert old_ones(new, 2, both) == [earlier]
    assert old_ones(new, 1, both) == [second.with_suffix(".credentials"), second, earlier]


def test_retention_counts_archives_that_the_controller_cannot_decrypt(tmp_path: Path) -> None:
    """By what is written beside them, as long as it is still the same file."""
    keys = given(tmp_path, recipients=[str(MINE.to_public())])
    paths = [tmp_path / f"shop-2026010{day}T000000Z.cluster" for day in (1, 2, 3)]
    removed = []
    for path in paths:
        if path == paths[2]:
            paths[0].write_bytes(b"cut off")
        made = kept(
            path, keys, int(path == paths[2]), stack="shop", cluster_id="A", volumes=["hush"]
        )
        removed += made.removed
        assert "hush" not in path.with_suffix(".json").read_text()
    assert removed == [paths[1].name, paths[1].with_suffix(".json").name]
    assert json.loads(paths[2].with_suffix(".json").read_text())["manifest"]["stack"] == "shop"


def test_old_archives_are_pruned_only_after_the_new_pair_is_complete(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Until both files of the new pair are whole the old pairs are all that there is."""
    old = make(tmp_path, "shop-20260101T000000Z")
    new = tmp_path / "shop-20260103T000000Z.cluster"
    (tmp_path / "credentials").mkdir()
    (tmp_path / "credentials/id_salt").write_text("mine")
    keys = given(tmp_path, identity=str(MINE))

    def full(path: Path, *more: Any) -> dict[str, Any]:
        if path.suffix == ".credentials":
            raise OSError("no space left")
        return seal(path, *more)

    monkeypatch.setattr(archives, "seal", full)
    with pytest.raises(OSError, match="no space left"):
        kept(new, keys, 1, stack="shop", cluster_id="A")
    assert new.exists()
    assert old.exists()
    assert old.with_suffix(".credentials").exists()
    monkeypatch.undo()
    made = kept(new, keys, 1, stack="shop", cluster_id="A")
    assert made.removed == [old.with_suffix(".credentials").name, old.name]
    assert names_in(tmp_path / "credentials") == ["id_salt"]
    unseal(new.with_suffix(".credentials"), opener(), tmp_path / "out")
    assert (tmp_path / "out/id_salt").read_text() == "mine"


# Each row: what is in the credentials folder, whether a file is made of it.
CREDENTIALS = {
    "nothing": ([], False),
    "only what opens archives": (["identity", "key", "cluster_id", "cluster_hosts"], False),
    "a password": (["identity", "cluster_id", "redis_password"], True),
}


@pytest.mark.parametrize(("held", "made"), CREDENTIALS.values(), ids=CREDENTIALS)
def test_credentials_are_archived_in_a_separate_file(
    held: list[str], made: bool, tmp_path: Path
) -> None:
    folder = tmp_path / "credentials"
    folder.mkdir()
    for name in held:
        (folder / name).write_text(f"{MINE}\n")
    path = tmp_path / "shop-1.cluster"
    assert kept(path, given(folder)).credentials is made
    assert path.with_suffix(".credentials").exists() is made
    if made:
        found = read(path.with_suffix(".credentials"), opener(), None)["files"]
        assert sorted(found) == ["cluster_id", "redis_password"]


def test_a_link_is_archived_as_its_target_file(tmp_path: Path) -> None:
    folder, elsewhere = tmp_path / "folder", tmp_path / "elsewhere"
    folder.mkdir()
    elsewhere.write_text("a CA that others use too")
    (folder / "registry_ca.pem").symlink_to(elsewhere)
    (folder / "again").hardlink_to(elsewhere)
    (folder / "dangling").symlink_to(tmp_path / "nowhere")
    (folder / "others").symlink_to(tmp_path)
    path = tmp_path / "shop-1.credentials"
    seal(path, folder, names_in(folder), [MINE.to_public()], {})
    # Nobody is to believe that they are kept.
    assert passed_over(folder) == ["dangling", "others"]
    read(path, opener(), tmp_path / "out")
    assert {file.name for file in (tmp_path / "out").iterdir()} == {"registry_ca.pem", "again"}
    restored = tmp_path / "out/registry_ca.pem"
    assert not restored.is_symlink()
    assert restored.read_text() == "a CA that others use too"


@pytest.mark.parametrize(
    ("name", "good"), [("a/b", True), ("/a", False), ("a/../../b", False)], ids=str
)
def test_absolute_and_escaping_member_paths_are_unsafe(name: str, good: bool) -> None:
    assert safe(name) is good


def test_an_archive_that_lacks_a_volume_prunes_no_older_archive(tmp_path: Path) -> None:
    """A forced backup of a stopped stack can lack a volume. An older archive may then hold the only
    copy of that data."""
    keys = Keys(given(tmp_path, identity=str(MINE)))

    def removed_by(day: int, lacks: list[str]) -> list[str]:
        manifest = {"stack": "shop", "cluster_id": "A", "lacks": lacks}
        path = tmp_path / "backups" / f"shop-2026010{day}T000000Z.cluster"
        return keep_pair(path, tmp_path, [], manifest, tmp_path / "none", keys, 1).removed

    assert removed_by(1, []) == []
    assert removed_by(2, ["shop_data"]) == []
    assert len(removed_by(3, [])) == 2
