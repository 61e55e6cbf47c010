"""rotate_password.yml stores the new password before it starts the release."""

import json
import re

import pytest

from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.stand_ins import OURS, Stage

pytestmark = pytest.mark.extended

COMPOSE = {"services": {"db": {"image": "postgres:17", "env_file": ".env"}}}
RELEASE = """
from pathlib import Path

from ..plugin_utils.env import encrypted_files
from ..plugin_utils.release.further_run import FurtherRun


def release(run, _show):
    vault = encrypted_files.read(Path("inventory/mine/group_vars/all/00-env-shop.yml"))
    Path("released").write_text(repr([run.playbook, run.variables, vault["shop_env_files"]]))
    return False


FurtherRun.succeeds = release
"""


def test_a_failed_release_leaves_the_password_in_the_vault(tmp_path):
    releases = {"shop": {"current": {"number": 1, "tag": "1", "images": {}}}}
    answers = {
        f"{OURS}._host_info": [({}, {**INFO, "hostname": "m1", "releases": releases})],
        CLUSTER_PLAN: [({}, DECIDED)],
        VALIDATE: [({}, {})],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
    }
    stage = Stage(tmp_path, answers)
    action = stage.swarm / "plugins/action/_controller.py"
    stage._put(action, action.read_text() + RELEASE)
    (tmp_path / "stacks/shop").mkdir(parents=True)
    (tmp_path / "stacks/shop/compose.yml").write_text(json.dumps(COMPOSE))
    (tmp_path / "stacks/shop/.env").write_text("POSTGRES_PASSWORD=old\n")
    (tmp_path / "key").write_text("only for this test")
    given = f"stack=shop stacks_dir={tmp_path}/stacks registry_mode=none"
    options = ["-e", given, "--vault-password-file", str(tmp_path / "key")]
    done = stage.play("rotate_password.yml", *options, hosts={"m1": {"ansible_host": "192.0.2.1"}})
    assert "-e change_password=true -e values_only=true" in done.output
    assert done.code == 2, done.output
    released = (tmp_path / "released").read_text()
    assert "'values_only': 'true', 'change_password': 'true'" in released
    assert re.findall("POSTGRES_PASSWORD=([0-9a-f]{32})", released)[0] not in done.output
