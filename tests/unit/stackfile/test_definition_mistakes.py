"""Mistakes in a definition.yml, a template or the inventory's values are named with their place."""

import json

import pytest
from ansible.errors import AnsibleOptionsError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import RULES
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import stack_inputs
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import as_typed
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import (
    selection as stack_files,
)
from tests.unit.playing import ansible_playbook

STACK = "services: {db: {image: db, volumes: ['data:/data']}}\nvolumes: {data: }"


def take(folder, definition, inventory="{}"):
    """What a run means by the stack shop; `inventory` is the text of its group_vars."""
    (folder / "compose.yml").write_text(STACK)
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": definition}))
    (folder / "group_vars").mkdir()
    (folder / "group_vars/all.yml").write_text(inventory)
    loader = DataLoader()
    variables = {
        **loader.load_from_file(str(folder / "group_vars/all.yml")),
        "groups": {"all": ["w1"]},
        "ansible_inventory_sources": [str(folder / "hosts.yml")],
    }
    stack = {"name": "shop", "file": str(folder / "definition.yml"), "folder": str(folder)}
    return stack_inputs.take(loader, Templar(loader, variables), variables, [stack], {}, {})["shop"]


@pytest.mark.parametrize("text", ["0022", "NO", "on", "12:30", "222:22", "1_000", "0x1F", "1.10"])
@pytest.mark.parametrize(
    "inventory", ["shop_env:\n  A: {}", "stacks:\n  - {{name: shop, env: {{A: {}}}}}"]
)
def test_a_value_that_yaml_changes_needs_quotes(tmp_path, inventory, text):
    (found,) = take(tmp_path, {}, inventory.format(text))["errors"]
    assert found["where"].endswith("shop_env.A")


def test_values_that_yaml_preserves_need_no_quotes(tmp_path):
    inventory = (
        "shop_env: {A: 80, B: true, C: False, D: '0022', E: 2001-01-01}\nother_env: {A: 0120}"
    )
    assert take(tmp_path, {}, inventory)["errors"] == []


def test_a_capitalised_boolean_is_an_error_of_the_lint(tmp_path):
    (remark,) = take(tmp_path, {}, "shop_env: {A: True, B: true, C: 'True'}")["remarks"]
    assert (remark["rule"], remark["level"], remark["where"][-1]) == ("env-number", "error", "A")


def test_a_secret_that_yaml_changes_is_an_error_of_the_lint(tmp_path):
    (remark,) = take(tmp_path, {}, "shop_secrets: {a: 01234, b: 1234, c: '01234'}")["remarks"]
    assert (remark["rule"], remark["level"], remark["where"][-1]) == ("env-number", "error", "a")
    assert "1234" not in remark["problem"] + remark["remedy"]


def test_build_arguments_need_quotes_too(tmp_path):
    (found,) = take(tmp_path, {"build_args": {"PY": "3"}}, "shop_build_args: {PY: 3.10}")["errors"]
    assert found["where"] == f"{tmp_path}/group_vars/all.yml:1: shop_build_args.PY"
    file = tmp_path / "definition.yml"
    file.write_text("stack_definition:\n  lint: {strict: yes}\n  build_args: {A: 1.5, PY: 3.10}")
    (found,) = as_typed.check_definition("file", stack_files.nodes_of(file))
    assert found.where == "file:3: stack_definition.build_args.PY"


RIGHT = {
    "secrets": {"db": "x"},
    "renewable": ["db"],
    "pins": {"shop.data": ["w1"]},
    "settings": {"port": 80, "db": {"replicas": 1}},
    "backup": [{"name": "data", "service": "db"}, {"name": "shop_data", "service": "shop_db"}],
}
UNKNOWN = [
    ({}, None),
    ({"renewable": ["bd"]}, "renewable"),
    ({"pins": {"shop.data": ["w2"]}}, "pins.shop.data"),
    ({"settings": {"prot": 80}}, "settings"),
    ({"settings": {"db": {"replica": 1}}}, "settings.db"),
    ({"backup": [{"name": "date", "service": "db"}]}, "backup"),
    ({"backup": [{"name": "data", "service": "shop_db"}]}, "backup"),
]


@pytest.mark.parametrize(("wrong", "place"), UNKNOWN)
def test_a_reference_to_an_unknown_name_is_reported_with_its_key(tmp_path, wrong, place):
    taken = take(tmp_path, {**RIGHT, **wrong})
    assert taken["errors"] == []
    assert [one["where"].partition("stack_definition.")[2] for one in taken["remarks"]] == (
        [place] if place else []
    )
    assert all(one["rule"] in RULES for one in taken["remarks"])


def test_an_undefined_variable_is_named_with_its_key(tmp_path):
    with pytest.raises(stack_files.DefinitionError, match=r"stack_definition\.pins: .*'nope'"):
        take(tmp_path, {"tag": "1", "pins": {"a": "{{ nope }}"}})


def test_a_duplicate_key_is_rejected_with_its_line(tmp_path):
    (tmp_path / "definition.yml").write_text("stack_definition:\n  tag: '1'\n  tag: '2'")
    with pytest.raises(AnsibleOptionsError, match="line 3: tag"):
        stack_files.nodes_of(tmp_path / "definition.yml")


def test_a_broken_symlink_as_definition_is_an_error(tmp_path):
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/compose.yml").write_text(STACK)
    (tmp_path / "shop/definition.yml").symlink_to("gone.yml")
    words = ("-e", f"stacks_dir={tmp_path}", "-e", "stack=shop", "-e", "offline=true")
    done = ansible_playbook("-i", "inventory/example", "playbooks/lint.yml", *words)
    assert done.returncode
    assert "broken link" in done.stdout


@pytest.mark.parametrize(
    ("message", "lines"),
    [
        ("'imgae' is undefined", [2]),
        ("object of type 'dict' has no attribute 'prot'", [3, 4]),
        ("something else", []),
    ],
)
def test_an_undefined_template_variable_is_traced_to_its_lines(tmp_path, message, lines):
    template = tmp_path / "compose.yml.j2"
    template.write_text("# imgae prot\n{{ imgae.web }}\n{{ settings.prot }}\n{{ a['prot'] | x.y }}")
    assert stack_files.lines_with_undefined(template, message) == lines
