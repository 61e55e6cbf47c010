"""PostgreSQL gets an S3 endpoint and a region that need no redirect."""

from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup import setup as backup_setup
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.postgres_repository import (
    derive,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.setup import KEYS, Settings
from tests.machines import sftp
from tests.unit.backup.test_add_backups import staged

# Each row has restic's host and the shell's region, and then pgBackRest's host and region.
HOSTS = [
    ("s3.amazonaws.com", "eu-west-3", "s3.eu-west-3.amazonaws.com", "eu-west-3"),
    ("https://s3.amazonaws.com", "us-east-1", "s3.amazonaws.com", "us-east-1"),
    ("s3.eu-west-3.amazonaws.com", "us-east-1", "s3.eu-west-3.amazonaws.com", "eu-west-3"),
    ("s3-us-gov-west-1.amazonaws.com", "", "s3-us-gov-west-1.amazonaws.com", "us-gov-west-1"),
    (
        "s3.dualstack.ap-east-1.amazonaws.com",
        "",
        "s3.dualstack.ap-east-1.amazonaws.com",
        "ap-east-1",
    ),
    ("s3.cn-north-1.amazonaws.com.cn", "", "s3.cn-north-1.amazonaws.com.cn", "cn-north-1"),
    ("s3.fr-par.cloud.test", "paris", "s3.fr-par.cloud.test", "paris"),
]


def settings(host, region=""):
    shell = dict.fromkeys(KEYS, "key") | {"AWS_REGION": region}
    return backup_setup.with_s3_login(Settings(f"s3:{host}/b"), shell, input)


@pytest.mark.parametrize(("host", "shell", "endpoint", "region"), HOSTS)
def test_the_s3_endpoint_matches_the_region(host, shell, endpoint, region):
    default = derive(settings(host, shell))
    assert not default.problem
    assert default.variable["env"] == {
        "REPOSITORY": f"s3://{endpoint}/b/postgres",
        "S3_REGION": region,
    }


@pytest.mark.parametrize(
    ("host", "is_error"), [("s3.amazonaws.com", True), ("http://s3.test", False)]
)
def test_an_unusable_endpoint_gives_no_repository_and_a_reason(host, is_error):
    default = derive(settings(host))
    assert (default.variable, bool(default.problem), default.is_error) == ({}, True, is_error)


@pytest.mark.parametrize(
    ("region", "host"), [("", "s3"), ("us-east-1", "s3"), ("eu-west-3", "s3.eu-west-3")]
)
def test_an_earlier_setup_changes_only_if_it_cannot_work(region, host):
    stored = {"env": {"REPOSITORY": "s3://s3.amazonaws.com/b/postgres"}, "login": {"a": "own"}}
    found = derive(settings("s3.amazonaws.com", region), stored).variable
    assert found["env"]["REPOSITORY"] == f"s3://{host}.amazonaws.com/b/postgres"
    assert found["login"] == stored["login"]


@pytest.mark.extended
@pytest.mark.skipif(not Path("/usr/sbin/sshd").exists(), reason="OpenSSH's server is missing.")
def test_a_second_run_adds_the_postgres_repository_once_the_login_works(tmp_path):
    stage, box = staged(tmp_path), tmp_path / "box"
    box.mkdir()
    (tmp_path / "password").write_text("of the vault")
    vault = stage.inventory.parent / "group_vars/all/00-backups.yml"
    with sftp.server(box) as (url, login):
        (tmp_path / "known_hosts").write_text(login["known_hosts"])

        def add():
            words = f"repository={url}/b sftp_key={box}/user"
            done = stage.play("add_backups.yml", "-e", words, "--vault-password-file=password")
            assert done.code == 0, done.output
            secret = VaultSecret(b"of the vault")
            stored = yaml.safe_load(VaultLib([("default", secret)]).decrypt(vault.read_bytes()))
            return stored, done.output

        (box / "user.pub").rename(box / "later")
        first, output = add()
        assert backup_setup.FOR_POSTGRES not in first
        assert "Permission denied" in output
        (box / "later").rename(box / "user.pub")
        second, text = add()[0], vault.read_text()
        add()
    assert vault.read_text() == text
    assert second.pop(backup_setup.FOR_POSTGRES)["env"] == {
        "REPOSITORY": f"{url}{box}/home/b/postgres"
    }
    assert second == first
