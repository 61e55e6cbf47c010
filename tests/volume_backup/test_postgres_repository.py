"""add-backups derives PostgreSQL's repository from a real SFTP server, or says why it cannot."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup import sftp_server
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.postgres_repository import (
    derive,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.setup import (
    Settings,
    for_postgres,
)
from tests.machines import sftp

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def box(tmp_path_factory):
    folder = tmp_path_factory.mktemp("box")
    with sftp.server(folder) as (url, login):
        yield folder, url, login


def keys(default):
    return {line.split()[2] for line in default.variable["login"]["known_hosts"].splitlines()}


@pytest.mark.parametrize(
    ("path", "full"),
    [("b/c/", "{}/home/b/c"), ("./b", "{}/home/b"), ("", "{}/home"), ("/srv/b", "/srv/b")],
)
def test_the_path_is_full_and_all_keys_are_known(box, path, full):
    folder, url, login = box
    default = derive(Settings(f"{url}/{path}", **login))
    assert not default.problem
    assert default.variable["env"] == {"REPOSITORY": f"{url}{full.format(folder)}/postgres"}
    assert keys(default) == {(folder / f"{one}.pub").read_text().split()[1] for one in sftp.KINDS}


def test_a_hashed_line_and_one_with_several_names_are_completed(box, tmp_path):
    _folder, url, login = box
    (file := tmp_path / "known_hosts").write_text(login["known_hosts"])
    subprocess.run(["ssh-keygen", "-qHf", file], check=True)
    for known in (file.read_text(), f"a,b,{login['known_hosts']}"):
        assert len(keys(derive(Settings(f"{url}/b", **{**login, "known_hosts": known})))) == 3


def test_an_earlier_setup_gets_its_keys_once(box):
    _folder, url, login = box
    settings = Settings(f"{url}//b", **login)
    repaired = derive(settings, for_postgres(settings))
    assert len(keys(repaired)) == 3
    assert derive(settings, repaired.variable) == repaired


def test_no_key_is_taken_from_an_unknown_server(box):
    folder, url, login = box
    wrong = f"{login['known_hosts'].split()[0]} {(folder / 'user.pub').read_text()}"
    default = derive(Settings(f"{url}/b", **{**login, "known_hosts": wrong}))
    assert not default.variable
    assert "verification failed" in default.problem


def test_a_server_that_keeps_its_other_keys_to_itself_is_an_error(box, monkeypatch):
    def visit(_server, known_hosts):
        return sftp_server.Visit("/", known_hosts)

    monkeypatch.setattr(sftp_server.Server, "visit", visit)
    default = derive(Settings(f"{box[1]}/b", **box[2]))
    assert (default.variable, default.is_error) == ({}, True)


def test_a_name_that_pgbackrest_cannot_take_is_a_warning(box):
    default = derive(Settings(f"{box[1]}/my backups", **box[2]))
    assert (default.variable, bool(default.problem), default.is_error) == ({}, True, False)
