"""The tutorial's runner, on small pages, and the agreement of the tutorial's two languages."""

import re

import pytest

from docs._tools.tutorial import BLOCK, commands, run
from tests.unit.playing import PROJECT


def page(body, mark=""):
    return (f"<!-- {mark} -->\n" if mark else "") + f"```console\n{body}\n```\n"


PAGES = {
    "as written": (page("$ echo 'web   3/3 after 12 s'\nweb 3/3 after … s"), True),
    "other output": (page("$ echo '10 failed'\n0 failed"), False),
    "a failure": (page("$ false"), False),
    "a failure in a pipe": (page("$ false | cat"), False),
    "an expected failure": (page("$ echo no >&2; exit 2\nno", "fails"), True),
    "a success that should fail": (page("$ true", "fails"), False),
    "left out": (page("$ false", "not run") + page("$ true"), True),
    "exported variables": (page('$ export A=1\n$ echo "a$A"\na1'), True),
}


@pytest.mark.parametrize(("text", "good"), PAGES.values(), ids=PAGES)
def test_a_page_passes_only_if_output_and_exit_codes_match(text, good, tmp_path):
    assert run(commands(text), tmp_path, tmp_path / "logs") is good


def test_nothing_runs_after_a_failed_command(tmp_path):
    assert not run(commands(page("$ touch one\n$ false\n$ touch two")), tmp_path, tmp_path / "logs")
    assert (tmp_path / "one").exists()
    assert not (tmp_path / "two").exists()


def test_both_languages_have_the_same_commands_and_output():
    english, french = (
        BLOCK.findall((PROJECT / "docs" / name).read_text(encoding="utf-8"))
        for name in ("tutorial.md", "tutorial.fr.md")
    )
    assert len(english) > 10
    assert french == english


def test_the_playbooks_of_the_tutorial_exist():
    steps = commands((PROJECT / "docs/tutorial.md").read_text(encoding="utf-8"))
    named = {name for step in steps for name in re.findall(r"playbooks/\w+\.yml", step.text)}
    assert named
    assert not [name for name in named if not (PROJECT / name).is_file()]
