"""What was typed, judged before any of it is used."""

import random
import string
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import command_line
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import (
    Word,
    check_words,
)

WORDS = {
    "confirm": Word("name"),
    "node": Word("names"),
    "volumes": Word("bool"),
    "serial": Word("whole", least=1, most=1000),
    "probe_rate": Word("number", least=0.1, most=200, inventory=True),
    "archive": Word("path"),
    "do": Word("text"),
}
TEMPLATES = ["{{ x }}", "a{% if %}", "{# c #}", "{{", ["a", "{{ x }}"], {"a": {"b": "{{ x }}"}}]


def said(findings: Any) -> list[str]:
    return [str(finding) for finding in findings]


@pytest.mark.parametrize("value", TEMPLATES, ids=str)
@pytest.mark.parametrize("word", WORDS)
def test_jinja_braces_are_rejected_in_every_extra_variable(word: str, value: Any) -> None:
    (finding,) = command_line.check_typed_words({word: value}, WORDS)
    assert str(finding).startswith(f"{word}: its value has braces")


def test_jinja_braces_are_allowed_in_inventory_settings() -> None:
    typed = {"monsterstack_settings": {"host": "{{ name }}"}}
    assert command_line.check_typed_words(typed, WORDS) == []
    assert command_line.check_typed_words({"frontend": "{{ 6 }}"}, WORDS, ["frontend"])
    assert command_line.check_typed_words({"do": "a { b }"}, WORDS) == []


INHERITED: dict[str, tuple[set[str], dict[str, set[str]], set[str], list[str]]] = {
    "nothing": (set(), {"m1": {"zone"}}, {"groups"}, []),
    "for all": (set(), {"m1": {"volumes"}, "w1": {"volumes"}}, {"volumes"}, ["volumes: the inv"]),
    "for some": (set(), {"m1": set(), "w1": {"node"}}, set(), ["w1/node: the inventory"]),
    "by an importing playbook": (
        set(),
        {"m1": set()},
        {"confirm"},
        ["confirm: an importing playbook"],
    ),
    "typed over it": ({"volumes"}, {"m1": {"volumes"}}, {"volumes"}, []),
    "a setting": (set(), {"m1": {"probe_rate"}}, {"probe_rate"}, []),
    "several": (
        set(),
        {"m1": {"volumes", "confirm"}},
        {"volumes", "confirm"},
        ["confirm: the inventory", "volumes: the inventory"],
    ),
}


@pytest.mark.parametrize(
    ("typed", "variables", "around", "expected"), INHERITED.values(), ids=INHERITED
)
def test_extra_variables_cannot_come_from_the_inventory_or_a_playbook(
    typed: set[str], variables: dict[str, set[str]], around: set[str], expected: list[str]
) -> None:
    found = said(command_line.check_inherited(typed, WORDS, variables, around))
    assert len(found) == len(expected)
    assert all(text.startswith(start) for text, start in zip(found, expected, strict=True))


LIMITS: dict[str, tuple[list[str], str | None]] = {
    "one node": (["w1"], "leaves out m1, w2, without which quorum and capacity cannot be checked"),
    "all nodes, not the controller": (["m1", "w1", "w2"], "leaves out localhost"),
    "other hosts": (["db"], "leaves out m1, w1, w2"),
    "everything": (["m1", "w1", "w2", "localhost"], None),
}


@pytest.mark.parametrize(("played", "piece"), LIMITS.values(), ids=LIMITS)
def test_a_limit_that_excludes_nodes_or_localhost_is_rejected(
    played: list[str], piece: str | None
) -> None:
    nodes = ["m1", "w1", "w2"]
    found = said(command_line.check_limit("x", nodes, played))
    assert len(found) == (1 if piece else 0)
    assert (piece or "") in "".join(found)
    # Without the limit every node would be worked on.
    for text in said(command_line.check_limit("x", nodes, played, by_node=True)):
        assert f"Write -e node={'w1' if played == ['w1'] else 'NAME'} instead." in text
        assert "Remove it" not in text


PARTS = ("swarm", "images", "stack")
TAGS: dict[str, tuple[list[str], list[str], tuple[str, ...], list[str]]] = {
    "none typed": (["all"], [], (), []),
    "a part": (["images"], [], PARTS, []),
    "several": (["swarm", "stack"], [], PARTS, []),
    "Ansible's own": (["tagged"], [], PARTS, []),
    "misspelt": (
        ["imags"],
        [],
        PARTS,
        [
            "--tags imags: this playbook has no such tag. Did you mean images? Use swarm, "
            "images, stack."
        ],
    ),
    "a playbook without parts": (
        ["images"],
        [],
        (),
        [
            "--tags images: this playbook has no parts that could be run alone or left out. "
            "Without the option all of it is done."
        ],
    ),
    "a part left out": (["all"], ["stack"], PARTS, []),
    "molecule's own": (["all"], ["molecule-notest", "notest"], PARTS, []),
    "molecule's own, without parts": (["all"], ["molecule-notest", "notest"], (), []),
    "misspelt and left out": (
        ["all"],
        ["imges"],
        PARTS,
        [
            "--skip-tags imges: this playbook has no such tag. Did you mean images? Use swarm, "
            "images, stack."
        ],
    ),
    "half of a release": (
        ["all"],
        ["images"],
        PARTS,
        [
            "--skip-tags images: a release needs its images, so the stack would be left out too. "
            "Write -e build=false to build nothing, or --skip-tags stack to release nothing."
        ],
    ),
    "all that is tagged left out": (
        ["all"],
        ["tagged"],
        PARTS,
        ["--skip-tags tagged: this playbook has no such tag. Use swarm, images, stack."],
    ),
}


@pytest.mark.parametrize(("run", "skip", "known", "expected"), TAGS.values(), ids=TAGS)
def test_unknown_or_unusable_tags_are_rejected_with_a_hint(
    run: list[str], skip: list[str], known: tuple[str, ...], expected: list[str]
) -> None:
    assert said(command_line.check_tags_typed(run, skip, known)) == expected


def test_random_values_that_pass_validation_are_safe_to_use() -> None:
    """Whatever is typed: a value that is not refused is one line, no template, no pattern of hosts,
    no path where a name is meant, and a number is a number."""
    letters = string.ascii_letters + string.digits + "_.,-/\\'\"{}%#*!:&~ \n\t\x00\u2028\u0663"
    chance = random.Random(8)
    passed = 0
    for _round in range(20000):
        value = "".join(chance.choices(letters, k=chance.randrange(0, 6)))
        for name, word in WORDS.items():
            if command_line.check_typed_words({name: value}, WORDS):
                continue
            passed += 1
            assert value.strip()
            assert value.isprintable()
            assert not command_line.has_braces(value)
            if word.kind in ("name", "names"):
                assert not set(value) & set("/\\'\"*!:&~{}%# ") - set(" ")
                assert ".." not in value[:2]
            if word.kind in ("number", "whole"):
                assert word.least <= float(value) <= word.most
                assert value.isascii()
    assert passed > 1000


@pytest.mark.parametrize("value", [None, "", " ", [], {}, ["a"], {"a": 1}, True, b"x"], ids=repr)
@pytest.mark.parametrize("word", ["confirm", "node", "serial", "archive", "do"])
def test_an_empty_or_wrongly_typed_extra_variable_is_rejected(word: str, value: Any) -> None:
    assert len(check_words({word: value}, WORDS)) == 1
