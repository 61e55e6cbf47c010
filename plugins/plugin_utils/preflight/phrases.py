# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Words of the command line that may have spaces, as they were typed.

Ansible reads `-e 'grep=connection refused'` as the word `grep=connection` and a rest that nobody
gets, and what has a `=` in it (`-e 'cmd=env A=b ls'`) sets a variable of the run.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible.parsing.splitter import parse_kv

from .. import _compat

# Where Ansible puts what is no word.
REST = "_raw_params"


def _given() -> Iterator[tuple[str, dict[str, Any]]]:
    """What stands after each -e, but for files and JSON, and what Ansible makes of it."""
    for given in _compat.cli_option("extra_vars") or ():
        if str(given)[:1] not in "@{[":
            yield str(given), parse_kv(given)


def whole_phrases(
    typed: Mapping[str, Any], phrases: Collection[str]
) -> tuple[dict[str, Any], dict[str, list[str]]]:
    """(the typed words with the whole phrases, {phrase: what Ansible took of it for words}).

    `typed` is what Ansible read. A phrase is plain text, which is never evaluated as a template.
    Where it does not begin its `-e`, nobody can tell what else belongs to it.
    """
    result = dict(typed)
    taken: dict[str, list[str]] = {}
    for given, parts in _given():
        first, _equals, text = given.partition("=")
        for name in set(parts) & set(phrases):
            if first != name:
                taken[name] = [parts[REST]] if REST in parts else []
            elif others := set(parts) - {name}:
                result = {key: value for key, value in result.items() if key not in others}
                result[name] = text
                # Nothing reads a variable that is called --dbname.
                taken[name] = sorted(one for one in others - {REST} if one.isidentifier())
    for name in set(result) & set(phrases):
        if isinstance(result[name], str):
            result[name] = "".join(result[name])  # without Ansible's note that it is a template
    return result, {name: found for name, found in taken.items() if found}


def dropped(phrases: Collection[str]) -> list[tuple[list[str], str]]:
    """What stands after a space or has no `=`, and so is in no variable: [(the words of its `-e`,
    the text)]. Phrases are whole in any case.
    """
    return [
        (sorted(set(parts) - {REST}), str(parts[REST]))
        for _text, parts in _given()
        if REST in parts and not set(parts) & set(phrases)
    ]
