"""The dataclass of definition.yml, and how its keys reach playbooks and the release."""

import json
from dataclasses import fields

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    Inputs,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition import SCHEMA
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    CarriedKeys,
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.resolved_stack import (
    ResolvedStack,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_inputs import (
    describe,
)
from tests.unit.playing import PROJECT

SCHEDULE = {"report": {"when": "0 3 * * *"}}


def names(cls):
    return {field.name for field in fields(cls)}


def test_every_key_of_the_schema_has_a_field():
    derived = {"written", "default_images", "published", "closed"}
    assert names(Definition) - derived == set(SCHEMA.keys)


def test_every_key_with_a_field_in_stack_config_is_carried_there():
    assert names(StackConfig) & set(SCHEMA.keys) <= names(CarriedKeys) | names(Inputs)


def test_no_carried_key_is_hidden_by_a_resolved_input():
    assert not names(CarriedKeys) & names(ResolvedStack)


def test_no_carried_key_is_hidden_by_an_input_of_the_role():
    defaults = yaml.safe_load((PROJECT / "roles/stack/defaults/main.yml").read_text())
    assert not {f"stack_{name}" for name in names(CarriedKeys)} & defaults.keys()


VALUES = {
    "an empty template": ("schedule", None, {}),
    "an empty text": ("before", "", []),
    "a tuple": ("before", ("migrate",), ["migrate"]),
    "a boolean as text": ("auto_tag", "False", False),
    "a strict environment as text": ("strict_env", "false", False),
    "secrets by name": ("secrets", {"token": "value"}, ["token"]),
    "a probe with defaults": ("probe", {}, {}),
    "unevaluated files": ("files", "{{ files }}", ["{{ files }}"]),
}


@pytest.mark.parametrize(("key", "written", "expected"), VALUES.values(), ids=VALUES)
def test_a_value_gets_the_type_of_its_field(key, written, expected):
    assert getattr(Definition.of({key: written}), key) == expected


@pytest.mark.parametrize("key", ["routes", "links", "config_folders", "databases"])
def test_the_command_line_finds_the_services_beside_an_unevaluated_key(tmp_path, key):
    (tmp_path / "docker-stack.yml").write_text("services: {web: {image: 'nginx:1'}}")
    stack, definition = {"name": "shop", "folder": str(tmp_path)}, Definition.of({key: "{{ x }}"})
    found = describe(Templar(DataLoader(), {}), stack, definition, Asked(), {})
    assert (found.definition.settings["web"], found.findings) == ({"replicas": 1}, [])


def test_playbooks_get_the_carried_keys_that_are_set():
    definition = Definition.of({"schedule": SCHEDULE, "auto_tag": "true", "print_url": False})
    inputs = stack_inputs("shop", definition, {}, Asked())
    data = json.loads(json.dumps(ResolvedStack(**encode(inputs), definition=definition).to_json()))
    carried = {key: data[key] for key in names(CarriedKeys) & data.keys()}
    assert carried == {"schedule": SCHEDULE, "auto_tag": True}
    assert ResolvedStack.from_json(data).definition == CarriedKeys(**carried)
