# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate and explain the extra variables that words.yml declares."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding, error

KINDS = {
    "text": "text",
    "phrase": "text, also with spaces",
    "name": "name",
    "names": "names, separated by commas",
    "path": "path",
    "file": "path of a file",
    "bool": "true or false",
    "number": "number",
    "whole": "whole number",
}
# What Ansible's filter `bool` understands: it takes anything else, such as y, for false.
TRUTHS = ("true", "false", "yes", "no", "on", "off", "1", "0")


@dataclass(frozen=True)
class Word:
    """An extra variable. The head of playbooks/vars/words.yml explains the fields.

    `least` and `most` are inclusive. `default` is None if it depends on the run.
    """

    kind: str
    least: float = 0.0
    most: float = float("inf")
    one_of: Sequence[str] = ()
    default: Any = None
    help: str = ""
    inventory: bool = False
    playbooks: Sequence[str] = ()
    also: Sequence[str] = ()
    several: bool = False
    asks: bool = False
    multiline: bool = False  # it may have line breaks, tabs and other control characters
    scoped: bool = False  # outside its playbooks, the name is free for the user's own variable
    affects: Sequence[str] = ()  # the playbooks whose help lists this setting; by default all
    help_in: Mapping[str, str] = field(default_factory=dict)  # replaces `help`, by playbook

    def help_for(self, playbook: str) -> str:
        return self.help_in.get(playbook, self.help)

    def is_listed_for(self, playbook: str) -> bool:
        return not self.affects or playbook in self.affects

    @property
    def value(self) -> str:
        """Describe the valid values, such as `whole number from 1 to 1000`."""
        if self.one_of:
            return " or ".join(self.one_of)
        limits = _limits(self) if self.kind in ("number", "whole") else ""
        return ", or ".join([KINDS[self.kind] + limits, *self.also])

    @property
    def usual(self) -> str:
        """Return the default as it is passed with -e, or an empty text."""
        if isinstance(self.default, bool):
            return str(self.default).lower()
        return "" if self.default is None else str(self.default)


NAME_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,127}", re.ASCII)
NUMBER_PATTERN = re.compile(r"[0-9]{1,18}([.][0-9]{1,18})?", re.ASCII)


def check_words(given: Mapping[str, Any], words: Mapping[str, Word]) -> list[Finding]:
    """Report the given extra variables whose values are invalid.

    Without this Ansible takes `canary=ture` for no, fails in the middle of a release for
    `canary_seconds=soon`, and takes `node=` for every node.
    """
    findings: list[Finding] = []
    for name, word in words.items():
        if name not in given:
            continue
        value = given[name]
        if value is None or (isinstance(value, str) and not value.strip()):
            rest = ", or remove the variable"
            if word.kind in ("text", "name", "names"):
                rest = ": without it the run may change more than you intend"
            findings.append(error(name, "it was given without a value", f"Give it one{rest}."))
        elif remedy := _misread(value, word):
            findings.append(error(name, f"{value!r} is not valid", remedy))
    return findings


def _misread(value: Any, word: Word) -> str | None:
    """Return the remedy for an invalid value, or None for a valid one."""
    if word.kind == "bool":
        good = isinstance(value, bool) or str(value).lower() in TRUTHS
        return None if good else "Write true or false."
    if word.kind in ("number", "whole"):
        return None if value in word.also else _misread_number(value, word)
    if word.kind == "names" and word.inventory and isinstance(value, (list, tuple)):
        return next(filter(None, (_misread(one, word) for one in value)), None)
    text = str(value)
    if isinstance(value, bool) or not isinstance(value, (str, int, float)):
        return "Write a text."
    # A tag may come as a number. The check of tags reports that.
    if not isinstance(value, str) and word.kind != "text":
        return "Write a text: in JSON it needs quotes."
    if word.multiline:
        return "Write a text without NUL characters." if "\0" in text else None
    if not text.isprintable():
        return "Write a text of one line, without characters that print nothing."
    if word.one_of and text not in word.one_of:
        return f"Write {' or '.join(word.one_of)}."
    if word.kind == "name" and not NAME_PATTERN.fullmatch(text):
        return "Write a name: letters, digits, '_', '.' and '-', the first a letter or digit."
    if word.kind == "names" and not all(
        NAME_PATTERN.fullmatch(one.strip()) for one in text.split(",")
    ):
        return "Write names, separated by commas: letters, digits, '_', '.' and '-'."
    return None


def _misread_number(value: Any, word: Word) -> str | None:
    good = not isinstance(value, bool) and NUMBER_PATTERN.fullmatch(str(value))
    number = float(str(value)) if good else -1.0
    whole = word.kind != "whole" or "." not in str(value)  # int() takes no "5.0"
    if good and whole and word.least <= number <= word.most:
        return None
    return f"Write a {word.value}."


def _limits(word: Word) -> str:
    """Return a number's bounds as text, such as ` from 1 to 1000`."""
    upper = f" to {word.most:g}" if word.most != float("inf") else " up"
    return f" from {word.least:g}{upper}"


def explain(
    words: Mapping[str, Word],
    playbooks: Mapping[str, str],
    only: str = "",
    groups: Mapping[str, Sequence[str]] | None = None,
) -> list[str]:
    """Return the lines of help.yml: the playbooks by group, and then their extra variables.

    `playbooks` has the descriptions by file name, and `groups` the file names by title. With
    `only`, that playbook is shown alone.
    """
    shown = [only] if only else list(playbooks)
    width = max(map(len, [*shown, *words]))

    def described(playbook: str) -> list[str]:
        taken = [name for name, word in words.items() if playbook in word.playbooks]
        variables = [f"{'':{width}}  -e {', '.join(taken)}"] if taken else []
        return [f"{playbook:{width}}  {playbooks[playbook]}", *variables]

    lines = described(only) if only else []
    for title, members in () if only else (groups or {"Playbooks": shown}).items():
        lines += ["", f"{title}:"] if lines else [f"{title}:"]
        lines += [line for playbook in members for line in described(playbook)]
    parts = {
        "Extra variables, passed with -e:": [
            name for name, word in words.items() if set(word.playbooks) & set(shown)
        ],
        "Settings, passed with -e or set in the inventory:": [
            name
            for name, word in words.items()
            if word.inventory and any(map(word.is_listed_for, shown))
        ],
    }
    for title, names in parts.items():
        lines += ["", title] if names else []
        for name in names:
            usual = f"; default: {words[name].usual}" if words[name].usual else ""
            text = words[name].help_for(only)
            lines.append(f"{name:{width}}  {text} ({words[name].value}{usual})")
    return lines if only else [*lines, "", "For a single playbook, add -e playbook=NAME."]
