"""A release of only the values keeps the running release's images and settings."""

import json
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import lost_variables
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import values_only
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks

WEB = {
    "image": "web:1",
    "command": "serve --password ${PASSWORD}",
    "entrypoint": "one",
    "env_file": "web.env",
    "environment": {"FIXED": "1", "MODE": "${MODE:-default}"},
}


def read(folder, dotenv="PASSWORD=old\nMODE=old", own="A=1\nB=2", notes=(), **edits):
    (folder / "compose.yml").write_text(json.dumps({"services": {"web": WEB | edits}}))
    (folder / ".env").write_text(dotenv)
    (folder / "web.env").write_text(own)
    plain = plain_stacks.read(folder, Definition(), {})
    variables, supplied = plain.trace()
    return replace(variables, **dict(notes)).noted_in(plain.read.document), supplied.places


def test_the_variables_change_and_the_working_trees_edits_stay_out(tmp_path):
    recorded = read(tmp_path)[0]
    environment = {**WEB["environment"], "FIXED": "2", "UNFINISHED": "1"}
    edits = {"image": "web:2", "entrypoint": "two", "environment": environment, "user": "1"}
    today, places = read(tmp_path, "PASSWORD=new", "A=3\nC=4", **edits)
    assert values_only.applied(recorded, today, places)["services"]["web"] == {
        **recorded["services"]["web"],
        "command": today["services"]["web"]["command"],
        "environment": {"FIXED": "1", "MODE": "default", "A": "3", "C": "4"},
    }


def test_only_a_config_with_values_gets_its_new_content(tmp_path):
    document, places = read(tmp_path)
    recorded, today = (
        {**document, "configs": {name: {"name": age} for name in ("dotenv", "page")}}
        for age in ("old", "new")
    )
    configs = values_only.applied(recorded, today, replace(places, configs=["dotenv"]))["configs"]
    assert configs == {"dotenv": {"name": "new"}, "page": {"name": "old"}}


@pytest.mark.parametrize(("removed", "lost"), [([], ["B", "MODE"]), (["B", "MODE"], [])])
def test_a_variable_that_env_unset_has_removed_is_not_lost(tmp_path, removed, lost):
    recorded = read(tmp_path)[0]
    today = read(tmp_path, "PASSWORD=old", "A=1", {"removed": removed})[0]
    running = {"web": recorded["services"]["web"]["environment"]}
    assert lost_variables.lost(today, recorded, running) == lost


@pytest.mark.parametrize(("before", "replaced"), [([], ["A"]), (["A"], [])])
def test_derived_values_never_replace_those_that_an_instance_runs_with(tmp_path, before, replaced):
    recorded = read(tmp_path, notes={"derived": before})[0]
    today = read(tmp_path, own="A=new\nNEW=1", notes={"derived": ["A", "NEW"]})[0]
    assert lost_variables.newly_derived(today, recorded) == replaced
