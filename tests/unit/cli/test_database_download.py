"""A download from the stack postgres starts again when its dump has given way."""

from types import SimpleNamespace

import pytest

from monsterstack.live import snapshots
from tests.unit.stand_ins import PROJECT


def download(monkeypatch, errors):
    """Download from a member whose tries end with these errors, and then succeed."""

    def dump(_backups, _request, repeats):
        yield f"try {repeats}".encode()
        if errors[repeats:]:
            raise snapshots.PartError(errors[repeats])

    monkeypatch.setattr(snapshots.Backups, "_pgcluster_dump", dump)
    backups = object.__new__(snapshots.Backups)
    backups._cluster, backups._choice = SimpleNamespace(stack="shop"), {"snapshot": ""}
    return backups._download_database("shop_main")


def test_the_file_has_only_the_last_try_and_another_error_ends_the_download(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(snapshots.PartError, match="no database"):
        download(monkeypatch, ["There is no database."])
    file = download(monkeypatch, [f"pg_dump: detail: COPY {snapshots.GAVE_WAY}"] * 2)
    assert file.read_text() == "try 2"


def test_the_member_and_the_command_use_the_same_sentence():
    assert snapshots.GAVE_WAY in (PROJECT / "stacks/postgres/image/pgcluster/export.py").read_text()
