"""result.json as a run of ansible-playbook leaves it, without a task for it in any playbook."""

import json
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.unit.stand_ins import OURS, Stage

SERVICE = {"verdict": "converged", "running": 1, "desired": 1, "image": "web:1", "seconds": 2.0}
JUDGED = {
    "verdict": "converged",
    "seconds": 2.0,
    "services": {"web": {**SERVICE, "message": "all tasks run", "last_error": None}},
}
RECORD = {"number": 7, "tag": "1.0"}
OUTCOME = {**JUDGED, "stack": "shop", "record": RECORD, "tag": "1.0", "deployed": True}
FAILED = {"failed": True, "msg": "it failed"}


def task(module: str, **args: Any) -> dict[str, Any]:
    return {"name": module, f"{OURS}.{module}": args}


@pytest.mark.extended
def test_a_run_writes_its_errors_and_releases_to_result_json(tmp_path: Path) -> None:
    stage = Stage(
        tmp_path / "stage",
        {
            f"{OURS}._release_finish": [({}, {"outcome": OUTCOME})],
            f"{OURS}._node_drain": [({}, FAILED)],
        },
    )
    tasks = [
        {
            **task("_node_drain", call="drain_node", arguments={"node": "secret"}),
            "no_log": True,
            "when": "inventory_hostname == 'm2'",
        },
        task("_release_finish"),
        # What is mended is no failure of the run.
        {"name": "Try", "block": [task("_node_drain")], "rescue": [task("say", lines="mended")]},
        task("say", refuse=True, lines=["w1: too old.", "w2: too old."]),
    ]
    play = {"hosts": "managers", "gather_facts": False, "tasks": tasks}
    done = stage.play([play], hosts={"m1": {}, "m2": {}})
    assert done.code == 2, done.output
    text = (stage.folder / "artifacts/staged/result.json").read_text()
    result = json.loads(text)
    assert result["errors"] == ["m2: _node_drain: failed", "w1: too old.", "w2: too old."]
    assert (result["succeeded"], result["playbook"]) == (False, "staged.yml")
    (release,) = result["releases"]
    assert (release["stack"], release["number"], release["verdict"]) == ("shop", 7, "converged")
    assert "secret" not in text


QUOTING = """
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"key": {"type": "str", "no_log": True}})
module.fail_json(msg=f"cannot use {module.params['key']}")
"""
SPEAKING = f"""
from ansible_collections.{OURS}.plugins.plugin_utils.output.printing import Speaking as ActionModule
"""


def test_a_vault_with_short_values_leaves_the_release_in_result_json(tmp_path):
    stage = Stage(tmp_path / "stage", {f"{OURS}._release_finish": [({}, {"outcome": OUTCOME})]})
    vault = VaultLib([("default", VaultSecret(b"open-sesame"))])
    (tmp_path / "vault.yml").write_bytes(vault.encrypt("{workers: 7, user: shop, other: stack}"))
    (tmp_path / "password").write_text("open-sesame")
    play = {"hosts": "m1", "gather_facts": False, "tasks": [task("_release_finish")]}
    options = ("-e", f"@{tmp_path}/vault.yml", f"--vault-password-file={tmp_path}/password")
    done = stage.play([play], *options, hosts={"m1": {}})
    assert done.code == 0, done.output
    (release,) = json.loads((stage.folder / "artifacts/staged/result.json").read_text())["releases"]
    assert (release["stack"], release["number"]) == ("shop", 7)


@pytest.mark.parametrize("key", ["hunter2-one", "hunter2-one\nhunter2-two"])
def test_a_secret_in_a_modules_error_reaches_neither_the_output_nor_the_files(tmp_path, key):
    stage = Stage(tmp_path / "stage", {}, {"quoting": QUOTING})
    (stage.swarm / "plugins/action/quoting.py").write_text(SPEAKING)
    play = {"hosts": "m1", "gather_facts": False, "tasks": [task("quoting", key=key)]}
    done = stage.play([play], hosts={"m1": {}})
    files = stage.folder / "artifacts/staged"
    result = json.loads((files / "result.json").read_text())
    assert result["errors"] == ["m1: cannot use $REDACTED$"]
    assert "hunter2" not in (files / "junit.xml").read_text()
    assert "cannot use $REDACTED$" in done.output
    assert "cannot use hunter2" not in done.output


def test_the_collections_vault_files_mask_their_secrets_but_not_their_settings(tmp_path):
    content = {
        "shop_env_notes": {"separate": {".env": ["STRIPE_KEY"]}, "removed": ["DEBUG"]},
        "registry_user": "deploy",
        "registry_port": 5000,
        "registry_password": "hunter2",
        "registries": [{"address": "hub.example.com", "username": "otter", "password": "otter"}],
        "docker_engine_proxy": "http://me:pw@proxy",
        "vault_own": "walrus",
        "vault_weak": "no",
    }
    public, secret = "STRIPE_KEY DEBUG deploy 5000 hub.example.com does not", "hunter2 otter walrus"
    stage = Stage(tmp_path / "stage", {})
    file = stage.inventory.parent / "group_vars/all/00-cluster.yml"
    file.parent.mkdir(parents=True)
    vault = VaultLib([("default", VaultSecret(b"open-sesame"))])
    file.write_bytes(vault.encrypt(json.dumps(content)))
    (tmp_path / "password").write_text("open-sesame")
    said = task("say", refuse=True, lines=f"{public} {secret} http://me:pw@proxy vault_weak=no")
    play = {"hosts": "m1", "gather_facts": False, "tasks": [said]}
    done = stage.play([play], f"--vault-password-file={tmp_path}/password", hosts={"m1": {}})
    expected = public + " $REDACTED$" * 4 + " vault_weak=$REDACTED$"
    assert expected in done.output.splitlines()
    result = json.loads((stage.folder / "artifacts/staged/result.json").read_text())
    assert result["errors"] == [expected]
