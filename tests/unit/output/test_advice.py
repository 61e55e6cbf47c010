"""Commands that a message advises, as they are about this run's cluster and stack."""

from pathlib import Path
from typing import Any

import pytest
from ansible import constants, context
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import printing
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.advice import as_typed

START = "Start it first: ansible-playbook playbooks/start.yml"
SHOP = ("stack=shop", "tag=2")

# Each row: the inventories and words of the run, a message, what of it is printed.
SAID: dict[str, tuple[Any, tuple[str, ...], str, str]] = {
    "nothing was typed": (None, (), START, START),
    "a stack and an inventory": (
        ("shops/lyon",),
        SHOP,
        f"{START} -e a=1.",
        f"{START} -i shops/lyon -e stack=shop -e a=1.",
    ),
    "the message names the stack": (
        None,
        SHOP,
        f"{START} -e stack=shop",
        f"{START} -e stack=shop",
    ),
    "a folder with a space": (
        None,
        ("stacks_dir='/srv/my stacks'",),
        START,
        f"{START} -e stacks_dir='/srv/my stacks'",
    ),
    "somebody else's playbook": (
        ("x,",),
        SHOP,
        "web.1 | ansible-playbook deploy.yml",
        "web.1 | ansible-playbook deploy.yml",
    ),
    "no command": (("x,",), SHOP, "Run site.yml.", "Run site.yml."),
}


@pytest.mark.parametrize(("inventories", "words", "text", "said"), SAID.values(), ids=SAID)
def test_an_advised_command_includes_the_inventory_and_stack_of_the_run(
    inventories: Any, words: tuple[str, ...], text: str, said: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An advised command can be pasted as it is: it targets this run's inventory and stack."""
    given = constants.DEFAULT_HOST_LIST if inventories is None else inventories
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": words, "inventory": given})
    monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
    assert as_typed(text) == said


def test_advice_uses_the_playbook_fqcn_outside_the_checkout(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    given = {"extra_vars": (), "inventory": (str(tmp_path / "hosts.yml"),)}
    monkeypatch.setattr(context, "CLIARGS", given)
    monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
    monkeypatch.chdir(tmp_path)
    said = "Start it first: ansible-playbook monsterstack.swarm.start -i hosts.yml"
    assert as_typed(START) == said


def test_commands_in_quoted_log_lines_are_not_rewritten(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only our own advice gets the run's inventory; a command in a quoted log stays unchanged."""
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": SHOP, "inventory": ("x,",)})
    monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
    assert printing.say(Display(), START, quoted=True)["lines"] == [START]
    assert printing.say(Display(), START)["lines"] != [START]
