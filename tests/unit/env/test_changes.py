"""`monsterstack env` changes the file from which a service gets the value."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.changes import Values
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored

SECRET = "the-old-password"
FILES = {
    ".env": f"KEY={SECRET}\nUNUSED=1\n",
    "web.env": f"URL=db://a:{SECRET}@db\nBOTH=1\nSAME=1\nHIDDEN=1\n",
    ".env.production": "BOTH=2\nSAME=1\nMOUNTED=1\n",
}
WEB = {
    "image": "web:1",
    "environment": {name: f"${{{name}:-}}" for name in ("NEW", "HIDDEN", "GIVEN")}
    | {"KEY": "${KEY:?}"},
    "env_file": ["web.env"],
    "volumes": ["./.env.production:/app/.env:ro"],
}


@pytest.fixture
def values(tmp_path):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (tmp_path / "compose.yml").write_text(json.dumps({"services": {"web": WEB}}))
    definition, given = Definition(dialect="compose", files=["../../compose.yml"]), {"GIVEN": "1"}

    def render(texts):
        return plain_stacks.read(folder, definition, given, "", Stored.of(folder, FILES | texts))

    return Values("shop", Stored.of(folder, FILES), given, render)


PLACES = {
    "URL": ["web.env"],
    "MOUNTED": [".env.production"],
    "SAME": ["web.env", ".env.production"],
    "NEW": [".env"],
    "HIDDEN": ["web.env", ".env"],
}


@pytest.mark.parametrize("name", PLACES)
def test_a_value_goes_to_the_files_that_pass_it_on(values, name):
    change = values.set({name: "new"}, "")
    assert (list(change.texts), change.warnings) == (PLACES[name], [])
    assert all(f"{name}=new\n" in text for text in change.texts.values())


@pytest.mark.parametrize("name", ["BOTH", "UNKNOWN"])
def test_an_ambiguous_variable_needs_a_file(values, name):
    with pytest.raises(ValueError, match="--file"):
        values.set({name: "new"}, "")
    assert list(values.set({name: "new"}, "web.env").texts) == ["web.env"]


def test_a_value_without_effect_is_reported(values):
    assert values.set({"UNUSED": "2"}, ".env").warnings
    with pytest.raises(ValueError, match="shop_env"):
        values.set({"GIVEN": "2"}, "")


def test_a_copy_of_the_old_secret_is_named_without_the_value(values):
    (warning,) = values.replace(".env", "KEY=new\nUNUSED=1\n").warnings
    assert "URL" in warning
    assert SECRET not in warning


def test_a_change_that_would_fail_a_release_is_rejected(values):
    with pytest.raises(ValueError, match="KEY"):
        values.unset(["KEY"], "")
    with pytest.raises(ValueError, match="line 1"):
        values.replace("web.env", "A='open\n")


def test_a_second_run_changes_nothing(values):
    assert not values.set({"KEY": SECRET}, "").texts
    assert not values.unset(["NEW"], "").texts


def test_values_are_listed_only_on_request(values):
    masked, shown = ("\n".join(values.listing("", shows)) for shows in (False, True))
    assert SECRET not in masked
    assert "MOUNTED=*" in masked
    assert f"KEY={SECRET}" in shown


def test_a_variable_that_no_program_can_start_with_is_rejected(values):
    assert values.set({"NEW": "$" * (2**17 - 5)}, "").texts
    with pytest.raises(ValueError, match="its variable NEW has 128 KiB") as rejected:
        values.set({"NEW": "z" * (2**17 - 4)}, "")
    assert "zz" not in str(rejected.value)
