"""The extra variables: their help, and which uses of them the playbooks reject."""

import re
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import command_line
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.refusals import (
    RULES,
    Asked,
    Stack,
    refusals,
    typed_replicas,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.variables import (
    check_typed,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import (
    KINDS,
    check_words,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary import (
    known_variables,
    role_variables,
    vocabulary,
)
from tests.unit.playing import PROJECT, ansible_playbook

WORDS, PLAYBOOKS = vocabulary()


def test_every_extra_variable_and_playbook_has_help() -> None:
    assert [name for name, word in WORDS.items() if not word.help or word.kind not in KINDS] == []
    readers = {name for word in WORDS.values() for name in word.playbooks}
    assert readers <= set(PLAYBOOKS)
    parts = {"options.yml", "in_turn.yml", "release.yml", "preflight.yml"}
    parts |= {"deploy.yml"}  # a second name
    there = {path.name for path in (PROJECT / "playbooks").glob("*.yml")}
    assert set(PLAYBOOKS) == there - parts


def test_every_default_is_valid_for_its_variable() -> None:
    given = {name: word.default for name, word in WORDS.items() if word.default is not None}
    assert check_words(given, WORDS) == []


def test_defaults_in_templates_match_those_in_words_yml() -> None:
    """Each default of an extra variable in a template equals the one in words.yml."""
    files = [*PROJECT.glob("playbooks/**/*.yml"), *PROJECT.glob("roles/*/tasks/**/*.yml")]
    text = "\n".join(path.read_text(encoding="utf-8") for path in files)
    found = re.findall(r"(?<![\w.])(\w+) \| default\((true|false|\d+|'[\w/.]+')\)", text)
    used = {(name, value.strip("'")) for name, value in found if name in WORDS}
    assert len(used) > 10
    wrong = {(name, value) for name, value in used if WORDS[name].usual not in ("", value)}
    assert not wrong


def levels_and_places(findings):
    return [(finding.level, finding.where) for finding in findings]


@pytest.mark.parametrize(
    ("variable", "rejected_by", "read_by"),
    [
        ("canary", "site.yml", "rolling_update.yml"),
        ("canary", "scale.yml", "rolling_update.yml"),
        ("canary", "rotate_secrets.yml", "rollback.yml"),
        ("tag", "rollback.yml", "adopt.yml"),
        ("node", "backup.yml", "maintenance.yml"),
        ("dead", "site.yml", "node_remove.yml"),
        ("report", "audit.yml", "doctor.yml"),
    ],
)
def test_a_playbook_rejects_a_variable_that_it_does_not_read(variable, rejected_by, read_by):
    findings = command_line.check_readers({variable}, WORDS, {rejected_by})
    assert levels_and_places(findings) == [("error", variable)]
    assert rejected_by in findings[0].problem
    assert read_by in findings[0].remedy
    assert command_line.check_readers({variable}, WORDS, {read_by}) == []


def test_the_error_for_an_unread_variable_names_its_playbook_and_the_risk():
    (finding,) = command_line.check_readers({"dead"}, WORDS, {"site.yml"})
    assert str(finding) == (
        "dead: this extra variable is not read by site.yml. It belongs to node_remove.yml. "
        "Without it the run may change more than you intend."
    )


@pytest.mark.parametrize(
    "variable", ["confirm", "volumes", "swarm", "node", "dead", "data", "do", "force"]
)
def test_an_inventory_may_not_set_a_destructive_variable(variable):
    findings = command_line.check_inherited((), WORDS, {"m1": {variable}})
    assert levels_and_places(findings) == [("error", variable)]


@pytest.mark.parametrize("variable", ["node", "archive"])
def test_a_name_must_be_text(variable):
    findings = command_line.check_typed_words({variable: 5}, WORDS)
    assert levels_and_places(findings) == [("error", variable)]
    assert command_line.check_typed_words({variable: "n5"}, WORDS) == []


@pytest.mark.parametrize(
    ("typed", "pieces"),
    [
        ({"node": 5}, ["node: 5 is not valid", "Write a text: in JSON"]),
        ({"stacks_dir": ""}, ["stacks_dir: it was given without a value"]),
        ({"credentials_dir": ""}, ["credentials_dir: it was given without a value"]),
    ],
    ids=["node", "stacks_dir", "credentials_dir"],
)
def test_an_invalid_value_is_rejected_by_name(typed, pieces):
    (finding,) = command_line.check_typed_words(typed, WORDS)
    assert [piece for piece in pieces if piece not in str(finding)] == []


UNREAD = "nothing here reads this extra variable"
MISSPELT = {
    "cannary": f"{UNREAD}. Did you mean canary?",
    "relese_lock": f"{UNREAD}. Did you mean release_lock?",
    "credential_dir": f"{UNREAD}. Did you mean credentials_dir?",
    "dry_run": "nothing here reads this variable, so this would not be a dry run. For a dry run "
    "write --check instead.",
}


@pytest.mark.parametrize(("name", "said"), MISSPELT.items(), ids=MISSPELT)
def test_a_misspelt_variable_is_rejected_with_the_intended_one(name, said):
    known = known_variables(WORDS, role_variables()[0], ["monsterstack"])
    assert [str(one) for one in check_typed([name], known)] == [f"{name}: {said}"]


def test_another_name_for_node_is_rejected():
    (finding,) = command_line.check_synonyms({"host": "n1"}, {"node"}, False, ["n1", "n4"])
    assert finding.remedy.startswith("Write -e node=")


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_every_playbook_starts_by_validating_the_command_line(name):
    """The tables of this file apply to a playbook only through this import."""
    while name != "options.yml":
        first = yaml.safe_load((PROJECT / "playbooks" / name).read_text(encoding="utf-8"))[0]
        assert "ansible.builtin.import_playbook" in first, name
        name = first["ansible.builtin.import_playbook"]


@pytest.mark.extended
def test_deploy_takes_the_variables_of_rolling_update() -> None:
    words = ("-e", "canary=true", "-e", "volumes=true")
    done = ansible_playbook("-i", "inventory/example", "playbooks/deploy.yml", *words)
    assert done.returncode == 2, done.stdout
    assert "volumes: this extra variable is not read" in done.stdout
    assert "canary: this extra variable is not read" not in done.stdout


@pytest.mark.extended
def test_help_needs_no_inventory() -> None:
    done = ansible_playbook("playbooks/help.yml", "-e", "playbook=scale")
    assert done.returncode == 0, done.stdout
    assert re.search(r"^scale\.yml +sets the number of replicas", done.stdout, re.M)
    assert re.search(r"^lock_wait +seconds .*whole number from 0 .*default: 0", done.stdout, re.M)
    assert "confirm" not in done.stdout


def test_help_lists_the_playbooks_for_a_misspelt_one() -> None:
    (said,) = refusals("help", Asked({"playbook": "scael"}, Stack("shop"), playbooks=PLAYBOOKS))
    assert said.startswith("playbook=scael: there is no such playbook. Use site.yml,")


def test_every_playbook_with_a_rule_sets_preflight_operation() -> None:
    """A rule runs only if its playbook sets preflight_operation."""
    named = {}
    for name in PLAYBOOKS:
        file = PROJECT / "playbooks" / name.replace("rolling_update", "deploy")
        first = yaml.safe_load(file.read_text(encoding="utf-8"))[0]
        if operation := first.get("vars", {}).get("preflight_operation"):
            named[name] = f"{operation}.yml"
    assert named == {f"{name}.yml": f"{name}.yml" for name in RULES}


SHOP = Stack(
    "shop",
    "/stacks/shop",
    Definition.of(
        {"build": {"web": {}, "api": {}}, "settings": {"port": 80, "web": {"replicas": 2}}}
    ),
    {"api": {"replicas": 3}, "web": {"memory": "1G"}},
)
ONE_NODE = "Name the one node to remove: -e node=NAME."
ANEW = "Name the reinstalled machine: -e node=NAME."
# Each row: the playbook, what was typed, how each refusal begins.
ASKED: dict[str, tuple[str, dict[str, Any], list[str]]] = {
    "no word needed": ("site", {}, []),
    "a group that is dead": (
        "site",
        {"node": "w1,workers", "dead": True},
        ["node=w1,workers: workers is a group"],
    ),
    "nobody is dead": ("site", {"dead": "yes"}, ["dead marks the machines"]),
    "nobody has to be": ("site", {"dead": "no"}, []),
    "a command": ("exec", {"service": "web", "cmd": "ls"}, []),
    "no command": ("exec", {"service": "web"}, ["Name the command and the service: -e serv"]),
    "logs since": ("logs", {"since": "1h30m"}, []),
    "no span of time": ("logs", {"since": "10min"}, ["since: '10min' is not a duration; write it"]),
    "a plain stack file": ("adopt", {}, []),
    "all playbooks": ("help", {}, []),
    "one of them": ("help", {"playbook": "site"}, []),
    "by its file": ("help", {"playbook": "site.yml"}, []),
    "no such one": ("help", {"playbook": "x"}, ["playbook=x: there is no such playbook."]),
    "work": ("maintenance", {"do": "reboot", "node": "w1, m1"}, []),
    "no work": ("maintenance", {}, ["Name the action for each node"]),
    "unknown work": ("maintenance", {"do": "rebot"}, ["do=rebot: there is no such action. Name"]),
    "no such file and node": (
        "maintenance",
        {"do": "/no/x.yml", "node": "w9"},
        [
            "do=/no/x.yml: there is no file /no/x.yml.",
            "node=w9: the inventory has no w9. It has m1",
        ],
    ),
    "a file of tasks": ("maintenance", {"do": str(PROJECT / "site.yml")}, []),
    "nobody goes": ("node_remove", {}, [ONE_NODE]),
    "two go at once": ("node_remove", {"node": "w1,w2"}, [ONE_NODE]),
    "two that are dead": ("node_remove", {"node": "w1,w2", "dead": "true"}, []),
    "one that the inventory lost": ("node_remove", {"node": "w9"}, []),
    "a group goes": ("node_remove", {"node": "managers"}, ["node=managers: managers is a group"]),
    "all go": ("node_remove", {"node": "all", "dead": "true"}, ["node=all: all is a group"]),
    "nobody is new": ("node_replace", {}, [ANEW]),
    "a new one": ("node_replace", {"node": "w1"}, []),
    "an unknown one": ("node_replace", {"node": "w1,w9"}, [ANEW]),
    "no page": ("probe", {}, ["/stacks/shop/definition.yml defines no `probe`"]),
    "a release": ("rolling_update", {"tag": "2", "services": "web"}, []),
    "neither release nor service": (
        "rolling_update",
        {"services": "db,web"},
        [
            "Name the release with -e tag: tga is a variable of no playbook here.",
            "services=db,web: there are images of web, api, not of db.",
        ],
    ),
    "replicas": ("scale", {"web": 3, "api": "9999"}, []),
    "replicas of a named service": ("scale", {"service": "web", "replicas": 3}, []),
    "replicas of nobody": ("scale", {"replicas": 3}, ["service and replicas belong together"]),
    "a service without a number": (
        "scale",
        {"service": "db", "replicas": 3},
        [
            "Name a service and its number of replicas: ansible-playbook playbooks/scale.yml -e "
            "web=NUMBER. The stack shop can scale web, api, not tga, db."
        ],
    ),
    "no replicas": (
        "scale",
        {"web": 0, "api": "x"},
        ["web=0 is not a number of replicas from 1 to 9999.", "api=x is not a number"],
    ),
    "no service": (
        "scale",
        {"port": 3},
        [
            "Name a service and its number of replicas: ansible-playbook playbooks/scale.yml -e "
            "web=NUMBER. The stack shop can scale web, api, not tga."
        ],
    ),
    "confirmed": ("teardown", {"confirm": "shop"}, []),
    "not confirmed": ("teardown", {}, ["This removes the stack shop. To confirm, add -e conf"]),
    "another stack": ("teardown", {"confirm": "blog"}, ["This removes the stack shop."]),
}


@pytest.mark.parametrize(("operation", "typed", "expected"), ASKED.values(), ids=ASKED)
def test_each_playbook_rejects_missing_or_invalid_variables(
    operation: str, typed: dict[str, Any], expected: list[str]
) -> None:
    nodes, groups = ["m1", "w1", "w2"], {"all", "managers", "workers"}
    asked = Asked(typed, SHOP, nodes, groups, ["tga"], ["site.yml"])
    said = refusals(operation, asked)
    assert len(said) == len(expected), said
    assert [line[: len(piece)] for line, piece in zip(said, expected, strict=True)] == expected


def test_service_and_replicas_are_equivalent_to_name_equals_number() -> None:
    typed = {"service": "web", "replicas": 3, "api": "2"}
    assert typed_replicas(typed) == {**typed, "web": 3}
    assert typed_replicas({"api": "2"}) == {"api": "2"}


def test_adopt_rejects_a_templated_stack_file() -> None:
    folder = PROJECT / "stacks/monsterstack"
    (said,) = refusals("adopt", Asked({}, Stack("monsterstack", str(folder))))
    assert said.startswith(f"{folder}/compose.yml.j2 is a template")
    assert said.endswith("name it: -e stack=NAME.")


def test_scale_explains_when_a_stack_has_no_scalable_service() -> None:
    (said,) = refusals("scale", Asked({}, Stack("empty")))
    assert said.endswith("-e SERVICE=NUMBER. The stack empty can scale nothing.")


def test_an_internal_variable_is_rejected_as_an_extra_variable() -> None:
    """Overriding preflight_operation would let teardown.yml run without confirmation."""
    typed = ("-i", "inventory/local", "-e", "preflight_operation=none")
    done = ansible_playbook("playbooks/teardown.yml", *typed)
    assert done.returncode == 2, done.stdout
    assert "preflight_operation: the playbooks set this themselves. Leave it out." in done.stdout


def test_an_unknown_service_is_rejected_even_if_the_stack_builds_nothing() -> None:
    stack = Stack("shop", "/stacks/shop", Definition.of({"images": {"web": "nginx:1.27"}}))
    asked = Asked({"tag": "2.0", "services": "wbe"}, stack, ["m1"], {"all"}, [], PLAYBOOKS)
    (said,) = refusals("rolling_update", asked)
    assert said.endswith("not to wbe.")
