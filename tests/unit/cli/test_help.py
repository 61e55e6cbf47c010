"""The command's help: its groups, examples and options."""

import re
import shlex

import click
import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.check_names import CHECKS
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import RULES
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import explain
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    playbook_groups,
)
from monsterstack.collection import all_variables, subcommands, usages
from monsterstack.env import commands as env
from monsterstack.live import commands as live
from monsterstack.main import application
from monsterstack.request import Request
from tests.unit.cli import test_main
from tests.unit.cli.test_main import invoke
from tests.unit.playing import PROJECT

project = test_main.project  # an autouse fixture

GROUPS = ["Set up", "Release", "Inspect", "Data", "Nodes", "Recovery"]
BY_NAME = {command.name: command for command in subcommands().values()}
NAMES = sorted({*BY_NAME, *live.builders(), *env.builders(), "completion"})


def parse(words):
    """Parse a line as the program does, and run nothing. Return the command's name and values."""
    command, context, names = application(), None, []
    while isinstance(command, click.Group):
        context = click.Context(command, parent=context)
        name, command, words = command.resolve_command(context, words)
        names.append(name)
    return " ".join(names), command.make_context(name, words, parent=context).params


def names_by_heading(line):
    sections = dict(re.findall(r"^(\w[\w ]+):\n((?:  .+\n)+)", invoke(line).output, re.M))
    sections.pop("Options", None)
    return {title: re.findall(r"^  (\S.*?)  ", rows, re.M) for title, rows in sections.items()}


def test_the_list_starts_with_15_commands_that_the_guide_teaches():
    title, names = next(iter(names_by_heading("help").items()))
    assert (title, len(names), len(set(names))) == ("The first year", 15, 15)
    pages = re.findall(r"^\d\. \[.+?\]\((.+?)\)", (PROJECT / "docs/README.md").read_text(), re.M)
    guide = "".join((PROJECT / "docs" / page).read_text() for page in pages)
    assert [name for name in names if not re.search(rf"monsterstack {name}[ `\n]", guide)] == []


def test_help_checks_lists_every_rule_and_check_once():
    assert list(names_by_heading("help checks").values()) == [list(RULES), list(CHECKS)]


def test_no_check_hides_the_help_of_a_command():
    assert not {"checks", *RULES, *CHECKS} & {name.split()[0] for name in NAMES}


@pytest.mark.parametrize(
    ("name", "start", "end"),
    [
        ("place-room", "error: ", "reservations that do not fit."),
        ("env-lost", "error: ", "stack. --force does not skip it."),
        ("port-reserved", "error: ", "needs. --skip-checks and --force do not skip it."),
        ("database-unpinned", "warning: ", "version. `strict` leaves its warnings alone."),
        ("host-name", "rejects ", "two hosts with the same host name."),
    ],
)
def test_help_explains_one_check_and_what_cannot_skip_it(name, start, end):
    assert list(names_by_heading(f"help {name}").values()) == [[name]]
    text = " ".join(invoke(f"help {name}").output.split())
    assert f"{name} {start}" in text
    assert text.endswith(end)


def test_the_list_has_every_command_once_in_its_group():
    listed = names_by_heading("--help")
    del listed["The first year"]
    assert list(listed) == GROUPS
    assert sorted(name for names in listed.values() for name in names) == NAMES
    assert {"add-backups", "volume backup", "backup"} <= set(listed["Data"])


def test_a_subgroup_lists_only_its_own_commands():
    rows = re.findall(r"^  ([a-z-]+)  ", invoke("volume --help").output, re.M)
    assert (
        " ".join(sorted(rows)) == "backup download files import keep load move restore restore-file"
    )


@pytest.mark.parametrize("name", NAMES)
def test_every_command_shows_examples_that_its_parser_accepts(name):
    examples = re.findall(r"^  monsterstack (.+)", invoke(f"help {name}").output, re.M)
    assert set(usages()[name].examples) <= set(examples)
    assert usages()[name].examples
    for example in usages()[name].examples:
        parsed, params = parse(shlex.split(example))
        assert parsed == name
        if name in BY_NAME and name != "help":
            Request.parse(BY_NAME[name], params)  # raises for a missing or invalid value


@pytest.mark.parametrize(
    "similar",
    [("add-backups", "volume backup", "backup"), ("volume restore", "recover", "restore")],
    ids=["backups", "restores"],
)
def test_similar_commands_name_each_other(similar):
    for name in similar:
        text = " ".join(invoke(f"help {name}").output.split())
        assert [other for other in similar if other != name and f"'{other}'" not in text] == []


@pytest.mark.parametrize(
    ("line", "option"),
    [
        ("status --dry-run", "--dry-run"),
        ("lint --yes", "--yes"),
        ("postgres --stack shop", "--stack"),
        ("add blog --user root", "--user"),
        ("export-credentials -K", "--ask-become-pass"),
        ("env list --private-key key", "--private-key"),
    ],
)
def test_an_option_without_an_effect_is_accepted_but_not_listed(line, option):
    name, _params = parse(shlex.split(line))
    assert not re.search(rf"^  (-\w, )?{option}\b", invoke(f"help {name}").output, re.M)
    assert re.search(rf"^  (-\w, )?{option}\b", invoke("help deploy").output, re.M)


def test_the_lint_names_only_its_own_report():
    assert re.findall(r"\w+\.json", invoke("help lint").output) == ["lint.json"]


def test_deploy_names_the_playbook_that_does_the_work():
    named = re.search(r"Runs the playbook (\w+\.yml)", invoke("help deploy").output)[1]
    assert f"import_playbook: {named}" in (PROJECT / "playbooks/rolling_update.yml").read_text()


def test_a_variable_has_its_own_help_only_for_playbooks_that_read_it():
    for name, word in all_variables().items():
        assert set(word.help_in) <= set(word.playbooks), name


def test_help_yml_lists_every_playbook_under_the_same_groups():
    purposes = {playbook: command.help for playbook, command in subcommands().items()}
    lines = explain(all_variables(), purposes, "", playbook_groups())
    starts = [line.split("  ")[0].removesuffix(":") for line in lines]
    shown = [start for start in starts if start in purposes or start in GROUPS]
    assert sorted(shown) == sorted([*purposes, *GROUPS])
    assert shown[shown.index("Recovery") + 1] == "volume_restore.yml"
