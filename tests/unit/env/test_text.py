"""A change to an env file keeps the rest of its text, and the value is read as it was given."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv import read_dotenv
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.interpolation import (
    read_env_file,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import env_text
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_text import Format

DOTENV, RAW = Format.DOTENV, Format.RAW
PEM = 'PEM="one\nA=inside\n"\n'
# (the format, a text, the text with A=new, the text without A)
EDITS = {
    "comments": (DOTENV, "# a\nA=1  # b\n\nB=2", "# a\nA=new  # b\n\nB=2", "# a\n\nB=2"),
    "inside another value": (DOTENV, PEM, f"{PEM}A=new\n", PEM),
    "several lines": (DOTENV, "export A='1\n2'\nB=2\n", "export A=new\nB=2\n", "B=2\n"),
    "twice": (DOTENV, "A=1\nAB=2\nA: 3\n", "A=new\nAB=2\nA: new\n", "AB=2\n"),
    "a name alone": (DOTENV, "A\nB=2\n", "A=new\nB=2\n", "B=2\n"),
    "no last newline": (DOTENV, "B=2", "B=2\nA=new\n", "B=2"),
    "Windows": (DOTENV, "A=1\r\nB=2\r\n", "A=new\r\nB=2\r\n", "B=2\r\n"),
    "mixed line ends": (DOTENV, "C=3\nA=1\rB=2\r", "C=3\nA=new\rB=2\r", "C=3\nB=2\r"),
    "empty on Windows": (DOTENV, "A=\r\nB=2\r\n", "A=new\r\nB=2\r\n", "B=2\r\n"),
    "alone on Windows": (DOTENV, "A\r\nB=2\r\n", "A=new\r\nB=2\r\n", "B=2\r\n"),
    "raw": (RAW, "#A=0\n A='1' # b\r\nB=\"\n", '#A=0\n A=new\r\nB="\n', '#A=0\nB="\n'),
}


@pytest.mark.parametrize(("kind", "text", "changed", "removed"), EDITS.values(), ids=EDITS)
def test_only_the_variable_changes(kind, text, changed, removed):
    assert env_text.with_value(text, "A", "new", [kind]) == changed
    assert env_text.without(text, "A", kind) == removed


@pytest.mark.parametrize(
    "value", ["", " a ", "a #b", "$B ${C} $$", 'it\'s "$B"', "a\\", "\\n", "a\r\nb\n", "{{ é }}"]
)
def test_a_value_is_read_as_it_was_given(value):
    text = env_text.with_value("B=1\nA=old # note\nC=$B\n", "A", value, [DOTENV])
    assert read_dotenv(text, {}, {}).values == {"B": "1", "A": value, "C": "1"}
    assert env_text.with_value(text, "A", value, [DOTENV]) == text


def test_a_raw_env_file_gets_no_quotes_and_rejects_a_value_of_several_lines():
    assert env_text.with_value("", "A", "a b!", [DOTENV, RAW]) == "A=a b!\n"
    with pytest.raises(ValueError, match="several lines") as caught:
        env_text.with_value("", "A", "se\ncret", [RAW])
    assert "cret" not in str(caught.value).replace("a secret", "")


@pytest.mark.parametrize("kinds", [[RAW], [DOTENV, RAW]], ids=["env_file", "also .env"])
@pytest.mark.parametrize("value", [" a ", "a #b", "$B $$", '"a"', "'a", "${"])
def test_a_marked_value_has_one_reading_and_loses_its_mark_with_its_line(kinds, value):
    text = env_text.with_value("A=old # note\r\nC=1\r\n", "A", value, kinds)
    assert read_env_file(text, {}) == read_dotenv(text, {}, {}).values == {"A": value, "C": "1"}
    assert env_text.with_value(text, "A", value, kinds) == text
    assert env_text.without(text, "A", kinds[0]) == "C=1\r\n"
    for other in ("b$c", "two\nlines"):
        changed = env_text.with_value(text, "A", other, [DOTENV])
        assert read_dotenv(changed, {}, {}).values == {"A": other, "C": "1"}


def test_only_changed_values_count_as_a_difference():
    one, other = "A=1\nB=$X\nC=1\nE\n", "# note\nB=$Y\nA='1'\nD=\n"
    assert env_text.differing_names(one, other, DOTENV) == ["B", "C", "E", "D"]
