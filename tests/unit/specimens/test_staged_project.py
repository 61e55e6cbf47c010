"""A project that version 2.0 has written keeps production's values apart from all others."""

from dataclasses import replace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import read_stacks
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import on_server
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import (
    encrypted_files,
    revisions,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.stack_vault import StackVault
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import env_files
from tests.specimens.files import unpacked

PRODUCTION = {
    "DB_PASSWORD": "made-up-7f3a91c2",
    "STRIPE_KEY": "sk_production_made_up",
    "WORKERS": "4",
}
STAGING = {"DB_PASSWORD": "c049d517858dda4eafd8c008a57b0d2e", "STRIPE_KEY": "", "WORKERS": "4"}


@pytest.fixture
def project(tmp_path):
    return unpacked(8, "project.tar.gz", tmp_path / "shop")


def opened(project, stack="shop"):
    """Return a stack's services and its vault."""
    folder, inventory = project / "stacks/shop", project / "inventory"
    variables = encrypted_files.read(env_files.vault_path(inventory, stack), project)
    prefix = stack.replace("-", "_")
    texts, notes = variables[f"{prefix}_env_files"], variables.get(f"{prefix}_env_notes")
    stored = env_files.Stored.of(folder, texts, notes)
    written = yaml.safe_load((folder / "definition.yml").read_text())["stack_definition"]
    written["routes"][0]["host"] = "shop.example.com"  # Ansible evaluates this template
    plain = on_server.read(folder, Definition.of(written), {}, stack, stored)
    assert plain.read.findings == []
    vault = StackVault(inventory, stack, plain.value_files, stored, project=project)
    return compose.parse(plain.read.document).services, vault


@pytest.mark.parametrize(("stack", "values"), [("shop", PRODUCTION), ("shop-staging", STAGING)])
def test_each_stack_gets_its_own_values_and_not_the_laptops(project, stack, values):
    services, _vault = opened(project, stack)
    assert services["web"].environment == values
    assert services["db"].environment == {"POSTGRES_PASSWORD": values["DB_PASSWORD"]}


def test_the_override_file_keeps_the_volumes_and_leaves_the_mounted_code_out(project):
    services, _vault = opened(project)
    mounted = {
        name: {volume.target: volume.source for volume in service.volumes}
        for name, service in services.items()
    }
    assert mounted == {
        "web": {"/app/uploads": "dir-uploads"},
        "db": {"/var/lib/postgresql/data": "data"},
    }


def test_only_a_later_change_of_the_laptops_file_is_an_edit(project):
    _services, vault = opened(project)
    assert vault.local_files().differences() == {".env": ["STRIPE_KEY", "WORKERS", "TRACE"]}
    assert vault.local_files().edits() == {}
    with (project / ".env").open("a") as file:
        file.write("REGION=eu\n")
    _services, vault = opened(project)
    assert vault.local_files().edits() == {".env": ["REGION"]}


def test_the_first_change_keeps_the_notes_and_outdates_the_file_without_a_revision(project):
    _services, vault = opened(project)
    before = vault.stored
    vault.store({".env": before.texts[".env"].replace("WORKERS=4", "WORKERS=8")})
    services, vault = opened(project)
    after = vault.stored
    assert services["web"].environment == PRODUCTION | {"WORKERS": "8"}
    assert replace(after.notes, revision=0, salt="", lineage=[]) == before.notes
    assert before.notes.removed == ["TRACE"]
    released = revisions.of(after.texts, after.notes)
    reason = revisions.lack(before.texts, before.notes, released)
    assert reason == "it is older than the running revision 1"


def test_staging_is_still_an_instance_of_production(project):
    settings = yaml.safe_load((project / "inventory/group_vars/all/cluster.yml").read_text())
    listed, findings = read_stacks(settings["stacks"])
    assert findings == []
    staging = listed[-1]
    assert (staging.name, staging.folder) == ("shop-staging", "shop")
    assert staging.domain == "staging.example.com"
