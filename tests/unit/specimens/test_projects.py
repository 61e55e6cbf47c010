"""A release finds the same secrets, values and volumes in the files of earlier versions."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect import images
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dialect import (
    ImageConfig,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.specimens.files import content, loaded, unpacked
from tests.unit.playing import PROJECT, ansible_playbook

NAMES = loaded(1, "secrets.json")
SECRET_NAMES = "secret | monsterstack.swarm._secret_names(__stack, __secret_key)"
PLAIN = "lookup('monsterstack.swarm._context', 'plain')"


def evaluated(project, expression, *words):
    """Evaluate an expression after preflight has accepted the credentials for the old cluster."""
    inventory = project / "inventory/prod/hosts.yml"
    inventory.parent.mkdir(parents=True, exist_ok=True)
    inventory.write_text("managers: {hosts: {m1: {ansible_connection: local}}}\n")
    stacks = {
        stack: {"services": {"any": {"secrets": list(names.values())}}}
        for stack, names in NAMES.items()
    }
    steps = str(PROJECT / "roles/preflight/tasks/steps.yml")
    result = {"content": f"{{{{ ({expression}) | to_json }}}}", "dest": str(project / "result")}
    play = {
        "hosts": "m1",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
        "vars": {
            "preflight_host": {"stacks": stacks, "secrets": []},
            "preflight_plan": {"exists": True, "cluster_id": "old", "primary": "m1"},
            "preflight_credentials": True,
        },
        "tasks": [
            {"ansible.builtin.import_tasks": steps, "vars": {"__preflight_steps": ["credentials"]}},
            {"ansible.builtin.copy": result},
        ],
    }
    (project / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook("-i", inventory, project / "play.yml", *words, cwd=project)
    assert done.returncode == 0, done.stdout
    return json.loads((project / "result").read_text())


def test_the_first_credentials_and_the_first_definition_give_the_same_secrets(tmp_path):
    folder = unpacked(1, "credentials.tar.gz", tmp_path / "inventory/credentials/prod")
    before = content(folder)
    unpacked(2, "project.tar.gz", tmp_path)
    (tmp_path / "inventory/prod/group_vars").mkdir(parents=True)
    (tmp_path / "inventory/prod/group_vars/all.yml").write_text(
        f"stacks: [monsterstack]\nstacks_dir: {tmp_path}/stacks\n"
    )
    names, inputs = evaluated(tmp_path, f"[{SECRET_NAMES}, __inputs]")
    assert names == NAMES["monsterstack"]
    assert content(folder).items() >= before.items()
    assert inputs["folder"] == str(tmp_path / "stacks/monsterstack")
    assert [entry["name"] for entry in inputs["backup"]] == ["monsterstack_redis_data"]
    assert list(inputs["pins"]) == ["monsterstack.redis"]


def test_the_exported_vault_replaces_the_credentials(tmp_path):
    unpacked(3, "project.tar.gz", tmp_path)
    bundled = f"--extra-vars=stacks_dir={PROJECT}/stacks"
    names = evaluated(tmp_path, SECRET_NAMES, "--vault-password-file=password", bundled)
    assert names == NAMES["monsterstack"]


def test_a_clone_gets_the_env_files_from_the_vault(tmp_path):
    unpacked(6, "project.tar.gz", tmp_path)
    plain = evaluated(tmp_path, PLAIN, "--vault-password-file=password")
    web = plain["document"]["services"]["web"]
    assert web["image"] == "web:7"
    # Swarm would evaluate the braces too, so they are escaped for it.
    assert web["environment"] == {"GREETING": 'café {{"{{"}} no template }}'}


@pytest.mark.parametrize("number", [5, 7], ids=["named by the dialect", "kept"])
def test_each_folder_mounts_the_volume_that_has_its_data(number, tmp_path):
    folder = unpacked(number, "project.tar.gz", tmp_path) / "shop"
    files = sorted((file.name for file in folder.iterdir()), reverse=True)
    stack = plain_stacks.read(folder, Definition.of({"dialect": "compose", "files": files}), {})
    declared = {"wiki": ImageConfig("wiki:1", ["/var/wiki"])}
    services = compose.parse(images.completed(stack.read.document, declared)).services
    for name, expected in loaded(number, "volumes.json").items():
        mounted = {volume.target: volume.source for volume in services[name].volumes}
        assert mounted.items() >= expected.items()
