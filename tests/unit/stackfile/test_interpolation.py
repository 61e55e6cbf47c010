"""Variables in stack files, and the files that give them values, beside Docker's own client."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.interpolation import (
    FormatError,
    Values,
    line_of,
    read_env_file,
)
from tests.unit.playing import needs_client

# U has no value.
KNOWN = {"A": "a", "E": ""}

# What a text becomes, here and in Docker's client.
FILLED = {
    "a name": ("$A", "a"),
    "braces": ("${A}", "a"),
    "in a text": ("x$A.y/${A}z", "xa.y/az"),
    "two": ("$A:$A", "a:a"),
    "over lines": ("x\n$A\n${U:-b\nc}", "x\na\nb\nc"),
    "beside other letters": ("é$A", "éa"),
    "escaped": ("$$A", "$A"),
    "escaped with braces": ("$${U:-x}", "${U:-x}"),
    "escaped, then a variable": ("$$$A", "$a"),
    "escaped twice": ("$$$$A", "$$A"),
    "a dollar behind": ("${A}$$", "a$"),
    "empty": ("${E}", ""),
    ":- with a value": ("${A:-d}", "a"),
    ":- with an empty one": ("${E:-d}", "d"),
    ":- without": ("${U:-d}", "d"),
    ":- nothing": ("${U:-}", ""),
    "- with a value": ("${A-d}", "a"),
    "- with an empty one": ("${E-d}", ""),
    "- without": ("${U-d}", "d"),
    "- nothing": ("${U-}", ""),
    "a default with operators": ("${U:-http://x:1/?q=a-b}", "http://x:1/?q=a-b"),
    "a default with a template": ("${U:-{{.Node.ID}}}", "{{.Node.ID}}"),
    "a default that is a hash": ("${U:-$2y$05$oZ.c}", "$2y$05$oZ.c"),
    "a default with two dollars": ("${U:-$$A}", "$$A"),
    "a default and a brace": ("${A:-x}}", "a}"),
    ":? with a value": ("${A:?m}", "a"),
    "? with an empty one": ("${E?m}", ""),
    # Without braces everything up to the next one belongs to the operator.
    "bare - with a value": ("$A-alpine", "a"),
    "bare - without": ("$U-alpine", "alpine"),
    "bare - with an empty one": ("$E-x", ""),
    "bare :- with an empty one": ("$E:-x", "x"),
    "bare - takes the rest": ("x $U-y $A", "x y $A"),
    "bare - up to a brace": ("$U-x}y", "x}y"),
    "bare ?": ("$A?x", "a"),
    "no operators": ("$A:x $A+x $A:", "a:x a+x a:"),
}

# What begins no variable.
REFUSED = ("$", "a$", "$1", "${}", "${A", "${A b}", "${A:b}", "$-", "$é", "${A.b}")

# Without a value: the text, and the messages by name.
MISSING = {
    "a name": ("x/$U:1", "x/:1", {"U": ""}),
    "braces": ("${U}", "", {"U": ""}),
    "another case": ("$a", "", {"a": ""}),
    "two": ("$U ${V} $U", "  ", {"U": "", "V": ""}),
    ":? without": ("${U:?say it}", "", {"U": "say it"}),
    ":? with an empty one": ("${E:?m}", "", {"E": "m"}),
    "? without": ("${U?m}", "", {"U": "m"}),
    "bare ?": ("$U?m", "", {"U": "m"}),
    "in a default": ("${U:-${V}}", "", {"V": ""}),
}

# As the Compose specification has it. Docker's client knows no + and no variable in a default, and
# takes a dash in a message for the begin of a default.
SPECIFIED = {
    ":+ with a value": ("${A:+x}", "x"),
    ":+ with an empty one": ("${E:+x}", ""),
    ":+ without": ("${U:+x}", ""),
    "+ with an empty one": ("${E+x}", "x"),
    "+ without": ("${U+x}", ""),
    "a variable in a default": ("${U:-${A}}", "a"),
    "a default in a default": ("${U:-${V:-d}}e", "de"),
    "a default that nobody needs": ("${A:-${U}}", "a"),
    "a variable in +": ("${A:+${A}-x}", "a-x"),
    "a dash in a message": ("${A:?write-it}", "a"),
    ":- behind -": ("${U-a:-b}", "a:-b"),
}


@pytest.mark.parametrize(
    ("text", "value"), [*FILLED.values(), *SPECIFIED.values()], ids=[*FILLED, *SPECIFIED]
)
def test_variables_are_interpolated_with_every_operator(text: str, value: str) -> None:
    values = Values(KNOWN)
    assert values.fill(text) == value
    assert not values.missing


# Docker's client makes `test  = 0 a` of the last one.
@pytest.mark.parametrize("text", [*REFUSED, "test $? = 0 $A"])
def test_a_dollar_that_begins_no_variable_is_rejected(text: str) -> None:
    with pytest.raises(FormatError):
        Values(KNOWN).fill(text)


@pytest.mark.parametrize(
    "text", ["${U:-" * 3000 + "}" * 3000, "$U-" * 3000 + "${"], ids=["braces", "bare"]
)
def test_excessively_nested_defaults_are_rejected(text: str) -> None:
    with pytest.raises(FormatError):
        Values(KNOWN).fill(text)


@pytest.mark.parametrize(("text", "value", "missing"), MISSING.values(), ids=MISSING)
def test_an_unset_variable_becomes_empty_and_is_recorded_as_missing(
    text: str, value: str, missing: dict[str, str]
) -> None:
    values = Values(KNOWN)
    assert values.fill(text) == value
    assert values.missing == missing


def ask(service: dict[str, Any], folder: Path) -> subprocess.CompletedProcess[str]:
    """What Docker's client prints for a service; it needs no engine."""
    return subprocess.run(
        [str(shutil.which("docker")), "stack", "config", "-c", "-"],
        input=json.dumps({"services": {"web": {"image": "nginx", **service}}}),
        cwd=folder,
        env=KNOWN,
        capture_output=True,
        text=True,
        check=False,
    )


def environment(answer: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    yaml = pytest.importorskip("yaml")
    assert answer.returncode == 0, answer.stderr
    return dict(yaml.safe_load(answer.stdout)["services"]["web"].get("environment", {}))


@needs_client
def test_the_docker_client_interpolates_the_same_values(tmp_path: Path) -> None:
    given = {name: text for name, (text, _value) in FILLED.items()}
    answer = environment(ask({"environment": given}, tmp_path))
    assert answer == {name: value for name, (_text, value) in FILLED.items()}


@needs_client
@pytest.mark.parametrize("text", [*REFUSED, "${U:?say it}", "${E:?m}", "${U?m}", "$U?m"])
def test_the_docker_client_rejects_the_same_interpolations(tmp_path: Path, text: str) -> None:
    answer = ask({"hostname": text}, tmp_path)
    assert answer.returncode
    assert "invalid interpolation format" in answer.stderr


LINES = {
    "first": ("a: $A\nb: ${A}", 1),
    "with a default": ("x\na: ${A:-1}", 2),
    "without": ("a: $B", 0),
    "another name": ("a: $AB\nb: ${A_B}\nc: $A", 3),
    "escaped": ("a: $$A\nb: $$$A", 2),
    "commented out": ("# a: $A\n  # $A\na: $A", 3),
}


@pytest.mark.parametrize(("text", "line"), LINES.values(), ids=LINES)
def test_line_of_finds_the_first_real_use_of_a_variable(text: str, line: int) -> None:
    assert line_of(text, "A") == line


# An env_file, here and in Docker's client.
ENV_FILES = {
    "a value": ("X=1", {"X": "1"}),
    "no value": ("X=", {"X": ""}),
    "quotes belong to it": ("X=\"q\"\nY='q'", {"X": '"q"', "Y": "'q'"}),
    "so do dollars and signs": ("X=$A # b=c ", {"X": "$A # b=c "}),
    "comments, empty lines": ("# c\n\n  # d\n  X=1", {"X": "1"}),
    "from the variables": ("A\nU", {"A": "a"}),
    "the last one counts": ("X=1\nX=2", {"X": "2"}),
    "lines of Windows": ("X=1\r\nY=2\r\n", {"X": "1", "Y": "2"}),
    "only a line feed ends a line": ("X=1\x0b\x852", {"X": "1\x0b\x852"}),
    "any name": ("x.y-z=1\n1=2", {"x.y-z": "1", "1": "2"}),
}
WRONG_ENV_FILES = ("X =1", "export X=1", "=1", "X Y")


@pytest.mark.parametrize(("text", "found"), ENV_FILES.values(), ids=ENV_FILES)
def test_an_env_file_is_parsed_with_literal_values(text: str, found: dict[str, str]) -> None:
    assert read_env_file(text, KNOWN) == found


@pytest.mark.parametrize("text", WRONG_ENV_FILES)
def test_an_invalid_env_file_is_rejected_with_its_line(text: str) -> None:
    with pytest.raises(ValueError, match="line 2"):
        read_env_file(f"Z=1\n{text}", KNOWN)


@needs_client
@pytest.mark.parametrize("text", [text for text, _found in ENV_FILES.values()], ids=ENV_FILES)
def test_the_docker_client_reads_an_env_file_the_same_way(tmp_path: Path, text: str) -> None:
    (tmp_path / "web.env").write_bytes(text.encode())
    answer = environment(ask({"env_file": "web.env"}, tmp_path))
    assert answer == read_env_file(text, KNOWN)


@needs_client
@pytest.mark.parametrize("text", WRONG_ENV_FILES)
def test_the_docker_client_rejects_the_same_env_files(tmp_path: Path, text: str) -> None:
    (tmp_path / "web.env").write_text(text)
    assert "invalid env file" in ask({"env_file": "web.env"}, tmp_path).stderr
