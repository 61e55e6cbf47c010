"""YAML as Docker's client reads it, and the limits."""

import json
import random
import subprocess
import sys

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import yaml_parser
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.yaml_parser import (
    YamlError,
    load,
)
from tests.unit.playing import PROJECT, needs_client

READ = {
    "an anchor defined twice": ("[&e b, *e, &e c, *e]", ["b", "b", "c", "c"]),
    "a commit that overflows": ("12e45678", "12e45678"),
    "infinity": ("[.inf, .nan]", [".inf", ".nan"]),
    "thousands of digits": ("9" * 5000, "9" * 5000),
    "keys are text": ("{1: a, 010: b, true: c}", {"1": "a", "010": "b", "true": "c"}),
    "the first merged wins": ("{<<: [{a: 1, b: 1}, {a: 2}], b: 3}", {"a": 1, "b": 3}),
    "a quoted merge is a key": ('{"<<": {a: 1}}', {"<<": {"a": 1}}),
    "tags": ('[!!str 1.10, !!int "12", !!binary aGk=]', ["1.10", 12, "hi"]),
    "an empty second document": ("a: 1\n---\n# nothing\n", {"a": 1}),
    "a byte order mark": ("\ufeffa: 1\r\n", {"a": 1}),
    "nothing": ("# only this", None),
}


@pytest.mark.parametrize(("text", "value"), READ.values(), ids=READ)
def test_yaml_edge_cases_load_with_the_expected_values(text, value):
    assert load(text) == value


def test_numbers_where_docker_wants_text_stay_as_typed():
    text = """
    x-run: &run {command: [serve, --api, 1.10, --umask, 0027]}
    services:
      web:
        <<: *run
        user: 0100
        secrets: [{source: s, uid: 010, mode: 0400}]
        healthcheck: {test: [CMD, sleep, 0.50], retries: 3}
        environment: {user: 1.10}
    """
    assert load(text)["services"]["web"] == {
        "command": ["serve", "--api", "1.10", "--umask", "0027"],
        "user": "0100",
        "secrets": [{"source": "s", "uid": "010", "mode": 256}],
        "healthcheck": {"test": ["CMD", "sleep", "0.50"], "retries": 3},
        "environment": {"user": 1.1},
    }


def test_aliases_are_independent_copies():
    first, second = load("[&a {b: []}, *a]")
    assert first["b"] is not second["b"]


@pytest.mark.parametrize("text", ["a: [1]\n---\nb: 2", "\n\na: !override [1]"])
def test_yaml_that_docker_ignores_causes_a_warning_or_an_error(text):
    warnings = []
    assert load(text, warnings.append) == {"a": [1]}
    assert [one.partition(":")[0] for one in warnings] == ["line 3"]
    with pytest.raises(YamlError, match="line 3"):
        load(text)


WRONG = {
    "a key twice": "a: 1\na: 2",
    "an alias without its anchor": "a: 1\nb: *hunter2",
    "an alias inside itself": "a: &a\n  - *a",
    "a merge of text": "a: 1\n<<: b",
    "a template without quotes": "a: 1\nb: {{ hunter2 }}",
    "a wrong tag": "a: 1\nb: !!int hunter2",
    "a control character": "a: é\nb: \x01",
    "a tab": "a:\n\tb: 1",
}


@pytest.mark.parametrize("text", WRONG.values(), ids=WRONG)
def test_an_error_has_the_line_and_no_value(text):
    with pytest.raises(YamlError, match=r"^line 2: ") as caught:
        load(text)
    assert "hunter2" not in str(caught.value)


def doubling(first, step):
    lines = [f"a{n + 1}: &a{n + 1} {step.replace('@', f'*a{n}')}" for n in range(5000)]
    return "\n".join([f"a0: &a0 {first}", *lines])


BEYOND = {
    "brackets": ("[" * 10**6, "nesting depth"),  # libyaml reaches its own limit first
    "dashes": ("- " * 10**6, "nested"),
    "nesting through aliases": (doubling("a", "[@]"), "nested"),
    "lists": (doubling("a", "[@, @, @]"), "values"),
    "merges": (doubling("{a: b}", "{<<: [@, @, @]}"), "values"),
    "long text": (doubling("a" * 10**6, "[@, @]"), "characters"),
}
CAPPED = f"""
import resource, sys
from {yaml_parser.__name__} import YamlError, load
resource.setrlimit(resource.RLIMIT_AS, (200 * 2**20,) * 2)
resource.setrlimit(resource.RLIMIT_CPU, (20, 20))
try:
    load(sys.stdin.read())
except YamlError as error:
    print(error)
"""


@pytest.mark.parametrize(("text", "limit"), BEYOND.values(), ids=BEYOND)
def test_yaml_beyond_a_limit_is_rejected_with_little_memory(text, limit):
    command = [sys.executable, "-c", CAPPED]
    said = subprocess.check_output(command, input=text, text=True, cwd=PROJECT / "collections")
    assert limit in said


def test_nesting_up_to_the_limit_is_read():
    text = "[" * yaml_parser.MAX_DEPTH + "]" * yaml_parser.MAX_DEPTH
    assert load(text) == json.loads(text)


def scalar(rng):
    parts = [*"0011789__..eE+-:xXoObBfa", "00", "1e3", "0x", "9" * 19, "e400", "~", "no", "null"]
    word = "".join(rng.choices(parts, k=rng.randint(1, 5))).rstrip(":")
    word = "a" if word == "-" else word
    style = rng.choice(["{}"] * 8 + ["'{}'", '"{}\\t"', "!!str {}", "|-\n          {}\n"])
    return style.format(word)


@needs_client
@pytest.mark.parametrize("seed", range(3))
def test_the_client_reads_random_scalars_anchors_and_merges_the_same(seed):
    rng = random.Random(seed)
    lines, anchors = ["services:"], []
    for number in range(100):
        anchor = f"e{rng.randrange(20)}"
        lines += [f"  s{number}:", "    image: a", f"    environment: &{anchor}"]
        entries = [f"      K{key}: {scalar(rng)}" for key in rng.sample(range(30), 10)]
        if merged := [f"*{one}" for one in anchors if one != anchor]:
            entries.insert(rng.randrange(10), f"      <<: [{', '.join(merged)}]")
        lines += entries
        anchors = [*anchors, anchor] if number % 5 else []
    text = "\n".join(lines)
    command = ["docker", "stack", "config", "-c", "-"]
    theirs, ours = (
        subprocess.check_output(command, input=one, text=True).splitlines()
        for one in (text, json.dumps(load(text)))
    )
    assert ours == theirs
