"""An error in an inventory's file names the file, the line and the cause."""

import pytest
from ansible.errors import AnsibleOptionsError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import (
    inventory_files,
    inventory_syntax,
    selection,
)

GROUPS = {"groups": {"all": ["m1"], "managers": ["m1"], "workers": []}}
SECRET = (("default", VaultSecret(b"open-sesame")),)
BROKEN = {
    "a no-break space": ("a:\xa01\nb: 2\n".encode(), "line 1: there is a no-break space"),
    "a fence": (b"a: 1\n```\n", "line 2: ``` is a fence"),
    "a tab": (b"a:\n\tb: 1\n", "line 2: "),
    "brackets": (b"a: " + b"[" * 5000, "line 1: "),
    "Windows-1252": ("a: 1\n# café\n".encode("cp1252"), "line 2: it is not saved as UTF-8"),
    "UTF-16": ("a: 1\n".encode("utf-16"), "it is not saved as UTF-8"),
}


@pytest.fixture
def load(tmp_path, monkeypatch):
    monkeypatch.setattr(_compat, "cli_option", lambda _name: [str(tmp_path)])

    def run(name, content, secrets=SECRET):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(content)
        loader = DataLoader()
        loader.set_vault_secrets(secrets)
        inventory_files.load(loader, GROUPS)

    return run


@pytest.mark.parametrize(("content", "cause"), BROKEN.values(), ids=BROKEN)
def test_a_broken_file_is_named(tmp_path, load, content, cause):
    with pytest.raises(AnsibleOptionsError, match=rf"all/cluster\.yml[,:] {cause}"):
        load("group_vars/all/cluster.yml", content)
    (tmp_path / "hosts.yml").write_bytes(content)
    message = inventory_syntax.in_hosts_files([tmp_path])
    assert message.startswith(f"{tmp_path}/hosts.yml")
    assert cause in message


@pytest.mark.parametrize("text", ["a: 1\nb: *hunter2\n", "a: 1\nb: !hunter2 c\n"])
def test_an_error_in_a_vault_has_its_line_and_no_value(load, text):
    with pytest.raises(AnsibleOptionsError, match=r"m1\.yml, line 2") as raised:
        load("host_vars/m1.yml", VaultLib(SECRET).encrypt(text))
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize("secrets", [[], [("default", VaultSecret(b"outdated"))]])
def test_a_vault_that_the_password_does_not_open_is_named(load, secrets):
    with pytest.raises(AnsibleOptionsError, match=r"locked\.yml: no vault password"):
        load("group_vars/all/locked.yml", VaultLib(SECRET).encrypt("a: 1"), secrets=secrets)


def test_files_that_ansible_accepts_or_does_not_read_pass(tmp_path, load):
    load("group_vars/workers.yml", b"```")
    load("group_vars/managers.yml", b"")
    load("host_vars/m1.yml", VaultLib(SECRET).encrypt("a: 1"), secrets=[])
    (tmp_path / "hosts.yml").write_text("all: {vars: {a: !vault x, b: 1, b: 2}}")
    assert inventory_syntax.in_hosts_files([tmp_path]) == ""


def test_a_definition_in_utf16_is_named(tmp_path):
    (tmp_path / "definition.yml").write_text("stack_definition: {}", "utf-16")
    with pytest.raises(AnsibleOptionsError, match="not saved as UTF-8"):
        selection.nodes_of(tmp_path / "definition.yml")
