"""restic and pgBackRest share the SFTP repository that add-backups has derived."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup import postgres_repository
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.setup import Settings
from roles.volume_backup.files.swarm_backup.repository import Repository
from tests.machines import sftp
from tests.postgres.swarm import GATEWAY, until
from tests.volume_backup.node import CONFIG

pytestmark = pytest.mark.machines


def test_a_relative_folder_on_another_port_with_one_known_key(stack, tmp_path):
    with sftp.server(tmp_path, GATEWAY) as (url, login):
        settings = {"repository": f"{url}/backups", **login}
        restic = Repository({**CONFIG, **settings}, tmp_path)
        restic.environment["RESTIC_CACHE_DIR"] = str(tmp_path / "cache")
        restic.run("init")
        default = postgres_repository.derive(Settings(**settings)).variable
        stack.env |= default["env"]

        one_key = {**default["login"], "known_hosts": login["known_hosts"]}
        check = stack.task("a", "check", login=one_key)
        until(lambda: not check.running)
        assert check.process.returncode
        assert "ECDSA" in check.log.read_text()

        stack.settings["login"] = default["login"]
        stack.seed("a")
        stack.start("a")
        stack.provide("shop")
        stack.member.admin("backup")
        assert "shop_main" in stack.member.admin("drill")["lines"][0]
        restic.run("backup", str(tmp_path / "config"))
        restic.run("check", "--read-data")
    assert (tmp_path / "home/backups/postgres/backup/postgres/backup.info").exists()
