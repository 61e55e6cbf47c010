"""Words of the command line that may have spaces: what Ansible makes of them, what was typed."""

from typing import Any

import pytest
from ansible import context
from ansible.parsing.splitter import parse_kv
from ansible.template import is_trusted_as_template, trust_as_template

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.command_line import (
    check_dropped,
    check_phrases,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.phrases import (
    dropped,
    whole_phrases,
)

# What stands after each -e, then the phrase, then what Ansible took of it.
TYPED: dict[str, tuple[list[str], str, list[str]]] = {
    "one word": (["cmd=ls"], "ls", []),
    "spaces": (["cmd=redis-cli  ping"], "redis-cli  ping", []),
    "quotes of its own": (['cmd="env A=b ls"'], "env A=b ls", []),
    "quotes in it": (["""cmd=sh -c 'x=1; echo "$x"'"""], """sh -c 'x=1; echo "$x"'""", []),
    "an option with a value": (["cmd=psql --dbname=shop"], "psql --dbname=shop", []),
    "braces": (["cmd=docker ps --format {{.Names}}"], "docker ps --format {{.Names}}", []),
    "beside another word": (["service=web", "cmd=ls -l"], "ls -l", []),
    "a variable of the run": (["cmd=env stack=other ls"], "env stack=other ls", ["stack"]),
    "a word after it": (["cmd=ls -l service=web"], "ls -l service=web", ["service"]),
    "a word before it": (["service=web cmd=ls -l"], "ls", ["-l"]),
    "a word before it, and no space in it": (["service=web cmd=ls"], "ls", []),
}


@pytest.mark.parametrize(("given", "phrase", "taken"), TYPED.values(), ids=TYPED)
def test_an_extra_variable_with_spaces_is_kept_whole_or_reported(
    given: list[str], phrase: str, taken: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": tuple(given)})
    typed: dict[str, Any] = {}
    for one in given:
        typed |= parse_kv(one)
    found, others = whole_phrases(typed, ["cmd"])
    assert (found["cmd"], others) == (phrase, {"cmd": taken} if taken else {})
    assert set(found) <= {"cmd", "service", "_raw_params"}
    assert [finding.where for finding in check_phrases(others)] == (["cmd"] if taken else [])


def test_a_cmd_value_is_not_evaluated_as_a_template(monkeypatch: pytest.MonkeyPatch) -> None:
    """Of a file or of JSON Ansible gives a text that it would evaluate."""
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": ('{"cmd": "{{ 1 }}"}',)})
    found, _taken = whole_phrases({"cmd": trust_as_template("{{ 1 }}")}, ["cmd"])
    assert found["cmd"] == "{{ 1 }}"
    assert not is_trusted_as_template(found["cmd"])


# What stands after an -e, and where the sentence about the lost part says that it was.
DROPPED: dict[str, tuple[str, list[str]]] = {
    "names parted by a space": ("node=w1 w2", ["node"]),
    "a value with a space": ("tag=2.0 beta", ["tag"]),
    "a word without a value": ("canary", ["-e canary"]),
    "quotes round the value": ('tag="2.0 beta"', []),
    "two words": ("tag=2.0 canary=true", []),
    "a phrase": ("cmd=ls -l", []),
    "a file": ("@more words.yml", []),
    "JSON": ('{"tag": "2.0"}', []),
}


@pytest.mark.parametrize(("given", "said"), DROPPED.values(), ids=DROPPED)
def test_text_that_ansible_drops_from_an_extra_variable_is_reported(
    given: str, said: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": (given,)})
    assert [finding.where for finding in check_dropped(dropped(["cmd"]))] == said
