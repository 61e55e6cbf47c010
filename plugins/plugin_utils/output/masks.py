# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide where Ansible's mask stands for a secret that is also an ordinary word or a name.

Ansible masks a vault's value wherever it occurs. For `no` or `shop` that breaks sentences and
commands, and "does $REDACTED$t match" gives the value away. So a value that messages have anyway is
masked only where it stands as a secret. Any other value is masked everywhere.
"""

import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import cache
from pathlib import Path

from ...module_utils.model.secret_names import last_word
from .. import _compat
from ..runtime.vocabulary import COLLECTION, vocabulary
from . import printing, public_values

NAMES = "names"  # the run's file with the names that tasks have read
_SOURCES = ("plugins", "playbooks", "roles", "stacks")
# Any text may have these by chance, as a count, a port or a part of a name.
_BY_CHANCE = re.compile(r"[\w.-]{1,3}|\d{1,5}")
_WORDS = re.compile(r"[A-Za-z_. /-]{1,40}")
_CONTINUES = re.compile(r"[\w-]|[./]\w")
_LOOK_BACK = 120
_QUOTE = r"""\\?["']"""
_ASSIGNMENT = re.compile(rf"([\w./-]+)(?:{_QUOTE})?(?: *(=)>? *|: +|:(?={_QUOTE}))({_QUOTE})?$")
_OPTION = re.compile(rf"(?<!\S)--([\w-]+) +(?:{_QUOTE})?$")
_LOGIN = re.compile(
    rf"(?<!\S)(?:-[pa] ?(?:{_QUOTE})?|(?:-u|--user)[ =]\S*:)$|AUTH=\w+[/:]$"
    rf"|(?i:pass(?:word|phrase)?|secret|token|key|identified by)(?: is)? {_QUOTE}$"
)
_SENTENCE = re.compile(r"(?i)\b(?:pass(?:word|phrase)(?: is)?|(?:secret|token|key) is) $")


@cache
def _own_text() -> str:
    """Return the collection's sources, which have every word of its messages."""
    parts = []
    for source in _SOURCES:
        for folder, _folders, names in (COLLECTION / source).walk():
            files = (folder / name for name in names if name.endswith((".py", ".yml")))
            for file in files:
                with suppress(OSError):
                    parts.append(file.read_bytes())
    return b"\n".join(parts).decode(errors="replace")


def _has(text: str, words: str) -> bool:
    """Return whether a text has these words, and not just as a part of longer ones."""
    literal = re.escape(words)
    # A pattern that begins with a literal is searched much faster.
    return words in text and bool(re.search(rf"{literal}(?<![^\W_]{literal})(?![^\W_])", text))


@cache
def _is_own_wording(words: str) -> bool:
    return bool(_WORDS.fullmatch(words)) and _has(_own_text(), words)


def _names_secret(name: str) -> bool:
    plain = re.sub(r"(?i)_ID$|\.txt$", "", name.replace("-", "_"))
    return bool(last_word(plain)) or name.startswith("vault_")


def note_names(names: Iterable[object]) -> None:
    """Tell the main process, which prints, the names in a stack's files."""
    printing.keep_lines(NAMES, [*map(str, names)])


class Masks:
    """Knows the run's public names, and the variables that have each value."""

    def __init__(self) -> None:
        self._names = f"{Path.cwd()}\n{COLLECTION}"
        self._holders: dict[str, set[str]] = {}

    def learn(self, variables: Mapping[str, object]) -> None:
        """Read a host's variables, before templating."""
        self._names += "\n" + "\n".join(public_values.names(variables))
        self._holders = public_values.holders(variables, vocabulary()[0].keys())

    def hides(self, text: str, start: int, end: int) -> bool:
        """Return whether the secret at this place of a text gets the mask."""
        return self._stands_as_secret(text, start, end) or not self._is_ordinary(text, start, end)

    def _is_ordinary(self, text: str, start: int, end: int) -> bool:
        """Return whether the whole word at this place is a name, or a word of our messages."""
        if _BY_CHANCE.fullmatch(text, start, end):
            return True
        while start and text[start - 1].isalnum():
            start -= 1
        while end < len(text) and text[end].isalnum():
            end += 1
        word, names = text[start:end], self._names
        with suppress(OSError):
            names += "\n" + printing.run_file(NAMES).read_text("utf-8")
        return "\n" not in word and (_has(names, word) or _is_own_wording(word))

    def _stands_as_secret(self, text: str, start: int, end: int) -> bool:
        if _CONTINUES.match(text, end):
            return False
        value, before = text[start:end], text[max(start - _LOOK_BACK, 0) : start]
        after = text[end : end + _LOOK_BACK]
        if not (before.strip() or after.strip()):
            return True
        before = before.rpartition("\n")[2]
        if (before.endswith(":") and after.startswith("@")) or _LOGIN.search(before):
            return True
        if option := _OPTION.search(before):
            return _names_secret(option[1])
        if assignment := _ASSIGNMENT.search(before):
            name, equals, quote = assignment.groups()
            if not (_names_secret(name) or name in self._holders.get(value, ())):
                return False
            # A message may begin with a variable's name, as in "DB_PASSWORD: no value".
            following = re.match(r" [a-z]+", after)
            return bool(
                equals or quote or not (following and _is_own_wording(value + following[0]))
            )
        sentence = _SENTENCE.search(before)
        return sentence is not None and not _is_own_wording(sentence[0] + value)


@cache
def apply() -> Masks:
    """Let these rules decide for the rest of the run. Call this before Ansible forks."""
    masks = Masks()
    _compat.mask_only(masks.hides)
    return masks
