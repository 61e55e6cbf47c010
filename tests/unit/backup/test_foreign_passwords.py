"""A server whose password cannot be tested does not count as one that accepts it."""

import pytest

from roles.volume_backup.files.swarm_backup import passwords
from roles.volume_backup.files.swarm_backup.databases import Database, Server
from roles.volume_backup.files.swarm_backup.engine import SERVICE
from roles.volume_backup.files.swarm_backup.system import BackupError


@pytest.fixture
def check(tmp_path, monkeypatch):
    mounts = [{"Name": "shop_data", "Source": str(tmp_path)}]
    own = {"Id": "1", "State": "running", "Labels": {SERVICE: "shop_db"}, "Mounts": mounts}
    monkeypatch.setattr(passwords, "docker", lambda _method, path: [own] if "?" in path else own)
    monkeypatch.setattr(passwords, "databases_in", lambda _volume: [])
    (tmp_path / "data").mkdir()
    return lambda: passwords.check(passwords.Change("shop_db", []))


def test_an_unknown_image_with_a_database_does_not_confirm_a_password(check, tmp_path):
    (tmp_path / "data/ibdata1").touch()
    with pytest.raises(BackupError, match="by hand"):
        check()


def test_a_service_without_a_database_takes_any_password(check):
    assert check() is passwords.Verdict.ACCEPTED


def test_a_sidecar_on_another_servers_volume_takes_any_password(check, tmp_path, monkeypatch):
    (tmp_path / "PG_VERSION").touch()
    server = Server("shop_main", "postgres", [], "", "/data", "/data", {})
    monkeypatch.setattr(passwords, "databases_in", lambda _name: [Database(server, "2", True, {})])
    assert check() is passwords.Verdict.ACCEPTED
